import { Proxy, startRedisCluster } from "@dlock/testbed";
import { name, until } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";
import { hashSlotOf } from "../../src/client/keys/hash-slot.js";
import { locksAt } from "../own-server.js";

const drivers = ["ioredis", "node-redis"];

/** Returns a key of the first of three nodes. */
function keyOfFirst(): string {
  for (;;) {
    const key = name();
    if (hashSlotOf(`dlock:${key}`) < 16_384 / 3 - 1) return key;
  }
}

test.each(drivers)("%s: locks that replicas acknowledge go on after a connection broke", async (driver) => {
  const cluster = await startRedisCluster(3, {}, { replicated: true });
  onTestFinished(() => cluster.stop());
  const locks = await locksAt(`${cluster.url}?driver=${driver}&replicas=1`);
  const key = keyOfFirst();
  expect(await locks.withLock(key, () => "before")).toBe("before");
  await cluster.nodes[0]?.client.call("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes");
  expect(await locks.withLock(key, () => "after")).toBe("after");
});

test.each(drivers)(
  "%s: a primary that was cut off from the others keeps no lock from its successor",
  async (driver) => {
    const cluster = await startRedisCluster(3, {}, { replicated: true });
    onTestFinished(() => cluster.stop());
    const [first, second] = cluster.nodes;
    const [successor, another] = cluster.replicas;
    const locks = await locksAt(`${cluster.url}?driver=${driver}`);
    const key = keyOfFirst();
    expect(await locks.withLock(key, () => "before")).toBe("before");
    // For a minute, it does not listen to those that it was told to forget.
    for (const node of [second, successor, another]) {
      await first?.client.cluster("FORGET", String(await node?.client.cluster("MYID")));
    }
    await until(async () => String(await first?.client.cluster("INFO")).includes("cluster_state:fail"));
    await successor?.client.cluster("FAILOVER", "TAKEOVER");
    expect(await locks.withLock(key, () => "after")).toBe("after");
  },
);

test.each(drivers)("%s: a cluster of one node, which announces no address, can be used", async (driver) => {
  const cluster = await startRedisCluster(1);
  onTestFinished(() => cluster.stop());
  const locks = await locksAt(`${cluster.url}?driver=${driver}`);
  expect(await locks.withLock(name(), () => "held")).toBe("held");
  // As where a container has its port under another number: at the number that the node knows, there may be another server.
  const mapped = await Proxy.start(cluster.nodes[0]?.port ?? 0);
  onTestFinished(() => mapped.close());
  const outside = await locksAt(`redis+cluster://127.0.0.1:${mapped.port}?driver=${driver}`);
  expect(await outside.withLock(name(), () => "held")).toBe("held");
  mapped.cut();
  expect(mapped.touched).toBeGreaterThan(0);
  expect(await outside.tryAcquire(name(), { backendTimeout: 500 }).catch(({ code }) => String(code))).toBe(
    "LOCK_BACKEND",
  );
});
