import Redlock from "@dlock/redis/redlock";
import { startRedisCluster, startRedisQuorum, type StartedRedis } from "@dlock/testbed";
import { name, until } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";
import { locksAt, start } from "../own-server.js";
import { opener } from "../side.js";

const open = opener((close) => onTestFinished(close));
const quiet = { on: { warning() {} } };
const refusal = { code: "LOCK_CONFIG", message: expect.stringMatching(/volatile-lru.*noeviction.*eviction=allow/) };

async function setPolicy({ client }: StartedRedis, policy = "volatile-lru"): Promise<void> {
  await client.config("SET", "maxmemory", "100mb");
  await client.config("SET", "maxmemory-policy", policy);
}

test.each(["ioredis", "node-redis"])("with %s, a server is refused until its policy is noeviction", async (driver) => {
  const redis = await start();
  await setPolicy(redis);
  const locks = await locksAt(`${redis.url}?driver=${driver}`, quiet);
  await expect(locks.acquire(name())).rejects.toMatchObject(refusal);
  await expect(locks.tryAcquire(name())).rejects.toMatchObject(refusal);
  expect(await redis.client.dbsize()).toBe(0);
  await setPolicy(redis, "noeviction");
  expect(await locks.tryAcquire(name())).toBeDefined();
});

test("with eviction=allow, the server grants locks, and each connect warns", async () => {
  const redis = await start();
  await setPolicy(redis);
  const { provider, notices } = open(redis.url, { eviction: "allow" });
  const locks = await locksAt(provider);
  await locks.withLock(name(), () => {});
  expect(notices).toMatchObject([{ code: "EVICTION" }]);
  await redis.client.call("CLIENT", "KILL", "TYPE", "normal");
  await locks.withLock(name(), () => {});
  expect(notices).toMatchObject([{ code: "EVICTION" }, { code: "EVICTION" }]);
});

test("a policy that changes after the first connect only warns, so a holder can renew and release", async () => {
  const redis = await start();
  const { provider, notices } = open(redis.url);
  const held = await (await locksAt(provider)).acquire(name());
  await setPolicy(redis);
  await redis.client.call("CLIENT", "KILL", "TYPE", "normal");
  await until(() =>
    held.extend().then(
      () => true,
      () => false,
    ),
  );
  expect(await held.release()).toBe(true);
  expect(notices).toMatchObject([{ code: "EVICTION" }]);
});

test("the locks of a drop-in for redlock are not refused", async () => {
  const redis = await start();
  await setPolicy(redis);
  const redlock = new Redlock([redis.client.duplicate()]);
  onTestFinished(() => redlock.quit());
  const locks = await redlock.locks;
  locks.on("warning", () => {});
  expect(await locks.withLock(name(), () => "granted")).toBe("granted");
});

test("another value of the option is refused", () => {
  expect(() => open("redis://127.0.0.1:1", { eviction: "yes" as never })).toThrow(/eviction.*refuse.*allow/);
});

test("a quorum runs without one member that can evict, and is refused with two", async () => {
  const group = await startRedisQuorum(3);
  onTestFinished(() => group.stop());
  const [first, second] = group.nodes as [StartedRedis, StartedRedis];
  await setPolicy(first);
  expect(await (await locksAt(group.url, quiet)).tryAcquire(name())).toBeDefined();
  expect(await first.client.dbsize()).toBe(0);
  await setPolicy(second);
  await expect((await locksAt(group.url, quiet)).acquire(name())).rejects.toMatchObject(refusal);
  await expect(locksAt(group.url, { ...quiet, connect: true })).rejects.toMatchObject(refusal);
  expect(await (await locksAt(`${group.url}?eviction=allow`, quiet)).tryAcquire(name())).toBeDefined();
});

test("one node of a cluster that can evict is refused at first, and gives a warning when it reconnects", async () => {
  const cluster = await startRedisCluster(3);
  onTestFinished(() => cluster.stop());
  const { provider, notices } = open(cluster.url);
  await provider.connect();
  const node = cluster.nodes[2]!;
  await setPolicy(node);
  await expect(open(cluster.url).provider.connect()).rejects.toMatchObject(refusal);
  await node.client.call("CLIENT", "KILL", "TYPE", "normal");
  await until(() => notices.length > 0);
  expect(notices).toMatchObject([{ code: "EVICTION" }]);
});
