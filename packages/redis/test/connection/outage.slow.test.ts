import { Stopwatch } from "@dlock/conformance";
import { assertFasterThan, name, sleep, until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { countConnectionAttempts, waitedFor, locksAt, start } from "../own-server.js";

describe("a server that is down", () => {
  test("gets one connection attempt at a time from any number of waiters, which are all served when it recovers", async () => {
    const redis = await start();
    const all = await Promise.all(Array.from({ length: 5 }, () => locksAt(redis.url, { backendTimeout: 120_000 })));
    const holder = await locksAt(redis.url);
    const keys = Array.from({ length: 300 }, name);
    await Promise.all(keys.map((key) => holder.acquire(key, { ttl: 600_000 })));
    const share = keys.length / all.length;
    const served = all.flatMap((locks, place) =>
      keys.slice(place * share, (place + 1) * share).map((key) => locks.acquire(key)),
    );
    // They are rejected when the test fails.
    for (const one of served) one.catch(() => {});
    await until(async () => (await waitedFor(redis)()) === keys.length);
    // Otherwise it would try to connect too.
    redis.client.disconnect();
    await redis.server.kill();
    const { seen, leave } = await countConnectionAttempts(redis);
    onTestFinished(leave);
    const since = performance.now();
    await sleep(4_000);
    const { count } = seen;
    // Each Locks has two connections, and all may try at once when they break. From then on one tries for all: pauses double from 5 ms up to half
    // a second at least, that is nine attempts in the first second, and two in each later one.
    expect(count).toBeLessThanOrEqual(2 * all.length + 9 + (performance.now() - since) / 500);
    expect(count).toBeGreaterThan(0);
    await leave();
    await redis.server.restart({ keepData: false });
    await Promise.race(served);
    const watch = new Stopwatch();
    await Promise.all(served);
    assertFasterThan(await watch.elapsed(), 500);
  });

  test("still serves waiters with the right password when others reconnect with a wrong one", async () => {
    const redis = await start({ user: ["app", "on", ">secret", "~*", "&*", "+@all"] });
    await redis.server.kill();
    const acquireAs = async (password: string) => {
      const locks = await locksAt(redis.url.replace("//", `//app:${password}@`), { backendTimeout: 120_000 });
      return locks.acquire(name());
    };
    const served = acquireAs("secret");
    const refused = Promise.allSettled(Array.from({ length: 4 }, () => acquireAs("other")));
    // They have tried by then, and wait for each other.
    await sleep(1_000);
    await redis.server.restart({ keepData: false });
    await served;
    for (const outcome of await refused) {
      expect(outcome).toMatchObject({ status: "rejected", reason: { code: "LOCK_CONFIG", field: "password" } });
    }
  });
});

test("a flushed script is uploaded once, however many calls need it at the same time", async () => {
  const redis = await start();
  const locks = await locksAt(redis.url);
  await locks.withLock(name(), async () => {});
  await redis.client.script("FLUSH");
  const counts = await redis.countCommands(() => Promise.all(Array.from({ length: 200 }, () => locks.acquire(name()))));
  expect(counts["eval"]).toBe(1);
});

test("callers wait for a server that has reached its client limit", async () => {
  const redis = await start();
  const locks = await locksAt(redis.url, { backendTimeout: 60_000 });
  await locks.withLock(name(), async () => {});
  await redis.client.config("SET", "maxclients", 1);
  await redis.client.call("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes");
  const served = locks.acquire(name());
  // Rejected when the test fails.
  served.catch(() => {});
  await expect(locks.tryAcquire(name(), { backendTimeout: 1_000 })).rejects.toMatchObject({
    code: "LOCK_BACKEND",
    retryable: true,
  });
  await redis.client.config("SET", "maxclients", 10_000);
  await (await served).release();
});
