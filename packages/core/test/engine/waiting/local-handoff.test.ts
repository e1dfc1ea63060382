import { createLocks, type Lock, type Locks } from "@dlock/core";
import type { LeaseClaim } from "@dlock/core/adapter";
import { memoryProvider, memoryStore } from "@dlock/core/memory";
import { expect, test } from "vitest";
import { faulty, never, sleep, until, useVirtualTime } from "../../support.js";

useVirtualTime();

const handoff = { local: 3 };

type Answer = (inner: () => Promise<boolean>) => Promise<boolean>;

/** A backend that counts what it is asked, and answers `raise` and `renew` as the test says. */
function counting(raise: Answer = (inner) => inner(), renew: Answer = (inner) => inner()) {
  const calls = { tryAcquire: 0, renew: 0, raise: 0 };
  const floors: bigint[] = [];
  const store = memoryStore();
  const provider = faulty(
    {
      claim: (_, inner) => {
        const claim = inner() as LeaseClaim;
        return {
          waitTurn: (signal) => claim.waitTurn!(signal),
          release: () => claim.release(),
          downgrade: () => claim.downgrade!(),
          tryAcquire: (deadline) => (calls.tryAcquire++, claim.tryAcquire(deadline)),
          renew: (ttl) => (calls.renew++, renew(() => claim.renew(ttl))),
          raise: (floor) => (calls.raise++, floors.push(floor), raise(() => claim.raise!(floor))),
        };
      },
    },
    memoryProvider({ store }),
  );
  return { calls, floors, provider, store };
}

/** Lets `count` callers take the lock at the same time. Resolves with their tokens in the order of their holds. */
async function tokensOf(locks: Locks, count: number, options: object = { handoff }): Promise<readonly bigint[]> {
  const tokens: bigint[] = [];
  const take = () =>
    locks.withLock("k", options, async (lock) => {
      tokens.push(lock.fencingToken);
      await sleep(2);
      lock.throwIfLost();
    });
  await Promise.all(Array.from({ length: count }, take));
  return tokens;
}

const isRising = (tokens: readonly bigint[]): boolean =>
  tokens.every((token, index) => index === 0 || token > (tokens[index - 1] as bigint));

test("callers in one process hand the lock off, each with a larger token, using one backend request for all", async () => {
  const { calls, provider } = counting();
  const locks = await createLocks(provider);
  const tokens = await tokensOf(locks, 4);
  expect(isRising(tokens)).toBe(true);
  expect(calls.raise).toBe(1);
  const { holders, waiters } = await locks.inspect("k");
  expect({ holders, waiters }).toEqual({ holders: [], waiters: [] });
  // The tokens that were reserved are behind it, used or not.
  const next = await locks.acquire("k");
  expect(next.fencingToken).toBeGreaterThan(tokens[3] as bigint);
  await next.release();
});

test("every token that is handed off was reserved, even on a slow backend", async () => {
  const { floors, provider } = counting((inner) => sleep(20).then(inner));
  const tokens = await tokensOf(await createLocks(provider), 4);
  expect(floors).toEqual([tokens[3]]);
});

test.each([
  ["half of the ttl", { ttl: 1_000 }, 500],
  ["backendTimeout", { backendTimeout: 200 }, 200],
])("a release waits for the reservation of tokens no longer than %s", async (_, options, ms) => {
  const locks = await createLocks(counting(never).provider, options);
  const lock = await locks.acquire("k", { handoff });
  const since = performance.now();
  const next = locks.withLock("k", { handoff }, () => performance.now() - since);
  expect(await lock.release()).toBe(true);
  expect(await next).toBe(ms);
});

test("another process that waits gets the lock after that many hand-offs", async () => {
  const { provider, store } = counting();
  const locks = await createLocks(provider);
  const others = await createLocks(memoryProvider({ store }));
  const order: string[] = [];
  const take = (from: Locks, name: string) => from.withLock("k", { handoff }, () => void order.push(name));
  const waiting = (count: number) => until(async () => (await locks.inspect("k")).waiters.length === count);
  const holder = await locks.acquire("k", { handoff });
  const calls = [take(locks, "here")];
  await waiting(1);
  calls.push(take(others, "there"));
  await waiting(2);
  calls.push(...Array.from({ length: 10 }, () => take(locks, "here")));
  await holder.release();
  await Promise.all(calls);
  // Three hand-offs, then the claim that was in the queue before, with three of its own.
  expect(order.indexOf("there")).toBe(7);
  expect(order).toHaveLength(12);
});

test.each([
  ["fails", () => Promise.reject(new Error("no"))],
  ["is refused", async () => false],
  ["has no answer", () => new Promise<never>(() => {})],
])("the lock comes from the backend where the reservation of tokens %s", async (_, raise) => {
  const { calls, provider } = counting(raise);
  const locks = await createLocks(provider, { ttl: 100 });
  const tokens = await tokensOf(locks, 4);
  expect(isRising(tokens)).toBe(true);
  expect(calls.tryAcquire).toBeGreaterThanOrEqual(4);
});

test("a hold is renewed through all hand-offs, and each caller has its own maxHold", async () => {
  const { calls, provider } = counting();
  const locks = await createLocks(provider, { ttl: 90 });
  const take = () =>
    locks.withLock("k", { handoff, maxHold: 150 }, async (lock) => {
      await sleep(120);
      lock.throwIfLost();
    });
  await Promise.all([take(), take(), take(), take()]);
  expect(calls.renew).toBeGreaterThanOrEqual(12);
  const hangs = locks.withLock("k", { handoff, maxHold: 150 }, async (lock) => {
    await new Promise((resolve) => lock.signal.addEventListener("abort", resolve));
  });
  await expect(hangs).rejects.toMatchObject({ code: "LOCK_LOST" });
});

test("a hold that was lost is not handed off", async () => {
  const { provider, store } = counting();
  const locks = await createLocks(provider, { ttl: 60 });
  const lost = await locks.acquire("k", { handoff });
  const next = locks.acquire("k", { handoff });
  await until(async () => (await locks.inspect("k")).waiters.length === 1);
  await memoryProvider({ store }).forceRelease!("k");
  await new Promise((resolve) => lost.signal.addEventListener("abort", resolve));
  expect(await lost.release()).toBe(false);
  const { fencingToken } = await next;
  expect((await locks.inspect("k")).holders).toMatchObject([{ fencingToken }]);
  await (await next).release();
});

test("a lease that may be shorter than the next caller requested is not handed off", async () => {
  const { calls, provider } = counting(undefined, (inner) => sleep(20).then(inner));
  const locks = await createLocks(provider, { ttl: 2_000 });
  const lock = await locks.acquire("k", { handoff });
  const next = locks.acquire("k", { handoff });
  await until(() => calls.raise === 1);
  const asked = calls.tryAcquire;
  // Nobody knows which of the two the backend sees last.
  const shorter = lock.extend(500);
  await sleep(1);
  await Promise.all([shorter, lock.extend(2_000)]);
  await lock.release();
  await (await next).release();
  expect(calls.tryAcquire).toBe(asked + 1);
});

test.each<[string, (lock: Lock) => unknown]>([
  ["was given a shorter ttl", (lock) => lock.extend(500)],
  ["was given a longer ttl", (lock) => lock.extend(9_000)],
  ["was downgraded", (lock) => lock.downgrade()],
  ["is being renewed", (lock) => (lock.extend().catch(() => {}), sleep(1))],
])("a lease that %s is not handed off", async (_, change) => {
  const { calls, provider } = counting(undefined, (inner) => sleep(20).then(inner));
  const locks = await createLocks(provider, { ttl: 2_000 });
  const lock = await locks.acquire("k", { handoff });
  const next = locks.acquire("k", { handoff });
  await sleep(10);
  const asked = calls.tryAcquire;
  await change(lock);
  expect(await lock.release()).toBe(true);
  await (await next).release();
  expect(calls.tryAcquire).toBe(asked + 1);
});

test("close() waits for a release that hands the lock off, and nothing is reported lost", async () => {
  const { calls, provider } = counting((inner) => sleep(20).then(inner));
  await using locks = await createLocks(provider);
  const lost: unknown[] = [];
  locks.on("lost", (event) => lost.push(event));
  const lock = await locks.acquire("k", { handoff });
  const next = locks.acquire("k", { handoff }).catch((error: unknown) => error);
  await until(() => calls.raise === 1);
  const released = lock.release();
  await locks.close();
  expect(await next).toMatchObject({ code: "LOCK_CLOSED" });
  expect({ released: await released, lost }).toEqual({ released: true, lost: [] });
  expect(await provider.inspect!("k")).toMatchObject({ holders: [], waiters: [] });
});

test.each([
  ["holder", {}, { handoff }],
  ["waiter", { handoff }, {}],
])("no tokens are reserved where the %s has not requested hand-offs", async (_, first, second) => {
  const { calls, provider } = counting();
  const locks = await createLocks(provider);
  const lock = await locks.acquire("k", first);
  const next = locks.withLock("k", second, () => {});
  await lock.release();
  await next;
  expect(calls.raise).toBe(0);
});

test("a release does not wait for tokens that were reserved for a waiter who has left", async () => {
  const locks = await createLocks(counting(never).provider);
  const lock = await locks.acquire("k", { handoff });
  await expect(locks.acquire("k", { handoff, waitTimeout: 10 })).rejects.toThrow();
  const since = performance.now();
  await lock.release();
  expect(performance.now()).toBe(since);
});

test("a hold that is revoked while its release waits for tokens is not handed off, and is released immediately", async () => {
  const provider = memoryProvider();
  const raise = () => sleep(200).then(() => true);
  const slow = faulty({ claim: (_, make) => Object.assign(make(), { raise }) }, provider);
  const locks = await createLocks({ ...slow, revoke: (key, token) => provider.revoke!(key, token) });
  const lock = await locks.acquire("k", { handoff });
  const next = locks.withLock("k", { handoff, waitTimeout: 1_000 }, () => "held");
  const released = lock.release();
  await locks.forceRelease("k", { any: true });
  expect([await released, await next]).toEqual([false, "held"]);
});

test("a claim is not handed off to a caller with another owner", async () => {
  const locks = await createLocks(counting().provider);
  const lock = await locks.acquire("k", { handoff });
  const next = locks.withLock("k", { handoff, owner: "other" }, () => locks.inspect("k"));
  await lock.release();
  expect((await next).holders).toMatchObject([{ owner: "other" }]);
});

test("a caller with other options who came first is not overtaken", async () => {
  const { provider } = counting();
  const locks = await createLocks(provider);
  const order: string[] = [];
  const take = (name: string, options: object) => locks.withLock("k", options, () => void order.push(name));
  const holder = await locks.acquire("k", { handoff });
  const calls = [take("reader", { mode: "shared" }), take("a", { handoff }), take("b", { handoff })];
  await until(async () => (await locks.inspect("k")).waiters.length >= 1);
  await holder.release();
  await Promise.all(calls);
  expect(order).toEqual(["reader", "a", "b"]);
});

test.each([
  [{ handoff: { local: 0 } }, "handoff.local"],
  [{ handoff: { local: 101 } }, "handoff.local"],
  [{ handoff: 5 }, "handoff"],
  [{ handoff: { remote: 1 } }, "handoff"],
  [{ handoff, mode: "shared" }, "handoff"],
  [{ handoff, limit: 2 }, "handoff"],
  [{ handoff, autoRenew: false }, "handoff"],
])("%j is refused", async (options, field) => {
  const locks = await createLocks("memory:");
  await expect(locks.acquire("k", options as object)).rejects.toMatchObject({ code: "LOCK_CONFIG", field });
});

test("a backend that cannot reserve tokens refuses the option", async () => {
  const locks = await createLocks(faulty({}));
  await expect(locks.acquire("k", { handoff })).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "handoff" });
  await locks.withLock("k", () => {});
});
