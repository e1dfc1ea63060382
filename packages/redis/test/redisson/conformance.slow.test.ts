import { conformance, portion } from "@dlock/conformance";
import { startRedis, startRedisCluster } from "@dlock/testbed";
import { Cluster } from "ioredis";
import { afterAll, describe, test } from "vitest";
import { redissonHarness } from "./harness.js";

const deployments = [
  { layout: "redisson", driver: "ioredis" },
  { layout: "redisson-fenced", driver: "node-redis" },
] as const;

describe.each(deployments)("$layout on one server, with $driver", async ({ layout, driver }) => {
  const redis = await startRedis();
  afterAll(() => redis.stop());
  const harness = redissonHarness(layout, driver, {
    url: redis.url,
    clients: [redis.client],
    link: () => redis.link().then((link) => ({ link, where: { url: link.url, driver } })),
  });
  const server = {
    restart: (options: { readonly keepData: boolean }) => redis.server.restart(options),
    pause: () => redis.server.pause().then(() => async () => redis.server.resume()),
  };
  conformance(test.concurrent, { ...harness, server }, portion(layout === "redisson" ? 0 : 1, 8));
});

describe("in a cluster", async () => {
  const redis = await startRedisCluster();
  afterAll(() => redis.stop());
  const harness = redissonHarness("redisson-fenced", "ioredis", {
    url: redis.url,
    clients: redis.nodes.map(({ client }) => client),
    link: async () => {
      const link = await redis.link();
      return { link, where: new Cluster([...link.addresses], { natMap: link.natMap, lazyConnect: true }) };
    },
  });
  // They have keys with single braces, which Redisson cannot lock in a cluster, and which are refused there.
  const withBraces = ["input/keys", "input/bare-keys", "text/held-at-once", "text/shown", "text/prefixes"];
  // Redis 6.2 has no sharded channels, so waiters poll there.
  const [sharded] = (await redis.nodes[0]!.client.call("COMMAND", "INFO", "SSUBSCRIBE")) as unknown[];
  const leftOut = sharded === null ? [...withBraces, "wake-ups/push"] : withBraces;
  conformance(test.concurrent, harness, (id) => portion(2, 8)(id) && !leftOut.includes(id));
});
