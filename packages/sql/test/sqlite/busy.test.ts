import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { Stopwatch } from "@dlock/conformance";
import { createLocks } from "@dlock/core";
import { assertFasterThan, now, paced, sleep } from "@dlock/testbed/kit";
import { expect, test } from "vitest";
import { claim, directory, foreign, open, tryAcquire } from "../helpers/store.js";

/** The longest time the event loop did not turn while `work` ran. */
async function longestStall(work: () => Promise<unknown>): Promise<number> {
  let [longest, last] = [0, now()];
  const check = (): void => {
    longest = Math.max(longest, now() - last);
    last = now();
  };
  const timer = setInterval(check, 2);
  try {
    await work();
    check();
    return longest;
  } finally {
    clearInterval(timer);
  }
}

test(
  "a writer that locks the database delays a hundred calls without blocking the event loop",
  paced(async (pace) => {
    const file = join(directory(), "locks.db");
    const provider = open(file);
    const holder = claim(provider, "renewed");
    await tryAcquire(holder);
    const writer = foreign(file);
    writer.exec("BEGIN IMMEDIATE");
    setTimeout(() => writer.exec("ROLLBACK"), pace * 900);
    const since = now();
    const stall = await longestStall(async () => {
      const claims = Array.from({ length: 100 }, (_, index) =>
        tryAcquire(claim(provider, `key ${index}`), pace * 5_000),
      );
      expect(await holder.renew(60_000)).toBe(true);
      for (const token of await Promise.all(claims)) expect(token).toBeTypeOf("bigint");
    });
    expect(now() - since).toBeGreaterThan(pace * 880);
    assertFasterThan(now() - since, pace * 4_600);
    assertFasterThan(stall, pace * 840);
  }),
);

test("a database that stays locked is a retryable LockBackendError at the deadline", async () => {
  const file = join(directory(), "locks.db");
  const provider = open(file);
  await provider.connect();
  const writer = foreign(file);
  writer.exec("BEGIN IMMEDIATE");
  const since = now();
  await expect(tryAcquire(claim(provider, "key"), 150)).rejects.toMatchObject({
    code: "LOCK_BACKEND",
    retryable: true,
    noEffect: true,
    message: `SQLite failed on ${file}: another connection kept it locked`,
    cause: { code: "SQLITE_BUSY" },
  });
  assertFasterThan(now() - since, 3_000);
  expect(now() - since).toBeGreaterThan(90);
  writer.exec("ROLLBACK");
  expect((await provider.inspect("key")).holders).toEqual([]);
});

test("the same applies when the process stalls until the deadline", async () => {
  const file = join(directory(), "locks.db");
  const provider = open(file);
  await provider.connect();
  foreign(file).exec("BEGIN IMMEDIATE");
  const deadline = now() + 1_000;
  const attempt = claim(provider, "key").tryAcquire(deadline);
  await sleep(100);
  // The timer of the next try and that of the deadline are then due in one turn of the event loop.
  await nextTurn();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, deadline + 2 - now());
  await expect(attempt).rejects.toMatchObject({ noEffect: true, cause: { code: "SQLITE_BUSY" } });
});

test("a release immediately ends an attempt that is waiting for a locked database", async () => {
  const file = join(directory(), "locks.db");
  const provider = open(file);
  await provider.connect();
  const writer = foreign(file);
  writer.exec("BEGIN IMMEDIATE");
  const early = claim(provider, "key");
  const attempt = tryAcquire(early);
  await sleep(20);
  const released = early.release();
  const watch = new Stopwatch();
  expect(await attempt).toBeUndefined();
  assertFasterThan(await watch.elapsed(), 3_000);
  writer.exec("ROLLBACK");
  await released;
  expect((await provider.inspect("key")).holders).toEqual([]);
});

test("a waiter that cannot even read reports an abort, or that the database is locked", async () => {
  const file = join(directory(), "locks.db");
  foreign(file).exec("CREATE TABLE other (a); BEGIN EXCLUSIVE");
  const aborter = new AbortController();
  setTimeout(() => aborter.abort(), 50);
  const watch = new Stopwatch();
  await claim(open(file), "key").waitTurn?.(aborter.signal);
  assertFasterThan(await watch.elapsed(), 3_000);
  const turn = claim(open(file), "key").waitTurn?.(new AbortController().signal);
  await expect(turn).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
});

test("waiters can read during a write, and the first use also waits for a locked database", async () => {
  const file = join(directory(), "locks.db");
  const writer = foreign(file);
  writer.exec("PRAGMA journal_mode = WAL; CREATE TABLE other (a); BEGIN IMMEDIATE");
  setTimeout(() => writer.exec("COMMIT"), 100);
  const provider = open(file);
  const holder = claim(provider, "key");
  expect(await tryAcquire(holder)).toBeTypeOf("bigint");
  writer.exec("BEGIN IMMEDIATE");
  const aborter = new AbortController();
  setTimeout(() => aborter.abort(), 60);
  await claim(provider, "key").waitTurn?.(aborter.signal);
  expect((await provider.inspect("key")).holders).toHaveLength(1);
  writer.exec("COMMIT");
});

test("a lock that is acquired after waiting for a locked database is committed", async () => {
  const file = join(directory(), "locks.db");
  const provider = open(file);
  await provider.connect();
  const writer = foreign(file);
  writer.exec("BEGIN IMMEDIATE");
  await expect(tryAcquire(claim(provider, "given up"), 30)).rejects.toThrow();
  writer.exec("COMMIT");
  expect(await tryAcquire(claim(provider, "key"))).toBeTypeOf("bigint");
  expect(writer.prepare("SELECT key FROM dlock_leases WHERE key <> ''").all()).toEqual([{ key: "key" }]);
  writer.exec("BEGIN IMMEDIATE; COMMIT");
});

test("a hold outlasts writers that lock the database for longer than a renewal may take", async () => {
  const file = join(directory(), "locks.db");
  await using locks = await createLocks(`sqlite:${file}`);
  const lock = await locks.acquire("key", { ttl: 900 });
  const writer = foreign(file);
  for (let round = 0; round < 2; round++) {
    writer.exec("BEGIN IMMEDIATE");
    await sleep(400);
    writer.exec("COMMIT");
    await sleep(100);
  }
  lock.throwIfLost();
  expect(await lock.release()).toBe(true);
});
