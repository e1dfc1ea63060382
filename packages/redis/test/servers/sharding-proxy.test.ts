import Redlock from "@dlock/redis/redlock";
import { Redis } from "ioredis";
import { expect, onTestFinished, test } from "vitest";
import { locksAt, scriptsIn, start } from "../own-server.js";
import { startShardingProxy } from "../sharding-proxy.js";

const keys = Array.from({ length: 10 }, (_, index) => `seat:${index}`);

test.each(["dlock", "redisson", "redisson-fenced"])(
  "in the layout %s, a batch of renewals loses no lock that a proxy keeps on another server",
  async (layout) => {
    const servers = [await start(), await start()] as const;
    const url = `${await startShardingProxy(servers)}?layout=${layout}`;
    const locks = await locksAt(url, { ttl: 60_000, on: { warning() {} } });
    const held = await Promise.all(keys.map((key) => locks.acquire(key)));
    const stored = (key: string) => (layout === "dlock" ? `dlock:${key}` : key);
    await servers[1].client.del(stored("seat:9"));

    const scripts = await scriptsIn(servers[0], () => Promise.allSettled(held.map((lock) => lock.extend(600_000))));
    // The five locks of the first server shared a script.
    expect(scripts).toBeLessThan(5);
    expect(held.filter(({ signal }) => signal.aborted).map(({ key }) => key)).toEqual(["seat:9"]);
    for (const [index, key] of keys.slice(0, -1).entries()) {
      expect(await servers[index % 2]!.client.pttl(stored(key))).toBeGreaterThan(60_000);
    }
  },
);

test("the redlock drop-in extends and releases several resources on the server that granted them", async () => {
  const servers = [await start(), await start()] as const;
  const client = new Redis(await startShardingProxy(servers), { protocol: 2 });
  onTestFinished(() => client.disconnect());
  const lock = await (await new Redlock([client]).acquire(keys, 60_000)).extend(600_000);
  expect(await servers[0].client.pttl("seat:1")).toBeGreaterThan(60_000);
  await lock.release();
  expect(await Promise.all(servers.map((server) => server.client.dbsize()))).toEqual([0, 0]);
});
