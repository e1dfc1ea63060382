import { join } from "node:path";
import { Stopwatch } from "@dlock/conformance";
import { createLocks, LockBackendError, LockClosedError } from "@dlock/core";
import { assertFasterThan, sleep } from "@dlock/testbed/kit";
import { expect, test } from "vitest";
import { claim, directory, foreign, open, skipMinute, tryAcquire } from "../helpers/store.js";

test("reacquiring an expired lease starts a new hold with a larger token, even without another holder in between", async () => {
  const holder = claim(open(join(directory(), "locks.db")), "key", 30);
  const first = await tryAcquire(holder);
  await sleep(40);
  expect(await holder.renew(1_000)).toBe(false);
  expect(await tryAcquire(holder)).toBeGreaterThan(first ?? 0n);
});

test("a claim that only waited writes nothing when it is released", async () => {
  const file = join(directory(), "locks.db");
  const provider = open(file);
  await tryAcquire(claim(provider, "key"));
  const waiter = claim(provider, "key");
  expect(await tryAcquire(waiter)).toBeUndefined();
  const writer = foreign(file);
  writer.exec("BEGIN IMMEDIATE");
  const watch = new Stopwatch();
  await waiter.release();
  assertFasterThan(await watch.elapsed(), 3_000);
});

test("a released claim acquires nothing, and a release during an attempt undoes that attempt", async () => {
  const provider = open(join(directory(), "locks.db"));
  for (let turns = 0; turns < 6; turns++) {
    const early = claim(provider, "key");
    const attempt = tryAcquire(early);
    for (let turn = 0; turn < turns; turn++) await new Promise((resolve) => setImmediate(resolve));
    await early.release();
    await attempt;
    expect((await provider.inspect("key")).holders).toEqual([]);
    expect(await tryAcquire(early)).toBeUndefined();
  }
});

test("tokens are exact beyond 2^53", async () => {
  const file = join(directory(), "locks.db");
  const provider = open(file);
  await provider.createSchema();
  foreign(file).exec(`INSERT INTO dlock_leases VALUES ('key', '', '', ${2n ** 53n + 2n}, 0)`);
  expect(await tryAcquire(claim(provider, "key"))).toBe(2n ** 53n + 3n);
  expect((await provider.inspect("key")).holders[0]?.fencingToken).toBe(2n ** 53n + 3n);
});

test("a token exceeds the one before even when the clock went back", async () => {
  const file = join(directory(), "locks.db");
  const provider = open(file);
  const holder = claim(provider, "key");
  await tryAcquire(holder);
  await holder.release();
  const ahead = BigInt(Date.now() + 3_600_000) * 1_000n;
  foreign(file).exec(`UPDATE dlock_leases SET version = ${ahead} WHERE key = 'key'`);
  expect(await tryAcquire(claim(provider, "key"))).toBe(ahead + 1n);
});

test("rows that were free for a day are deleted, those with a token ahead of the clock and those that are held are not", async () => {
  const file = join(directory(), "locks.db");
  await open(file).createSchema();
  const side = foreign(file);
  const [long, recent, ahead] = [Date.now() - 90_000_000, Date.now() - 80_000_000, Date.now() + 60_000];
  for (const [key, claimed, version, expires] of [
    ["free", "", long, 0],
    ["dead", "x", long, long + 10],
    ["recent", "", recent, 0],
    ["ahead", "", ahead, 0],
    ["held", "x", long, ahead],
  ]) {
    side.exec(`INSERT INTO dlock_leases VALUES ('${key}', '${claimed}', '', ${version} * 1000, ${expires})`);
  }
  const provider = open(file);
  const keys = () => side.prepare("SELECT key FROM dlock_leases WHERE key <> '' ORDER BY key").all();
  const left = [{ key: "ahead" }, { key: "held" }, { key: "recent" }];
  // A sweep that does not begin within a millisecond is left to the next one.
  await expect.poll(() => open(file).connect().then(keys)).toEqual(left);
  side.exec(`INSERT INTO dlock_leases VALUES ('free', '', '', ${long} * 1000, 0)`);
  const releaseOften = async () => {
    skipMinute();
    for (let release = 0; release < 100; release++) {
      const holder = claim(provider, "recent");
      await tryAcquire(holder);
      await holder.release();
    }
  };
  await expect.poll(() => releaseOften().then(keys)).toEqual(left);
});

test("a forced release frees the lock and the next token is larger", async () => {
  const provider = open(join(directory(), "locks.db"));
  const evicted = claim(provider, "key");
  const token = await tryAcquire(evicted);
  expect(await provider.forceRelease("key")).toBe(true);
  expect(await provider.forceRelease("key")).toBe(false);
  // The layout row cannot be locked.
  await expect(provider.forceRelease("")).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "key" });
  expect(await evicted.renew(1_000)).toBe(false);
  expect(await tryAcquire(claim(provider, "key"))).toBeGreaterThan(token ?? 0n);
});

test("keys are told apart byte by byte", async () => {
  const provider = open(join(directory(), "locks.db"));
  const keys = [
    "a",
    "A",
    "a ",
    "é",
    "e\u0301",
    "ß",
    "ss",
    "'; --",
    '"',
    "??",
    ":key",
    "%",
    "_",
    "日本",
    "😀",
    "k".repeat(1_023),
    "k".repeat(1_024),
  ];
  for (const key of keys) expect(await tryAcquire(claim(provider, key))).toBeTypeOf("bigint");
  for (const key of keys) expect(await tryAcquire(claim(provider, key))).toBeUndefined();
  expect(() => claim(provider, "k".repeat(1_025))).toThrow(/^key: .* at most 1024 bytes/);
});

test("an attempt that comes after its deadline has no effect", async () => {
  const provider = open(join(directory(), "locks.db"));
  const late = tryAcquire(claim(provider, "key"), -1);
  await expect(late).rejects.toThrow(LockBackendError);
  expect((await provider.inspect("key")).holders).toEqual([]);
});

test("close is idempotent, and later calls are rejected", async () => {
  const provider = open(join(directory(), "locks.db"));
  const holder = claim(provider, "key");
  await tryAcquire(holder);
  const waiter = claim(provider, "key");
  await tryAcquire(waiter);
  const turn = waiter.waitTurn?.(new AbortController().signal);
  await Promise.all([provider.close(), provider.close()]);
  await expect(turn).rejects.toThrow(LockClosedError);
  await expect(tryAcquire(claim(provider, "other"))).rejects.toThrow(LockClosedError);
  await expect(holder.renew(1_000)).rejects.toThrow(LockClosedError);
  await expect(holder.release()).rejects.toThrow(LockClosedError);
  await expect(provider.inspect("key")).rejects.toThrow(LockClosedError);
  await expect(provider.connect()).rejects.toThrow(LockClosedError);
  const untouched = open("/nowhere/locks.db");
  await untouched.close();
});

test("a tight loop of lock calls does not starve timers", async () => {
  const provider = open(join(directory(), "locks.db"));
  let ticks = 0;
  const timer = setInterval(() => ticks++, 1);
  for (let round = 0; round < 300; round++) {
    const holder = claim(provider, "key");
    await tryAcquire(holder);
    await holder.release();
  }
  clearInterval(timer);
  expect(ticks).toBeGreaterThan(10);
});

test("a forced release is not certain of a holder whose token was raised by one for a hand-off", async () => {
  const provider = open(join(directory(), "locks.db"));
  const holder = claim(provider, "key", 60_000);
  const fencingToken = (await tryAcquire(holder)) ?? 0n;
  await holder.raise?.(fencingToken + 1n);
  await using operator = await createLocks(provider);
  expect(await operator.forceRelease("key", { fencingToken, grace: 0 })).toMatchObject({ ended: [], certain: false });
});

test("a file name in code that ends in a space warns", async () => {
  const codes: string[] = [];
  const provider = open(join(directory(), "locks.db "));
  await using _ = await createLocks(provider, { on: { warning: ({ code }) => codes.push(code) } });
  expect(codes).toEqual(["STRAY_TEXT"]);
});
