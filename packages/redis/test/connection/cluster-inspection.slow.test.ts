import { type RedisOptions, redisProvider } from "@dlock/redis";
import { startRedisCluster, type StartedRedis } from "@dlock/testbed";
import { name, until } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";
import { hashSlotOf } from "../../src/client/keys/hash-slot.js";
import { locksAt, start } from "../own-server.js";

const ttl = 600_000;

/** Returns a key whose slot is on the first of three nodes, with and without the default namespace. */
function keyOfFirst(): string {
  for (;;) {
    const key = `{${name()}}`;
    if (hashSlotOf(key) < 16_384 / 3 - 1) return key;
  }
}

/** Resolves with a provider that knows the cluster as it is now, and sends nothing by itself. */
async function observerOf(url: string, options?: RedisOptions) {
  const provider = redisProvider({ url }, options);
  onTestFinished(() => provider.close());
  await provider.connect();
  const listed = async (): Promise<string[]> => {
    const keys: string[] = [];
    for await (const { key } of provider.list?.("*") ?? []) keys.push(key);
    return keys;
  };
  return { provider, listed };
}

const idOf = async ({ client }: StartedRedis): Promise<string> => String(await client.cluster("MYID"));

/** Resolves when the other primaries know of the change. */
async function promoteFirstReplica({ nodes, replicas }: Awaited<ReturnType<typeof startRedisCluster>>): Promise<void> {
  const [successor] = replicas as [StartedRedis];
  await successor.client.cluster("FAILOVER", "TAKEOVER");
  const owner = new RegExp(`^${await idOf(successor)} .* 0-`, "m");
  for (const { client } of nodes.slice(1)) await until(async () => owner.test(String(await client.cluster("NODES"))));
}

test.each([
  ["a planned failover", "ioredis"],
  ["a planned failover", "node-redis"],
  ["the death of a primary", "ioredis"],
])("after %s, the first call of each kind sees the new primary, with %s", async (change, driver) => {
  const cluster = await startRedisCluster(3, { "cluster-node-timeout": "5000" }, { replicated: true });
  onTestFinished(() => cluster.stop());
  const [[former], [successor]] = [cluster.nodes as [StartedRedis], cluster.replicas as [StartedRedis]];
  const url = `${cluster.url}?driver=${driver}`;
  const [lister, inspector, releaser, doctor, redissonLister] = await Promise.all([
    observerOf(url),
    observerOf(url),
    observerOf(url),
    observerOf(url),
    observerOf(url, { layout: "redisson" }),
  ]);
  if (change === "the death of a primary") await former.server.kill();
  await promoteFirstReplica(cluster);
  const [key, redissonKey] = [keyOfFirst(), keyOfFirst()];
  await (await locksAt(url, { ttl })).acquire(key);
  await (await locksAt(`${url}&layout=redisson`, { ttl })).acquire(redissonKey);

  expect(await lister.listed()).toEqual([key]);
  expect(await redissonLister.listed()).toEqual([redissonKey]);
  expect((await inspector.provider.inspect?.(key))?.holders).toHaveLength(1);
  const findings = ((await doctor.provider.diagnose?.()) ?? [])
    .map(({ level, message }) => `${level} ${message}`)
    .join("\n");
  expect(findings).toContain(`:${successor.peerPort}: `);
  expect(findings).not.toMatch(/^fail/m);
  expect(await releaser.provider.forceRelease?.(key)).toBe(true);
});

test.each(["ioredis", "node-redis"])(
  "a call that is in flight to a former primary is repeated on the new one, with %s",
  async (driver) => {
    const cluster = await startRedisCluster(3, { "cluster-node-timeout": "5000" }, { replicated: true });
    onTestFinished(() => cluster.stop());
    const { provider } = await observerOf(`${cluster.url}?driver=${driver}`);
    await promoteFirstReplica(cluster);
    const key = keyOfFirst();
    await (await locksAt(cluster.url, { ttl })).acquire(key);

    // The former primary cannot redirect the call, so its connection closes without a reply.
    await cluster.nodes[0]?.server.pause();

    expect(await provider.forceRelease?.(key)).toBe(true);
  },
);

test("a lock that moves to a new node is listed, and list rejects while it moves", async () => {
  const config = { "cluster-enabled": "yes", "cluster-node-timeout": "5000" };
  const [cluster, joining] = await Promise.all([startRedisCluster(3, config), start(config)]);
  onTestFinished(() => cluster.stop());
  const [source] = cluster.nodes as [StartedRedis];
  const [during, after] = [await observerOf(cluster.url), await observerOf(cluster.url)];
  const key = keyOfFirst();
  await (await locksAt(cluster.url, { ttl })).acquire(key);
  const [slot, from, to] = [hashSlotOf(key), await idOf(source), await idOf(joining)];
  for (const { client } of cluster.nodes) await client.cluster("MEET", joining.host, joining.peerPort);
  for (const { client } of [...cluster.nodes, joining]) {
    await until(async () => {
      const [nodes, info] = [String(await client.cluster("NODES")), String(await client.cluster("INFO"))];
      return nodes.includes(from) && nodes.includes(to) && info.includes("cluster_state:ok");
    });
  }

  await joining.client.call("CLUSTER", "SETSLOT", slot, "IMPORTING", from);
  await source.client.call("CLUSTER", "SETSLOT", slot, "MIGRATING", to);
  const names = (await source.client.cluster("GETKEYSINSLOT", slot, 100)) as string[];
  await source.client.call("MIGRATE", joining.host, joining.peerPort, "", 0, 10_000, "KEYS", ...names);
  await expect(during.listed()).rejects.toMatchObject({
    retryable: true,
    message: expect.stringContaining("moving slots"),
  });

  for (const { client } of [joining, ...cluster.nodes]) await client.call("CLUSTER", "SETSLOT", slot, "NODE", to);
  expect(await after.listed()).toEqual([key]);
});
