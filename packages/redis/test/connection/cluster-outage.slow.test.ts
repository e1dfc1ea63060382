import { redisProvider } from "@dlock/redis";
import { startRedisCluster } from "@dlock/testbed";
import { assertFasterThan, name, sleep, took, until } from "@dlock/testbed/kit";
import { Cluster as OldestCluster } from "ioredis-5.4";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { hashSlotOf } from "../../src/client/keys/hash-slot.js";
import { countConnectionAttempts, locksAt } from "../own-server.js";

const cluster = await startRedisCluster(3, {
  "cluster-require-full-coverage": "no",
  appendonly: "no",
  "key-load-delay": "1000",
  "loading-process-events-interval-bytes": "1024",
});
afterAll(() => cluster.stop());
const [first, second] = cluster.nodes;
if (first === undefined || second === undefined) throw new Error("no nodes");
const drivers = ["ioredis", "node-redis"];

/** Returns keys that belong to the node with this index. */
const keysOf = (place: number, count: number) =>
  Array.from({ length: count * 10 + 50 }, name)
    .filter((key) => Math.floor((3 * hashSlotOf(`dlock:${key}`)) / 16_384) === place)
    .slice(0, count);

test("a burst of calls for a silent node does not hold back a call for another node", async () => {
  const locks = await locksAt(cluster.url, { waitTimeout: 2_000, on: { warning() {} } });
  for (const place of [0, 1]) await locks.withLock(keysOf(place, 1)[0] ?? "", () => {});
  await first.client.call("CLIENT", "PAUSE", 30_000, "WRITE");
  onTestFinished(async () => {
    await first.client.call("CLIENT", "UNPAUSE");
  });
  const stop = new AbortController();
  const stuck = Promise.allSettled(keysOf(0, 500).map((key) => locks.acquire(key, { signal: stop.signal })));
  expect(await locks.withLock(keysOf(1, 1)[0] ?? "", () => "held")).toBe("held");
  stop.abort();
  await stuck;
});

test("a node that is loading its data does not block a new process from locking on other nodes", async () => {
  const [slot = ""] = keysOf(0, 1);
  const add = `for i = 1, 3000 do redis.call("SET", KEYS[1] .. i, ARGV[1]) end`;
  await first.client.eval(add, 1, `{dlock:${slot}}`, "x".repeat(100));
  await first.client.call("SAVE");
  const { length: before } = await first.server.log();
  const restarted = first.server.restart({ keepData: true });
  await until(async () => (await first.server.log()).includes("Loading RDB", before));
  for (const driver of drivers) {
    const locks = await locksAt(`${cluster.url}?driver=${driver}`, { backendTimeout: 1_000 });
    expect(await locks.withLock(keysOf(1, 1)[0] ?? "", () => "held")).toBe("held");
    await expect(locks.tryAcquire(slot)).rejects.toMatchObject({ retryable: true });
  }
  await restarted;
  await cluster.settle();
});

test.each(drivers)("%s: open connections keep working while the servers refuse new ones", async (driver) => {
  const setPassword = (password: string) =>
    Promise.all(
      cluster.nodes.map(({ client }) =>
        client.acl("SETUSER", "app", "reset", "on", `>${password}`, "~*", "&*", "+@all"),
      ),
    );
  await setPassword("old");
  const url = `${cluster.url.replace("//", "//app:old@")}?driver=${driver}`;
  const locks = await locksAt(url, { backendTimeout: 1_000 });
  for (const place of [0, 1, 2]) await locks.withLock(keysOf(place, 1)[0] ?? "", () => {});
  await setPassword("new");
  await first.client.call("CLIENT", "KILL", "USER", "app");
  // The node refuses new connections, so these clients only need to try.
  const waiting = keysOf(0, 20).map((key) => locks.acquire(key).catch(() => {}));
  for (const since = performance.now(); performance.now() < since + 1_500; await sleep(10)) {
    await (await locks.tryAcquire(keysOf(1, 1)[0] ?? ""))?.release();
  }
  await Promise.all(waiting);
});

test("a node that hangs up is not hammered, even by close() or by a driver that reports ready before any reply", async () => {
  const provider = redisProvider(new OldestCluster([{ host: second.host, port: second.port }], { lazyConnect: true }));
  onTestFinished(() => provider.close());
  const locks = await locksAt(provider);
  const [key = ""] = keysOf(0, 1);
  await locks.withLock(key, () => {});
  first.client.disconnect();
  await first.server.kill();
  const { seen, leave } = await countConnectionAttempts(first);
  onTestFinished(async () => {
    await leave();
    await first.server.restart({ keepData: true });
    await first.client.connect();
    await cluster.settle();
  });
  // A request on the connection that has just ended would have to be undone.
  await sleep(300);
  await until(async () => {
    await locks.tryAcquire(key).catch(() => {});
    return seen.count > 0;
  });
  const before = seen.count;
  await sleep(2_000);
  // The last call also reloaded the slot map.
  expect(seen.count - before).toBeLessThan(4);
  assertFasterThan(await took(locks.close()), 1_000);
});

test("many waiters for a node that is down cause few new connections, to that node or to the others", async () => {
  const holder = await locksAt(cluster.url);
  const keys = keysOf(0, 200);
  await Promise.all(keys.map((key) => holder.acquire(key, { ttl: 600_000 })));
  let waiting = 0;
  for (const driver of drivers) {
    const options = { backendTimeout: 120_000, on: { contended: () => waiting++ } };
    const waiter = await locksAt(`${cluster.url}?driver=${driver}`, options);
    // They are rejected when the test is over.
    for (const key of keys) waiter.acquire(key).catch(() => {});
  }
  await until(() => waiting === 2 * keys.length);
  first.client.disconnect();
  await holder.close({ grace: 0 });
  await first.server.kill();
  const { seen, leave } = await countConnectionAttempts(first);
  onTestFinished(leave);
  const newcomers = async () => Number((await second.info("stats"))["total_connections_received"]);
  const [before, since] = [await newcomers(), performance.now()];
  await sleep(4_000);
  const seconds = (performance.now() - since) / 1_000;
  const others = (await newcomers()) - before;
  expect(seen.count).toBeGreaterThan(0);
  // Two connections for each library. Pauses double from 10 ms up to a second.
  expect(seen.count).toBeLessThan(4 * (10 + 3 * seconds));
  expect(others).toBeLessThan(10 + 4 * seconds);
});
