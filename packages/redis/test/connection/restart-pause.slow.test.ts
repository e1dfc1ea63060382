import type { Locks } from "@dlock/core";
import { prefix, quorum } from "@dlock/core/combinators";
import { createTicket, resumeTicket } from "@dlock/core/recipes";
import { startRedisCluster, type StartedRedis } from "@dlock/testbed";
import { name, until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { hashSlotOf } from "../../src/client/keys/hash-slot.js";
import { locksAt, start, timeSkipper, waitedFor } from "../own-server.js";
import { opener } from "../side.js";

const open = opener((close) => onTestFinished(close));
const quiet = { on: { warning() {} } };

async function connectedTo(url: string): Promise<Locks> {
  return locksAt(url, { ...quiet, connect: true });
}

/** Reconnects, and resolves with true if an attempt that cannot outlast a pause is then held back. */
async function pauses(locks: Locks, ttl = 30_000, key = name()): Promise<boolean> {
  await until(() => locks.inspect(key).then(Boolean, () => false));
  return locks.tryAcquire(key, { ttl, backendTimeout: 1_000 }).then(
    () => false,
    (error: unknown) => {
      expect(error).toMatchObject({ code: "LOCK_BACKEND", message: expect.stringContaining("has just restarted") });
      return true;
    },
  );
}

test("after a crash, a waiter gets the lock only when its holder has been told", async () => {
  const redis = await start();
  const link = await redis.link();
  const held = await (await connectedTo(link.url)).acquire("key", { ttl: 600_000 });
  const waiter = await connectedTo(redis.url);
  const wasTold = waiter.withLock("key", { waitTimeout: 20_000 }, () => held.signal.aborted);
  await until(async () => (await waitedFor(redis)()) === 1);
  // The holder needs longer to reconnect, so the waiter would win without the pause.
  link.delay(50);
  await redis.server.restart({ keepData: false });
  expect(await wasTold).toBe(true);
});

test.each(["no", "yes"])(
  "with appendonly %s, an empty restart pauses only a process that knew the server",
  async (appendonly) => {
    const redis = await start({ appendonly });
    const locks = await connectedTo(redis.url);
    await redis.server.restart({ keepData: false });
    expect([await pauses(locks), await pauses(await connectedTo(redis.url))]).toEqual([true, false]);
    expect(await locks.tryAcquire(name())).toBeDefined();
  },
);

test("a promoted replica pauses although it has appendonly", async () => {
  const [primary, replica] = [await start(), await start({ appendonly: "yes" })];
  await replica.client.replicaof(primary.host, primary.port);
  await until(async () => (await replica.info("replication"))["master_link_status"] === "up");
  const link = await primary.link();
  const locks = await connectedTo(link.url);
  await replica.client.replicaof("NO", "ONE");
  link.moveTo(replica.port);
  await primary.server.kill();
  expect(await pauses(locks)).toBe(true);
});

const restart = ({ server }: StartedRedis) => server.restart({ keepData: true });
const disconnect = ({ client }: StartedRedis) => client.call("CLIENT", "KILL", "TYPE", "normal");

test.each([
  ["a reconnect to the same server", {}, disconnect],
  ["a restart with appendonly", { appendonly: "yes" }, restart],
  ["a restart that the user cannot see", { user: ["app", "on", ">secret", "~*", "&*", "+@all", "-info"] }, restart],
])("%s does not pause", async (_, config, disturb) => {
  const redis = await start(config);
  const locks = await connectedTo("user" in config ? redis.url.replace("//", "//app:secret@") : redis.url);
  await disturb(redis);
  expect(await pauses(locks)).toBe(false);
});

test("after an outage of over 30 seconds, only a call with a longer ttl pauses", async () => {
  const redis = await start();
  const skip = timeSkipper();
  const locks = await connectedTo(redis.url);
  await restart(redis);
  skip(31_000);
  expect([await pauses(locks, 60_000), await pauses(locks)]).toEqual([true, false]);
});

test("a member of a quorum does not pause, also behind a prefix", async () => {
  const redis = await start();
  const [provider, ...others] = [0, 1, 2].map((database) => open(`${redis.url}/${database}`).provider);
  quorum([prefix(provider!, "a:"), ...others]);
  const locks = await locksAt(provider!, { connect: true });
  await restart(redis);
  expect(await pauses(locks)).toBe(false);
});

describe("in a cluster", () => {
  async function startCluster(config = {}, { replicated = false } = {}) {
    const settings = { appendonly: "no", save: "", "cluster-node-timeout": "1000", ...config };
    const cluster = await startRedisCluster(3, settings, { replicated });
    onTestFinished(() => cluster.stop());
    return { cluster, first: cluster.nodes[0]! };
  }

  /** Returns a key that belongs to the node with this index. */
  const keyOf = (place: number) =>
    Array.from({ length: 200 }, name).find((key) => Math.floor((3 * hashSlotOf(`dlock:${key}`)) / 16_384) === place)!;

  test.each(["ioredis", "node-redis"])("with %s, a restart pauses only the slots of that node", async (driver) => {
    const { cluster, first } = await startCluster();
    const locks = await connectedTo(`${cluster.url}?driver=${driver}`);
    await restart(first);
    // The node refuses all keys for two seconds, which must not count as the pause.
    await cluster.settle();
    expect([await pauses(locks, 30_000, keyOf(0)), await pauses(locks, 30_000, keyOf(1))]).toEqual([true, false]);
    expect(await locks.tryAcquire(keyOf(0))).toBeDefined();
  });

  test("after a crash, the waiters get their locks only when the holders have been told", async () => {
    const { cluster, first } = await startCluster();
    const [holder, waiter] = [await connectedTo(cluster.url), await connectedTo(cluster.url)];
    const held = await Promise.all(Array.from({ length: 20 }, () => holder.acquire(keyOf(0), { ttl: 600_000 })));
    const options = { waitTimeout: 30_000, backendTimeout: 30_000 };
    const wereTold = Promise.all(held.map(({ key, signal }) => waiter.withLock(key, options, () => signal.aborted)));
    await until(async () => (await waitedFor(first)()) === held.length);
    await restart(first);
    expect(await wereTold).not.toContain(false);
  });

  test("a replica that replaces a dead primary pauses, but not after a planned failover", async () => {
    const { cluster, first } = await startCluster({ appendonly: "yes" }, { replicated: true });
    const locks = await connectedTo(cluster.url);
    await cluster.failOver(cluster.nodes[1]!);
    expect([await pauses(locks, 30_000, keyOf(1)), await pauses(locks, 30_000, keyOf(1))]).toEqual([false, false]);
    await cluster.promote(first);
    expect(await pauses(locks, 30_000, keyOf(0))).toBe(true);
  });

  test.each([
    ["a reconnect to the same node", {}, disconnect],
    ["a restart with appendonly", { appendonly: "yes" }, restart],
    ["a restart that the user cannot see", { user: ["app", "on", ">secret", "~*", "&*", "+@all", "-info"] }, restart],
  ])("%s does not pause", async (_, config, disturb) => {
    const { cluster, first } = await startCluster(config);
    const locks = await connectedTo("user" in config ? cluster.url.replace("//", "//app:secret@") : cluster.url);
    await disturb(first);
    await cluster.settle();
    expect(await pauses(locks, 30_000, keyOf(0))).toBe(false);
  });

  test("30 seconds after the disconnect, only a call with a longer ttl pauses", async () => {
    const { cluster, first } = await startCluster();
    const skip = timeSkipper();
    const locks = await connectedTo(cluster.url);
    await restart(first);
    await cluster.settle();
    skip(31_000);
    expect([await pauses(locks, 30_000, keyOf(0)), await pauses(locks, 600_000, keyOf(0))]).toEqual([false, true]);
  });

  test("after a long outage, the pause runs from the first call, even if that call is not held back", async () => {
    const { cluster, first } = await startCluster();
    const skip = timeSkipper();
    const locks = await connectedTo(cluster.url);
    await restart(first);
    await cluster.settle();
    skip(31_000);
    expect(await pauses(locks, 30_000, keyOf(0))).toBe(false);
    skip(3_000);
    expect(await pauses(locks, 600_000, keyOf(0))).toBe(false);
  });

  test("another disconnect cancels neither a pause that is due nor one that has begun", async () => {
    const { cluster, first } = await startCluster();
    const locks = await connectedTo(cluster.url);
    await restart(first);
    await cluster.settle();
    await until(() => locks.inspect(keyOf(0)).then(Boolean, () => false));
    for (const moment of ["due", "begun"]) {
      await disconnect(first);
      expect(await pauses(locks, 30_000, keyOf(0)), moment).toBe(true);
    }
  });

  test("a ticket is not resumed during the pause", async () => {
    const { cluster, first } = await startCluster();
    const locks = await locksAt(cluster.url, { ...quiet, backendTimeout: 1_000 });
    const key = keyOf(0);
    const ticket = await createTicket(await locks.acquire(key), { ttl: 60_000 });
    await restart(first);
    await cluster.settle();
    await until(() => locks.inspect(key).then(Boolean, () => false));
    await expect(resumeTicket(locks, ticket)).rejects.toThrow("has just restarted");
  });

  test("a member of a quorum does not pause", async () => {
    const { cluster, first } = await startCluster();
    const { provider } = open(cluster.url);
    const { url } = await start();
    quorum([provider, open(`${url}/0`).provider, open(`${url}/1`).provider]);
    const locks = await locksAt(provider, { connect: true });
    await restart(first);
    await cluster.settle();
    expect(await pauses(locks, 30_000, keyOf(0))).toBe(false);
  });
});
