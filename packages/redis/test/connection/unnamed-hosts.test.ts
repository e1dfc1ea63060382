import { createLocks } from "@dlock/core";
import { type RedisClient, redisProvider } from "@dlock/redis";
import { startRedisCluster } from "@dlock/testbed";
import { Cluster } from "ioredis";
import { Cluster as Cluster5 } from "ioredis-5";
import { createCluster } from "redis";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { hashSlotOf } from "../../src/client/keys/hash-slot.js";

// These nodes announce only a port. The client must reuse the host that it has already reached.
const cluster = await startRedisCluster(2, {
  // The dash lets Redis start on a system without that address.
  bind: "127.0.0.1 -127.0.0.2",
  "cluster-preferred-endpoint-type": "unknown-endpoint",
});
afterAll(() => cluster.stop());
const host = "127.0.0.2";
const credentials = { username: "app", password: "secret" };

const fromClient = (client: unknown) => redisProvider(client as RedisClient);
const ways: Readonly<Record<string, (port: number) => Parameters<typeof createLocks>[0]>> = {
  "ioredis, by a URL": (port) => `redis+cluster://app:secret@${host}:${port}`,
  "node-redis, by a URL": (port) => `redis+cluster://app:secret@${host}:${port}?driver=node-redis`,
  "a client of ioredis 6": (port) =>
    fromClient(new Cluster([{ host, port }], { lazyConnect: true, redisOptions: credentials })),
  "a client of ioredis 5": (port) =>
    fromClient(new Cluster5([{ host, port }], { lazyConnect: true, redisOptions: credentials })),
  "a client of node-redis": (port) =>
    fromClient(createCluster({ rootNodes: [{ socket: { host, port } }], defaults: credentials })),
};

// Only Linux has more than one loopback address by default.
const onLinux = test.runIf(process.platform === "linux");

onLinux.each(Object.entries(ways))("a slot that moved is followed at the same host, with %s", async (title, way) => {
  const [one, two] = cluster.nodes;
  if (one === undefined || two === undefined) throw new Error("no nodes");
  for (const { client } of cluster.nodes) {
    await client.acl("SETUSER", "app", "reset", "on", ">secret", "~*", "&*", "+@all");
  }
  const locks = await createLocks(way(one.port));
  onTestFinished(() => locks.close());
  // The keys are fixed, because a random one may share the slot of an earlier lock. That lock's token counter would
  // keep Redis from moving the slot.
  await locks.withLock("first", () => {});
  const keys = Array.from({ length: 200 }, (_, index) => `${title} ${index}`);
  const key = keys.find((each) => hashSlotOf(`dlock:${each}`) < 8_000) ?? "";
  const slot = hashSlotOf(`dlock:${key}`);
  const id = String(await two.client.cluster("MYID"));
  for (const { client } of [two, one]) await client.cluster("SETSLOT", slot, "NODE", id);
  expect(await locks.withLock(key, () => "held")).toBe("held");
  const lists = await Promise.all(cluster.nodes.map(({ client }) => client.client("LIST")));
  const ours = String(lists)
    .split("\n")
    .filter((line) => line.includes("user=app"));
  expect(ours.length).toBeGreaterThan(1);
  expect(ours.filter((line) => !line.includes(`laddr=${host}:`))).toEqual([]);
});
