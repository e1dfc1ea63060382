import {
  isSelected,
  type Link,
  startMariadb,
  startMongoDB,
  startPostgres,
  startRedis,
  startZooKeeper,
} from "@dlock/testbed";
import { sleep } from "@dlock/testbed/kit";
import { test } from "vitest";
import { connect, own, zooKeeperTimings } from "./support.js";

interface Server {
  link(): Promise<Link & { readonly url: string }>;
  stop(): Promise<void>;
}

const strategies = ["?strategy=version", "?strategy=advisory", "?strategy=for-update"];
/** Each round trip is a little below the limit in docs/known-limits.md, which leaves time for a busy machine. */
const backends = [
  ["redis", 2_000, startRedis, ["?driver=ioredis", "?driver=node-redis"]],
  ["zookeeper", 3_000, () => startZooKeeper(zooKeeperTimings), ["/locks"]],
  ["mongodb", 9_000, startMongoDB, [""]],
  ["postgres", 13_000, startPostgres, strategies],
  ["mariadb", 13_000, startMariadb, strategies],
] as const;

test.concurrent.for(backends)(
  "a lock on %s survives round trips of %d ms",
  async ([backend, roundTripMs, start, queries], context) => {
    context.skip(!isSelected(backend));
    const server = await own<Server>(context, start());
    const check = async (query: string): Promise<void> => {
      const link = await server.link();
      const lock = await (await connect(context, link.url + query)).acquire(backend + query);
      link.delay(roundTripMs / 2);
      // This outlasts the lease of the first slow renewal.
      await sleep(1.4 * lock.ttl);
      link.heal();
      context.expect.soft(lock.signal.reason, lock.key).toBeUndefined();
    };
    await Promise.all(queries.map(check));
  },
);
