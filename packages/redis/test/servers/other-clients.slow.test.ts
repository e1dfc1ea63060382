import { createLocks } from "@dlock/core";
import { type RedisClient, redisProvider } from "@dlock/redis";
import Redlock5 from "@dlock/redis/redlock";
import Redlock4 from "@dlock/redis/redlock4";
import { startRedis, startRedisCluster } from "@dlock/testbed";
import { name } from "@dlock/testbed/kit";
import { Redis as Upstash } from "@upstash/redis";
import { GlideClient, GlideClusterClient } from "@valkey/valkey-glide";
import { createIORedisClient, createNodeRedisClient, createValkeyGlideClient } from "bullmq";
import { Cluster, Redis } from "ioredis";
import { createClient } from "redis";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { locksAt } from "../own-server.js";

const [redis, cluster] = await Promise.all([startRedis(), startRedisCluster(2)]);
afterAll(() => Promise.all([redis.stop(), cluster.stop()]));
const seeds = cluster.nodes.map(({ host, port }) => ({ host, port }));

async function expectSameLocks(client: RedisClient, url: string): Promise<void> {
  const provider = redisProvider(client);
  onTestFinished(() => provider.close());
  const [locks, others, key] = [await locksAt(provider), await locksAt(url), name()];
  expect(await locks.withLock(key, () => others.tryAcquire(key))).toBeUndefined();
}

test("BullMQ's wrapper of an ioredis client locks in that client's database", async () => {
  const url = `${redis.url}/2`;
  await expectSameLocks(createIORedisClient(new Redis(url, { lazyConnect: true })), url);
});

test.each([true, false])("BullMQ's wrapper of a cluster client gets locks (lazyConnect: %s)", async (lazyConnect) => {
  const client = new Cluster(seeds, { lazyConnect });
  onTestFinished(() => client.disconnect());
  await expectSameLocks(createIORedisClient(client), cluster.url);
});

test("BullMQ's adapter of a node-redis client locks in that client's database", async () => {
  const url = `${redis.url}/3`;
  const client = await createClient({ url }).connect();
  onTestFinished(() => client.destroy());
  await expectSameLocks(createNodeRedisClient(client), url);
});

test("BullMQ's adapter of another library is refused with what to pass", () => {
  const stillConnecting = new Promise<never>(() => {});
  expect(() => redisProvider(createValkeyGlideClient(stillConnecting))).toThrow(/BullMQ's adapter.*\{ url \}/);
});

test.each([true, false])(
  "every entry point refers an Upstash client to its URL (pipelining: %s)",
  async (enableAutoPipelining) => {
    const client = new Upstash({
      url: `http://${redis.host}:${redis.port}`,
      token: "test",
      enableAutoPipelining,
    }) as never;
    const advice = /@upstash\/redis.*the rediss:\/\/ URL of the Upstash database/;
    expect(() => redisProvider(client)).toThrow(advice);
    await expect(createLocks(client)).rejects.toThrow(advice);
    expect(() => new Redlock5([client])).toThrow(advice);
    await expect(new Redlock4([client]).lock("key", 5_000)).rejects.toThrow(advice);
  },
);

test.each([
  ["standalone", GlideClient, [{ host: redis.host, port: redis.port }]],
  ["cluster", GlideClusterClient, seeds],
])("every entry point refers a %s client of Valkey GLIDE to its URL", async (_, Client, addresses) => {
  const timeouts = { requestTimeout: 20_000, advancedConfiguration: { connectionTimeout: 20_000 } };
  const client = await Client.createClient({ addresses, ...timeouts });
  onTestFinished(() => client.close());
  const advice = /Valkey GLIDE.*the URL of the same server/;
  expect(() => redisProvider(client as never)).toThrow(advice);
  await expect(createLocks(client as never)).rejects.toThrow(advice);
  expect(() => new Redlock5([client as never])).toThrow(advice);
});

test.each([false, true])(
  "the drop-ins name CROSSSLOT and do not retry it (pipelining: %s)",
  async (enableAutoPipelining) => {
    const client = new Cluster(seeds, { enableAutoPipelining });
    onTestFinished(() => client.disconnect());
    await client.ping();
    const message = expect.stringMatching(/^CROSSSLOT .*"a,b".*hash tag/);
    const failure = { name: "LockError", message, attempts: 1 };
    const redlock = new Redlock5([client]);
    await expect(redlock.acquire(["a", "b"], 5_000)).rejects.toMatchObject({ name: "ExecutionError", message });
    await expect(new Redlock4([client]).lock(["a", "b"], 5_000)).rejects.toMatchObject(failure);
  },
);

test.each([[["{b}1"]], [["{b}2", "{b}3"]]])(
  "the drop-ins retry %j if another command in the pipeline spans hash slots",
  async (resources) => {
    const client = new Cluster(seeds, { enableAutoPipelining: true });
    onTestFinished(() => client.disconnect());
    await client.ping();
    for (const redlock of [new Redlock5([client]), new Redlock4([client])]) {
      // ioredis chooses the pipeline by the first argument, and fails all of its commands together.
      const others = ["a", "b"].map((key) => client.mget(key, "c").catch(() => {}));
      const errors: unknown[] = [];
      redlock.on("clientError", (error: unknown) => errors.push(error));
      if (redlock instanceof Redlock4) await (await redlock.lock(resources, 60_000)).unlock();
      else await (await redlock.acquire(resources, 60_000)).release();
      await Promise.all(others);
      expect(String(errors[0])).toContain("same slot");
    }
  },
);
