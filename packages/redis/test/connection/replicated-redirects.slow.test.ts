import { createTicket, resumeTicket } from "@dlock/core/recipes";
import { startRedisCluster, type StartedRedis } from "@dlock/testbed";
import { name, until } from "@dlock/testbed/kit";
import { afterAll, expect, test } from "vitest";
import { hashSlotOf } from "../../src/client/keys/hash-slot.js";
import { locksAt } from "../own-server.js";

const cluster = await startRedisCluster(2, { "cluster-node-timeout": "15000" }, { replicated: true });
afterAll(() => cluster.stop());
const [first, second] = cluster.nodes as [StartedRedis, StartedRedis];
const [replica] = cluster.replicas as [StartedRedis];

/** Opens locks with each driver, and lets them load the slot map. The tags `b`, `c` and `f` belong to the first node. */
function openConnected() {
  return Promise.all(
    ["ioredis", "node-redis"].map(async (driver) => {
      const locks = await locksAt(`${cluster.url}?driver=${driver}&replicas=1&replicaTimeout=2000`);
      await locks.withLock(`{b}${name()}`, () => {});
      return locks;
    }),
  );
}

async function idOf({ client }: StartedRedis): Promise<string> {
  return String(await client.cluster("MYID"));
}

test("with replicas, tryAcquire follows a slot to its new node and waits for that node's replica", async () => {
  const clients = await openConnected();
  const slot = hashSlotOf("c");
  await second.client.cluster("SETSLOT", slot, "IMPORTING", await idOf(first));
  for (const { client } of [second, first]) await client.cluster("SETSLOT", slot, "NODE", await idOf(second));
  for (const locks of clients) {
    const counts = await second.countCommands(async () => {
      expect(await locks.tryAcquire(`{c}${name()}`)).toBeDefined();
    });
    expect(counts["wait"]).toBeGreaterThan(0);
  }
});

test("with replicas, an attempt on a migrating slot gets the reply of the importing node", async () => {
  const clients = await openConnected();
  const slot = hashSlotOf("f");
  await second.client.cluster("SETSLOT", slot, "IMPORTING", await idOf(first));
  await first.client.cluster("SETSLOT", slot, "MIGRATING", await idOf(second));
  try {
    for (const locks of clients) await expect(locks.tryAcquire(`{f}${name()}`)).rejects.toThrow("TRYAGAIN");
  } finally {
    for (const { client } of [first, second]) await client.cluster("SETSLOT", slot, "STABLE");
  }
});

test("with replicas, the first calls after a planned failover reach the new primary", async () => {
  const sides = await Promise.all(
    (await openConnected()).map(async (locks) => {
      const ticket = await createTicket(await locks.acquire(`{b}${name()}`), { ttl: 600_000 });
      return { locks, ticket };
    }),
  );
  await replica.client.cluster("FAILOVER", "TAKEOVER");
  await until(async () => (await first.info("replication"))["master_link_status"] === "up");
  await cluster.settle();
  for (const { locks, ticket } of sides) {
    const attempts = Array.from({ length: 10 }, () => locks.tryAcquire(`{b}${name()}`));
    expect(await Promise.all([resumeTicket(locks, ticket), ...attempts])).not.toContain(undefined);
  }
});
