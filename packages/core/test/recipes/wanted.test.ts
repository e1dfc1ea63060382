import { createLocks, type Lock, LockBackendError, LockConfigError, type LockProvider } from "@dlock/core";
import { migrate, observe, prefix, route } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { wantedSignal } from "@dlock/core/recipes";
import { expect, onTestFinished, test, vi } from "vitest";
import { useVirtualTime } from "../support.js";

useVirtualTime();

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** Opens a holder's locks with a spy on `inspect`. `wait` starts a waiter of another process. */
async function setUp() {
  const provider = memoryProvider();
  const inspect = vi.fn(provider.inspect!);
  const [locks, remote] = [await createLocks({ ...provider, inspect }), await createLocks(provider)];
  onTestFinished(async () => {
    await Promise.all([locks.close(), remote.close()]);
  });
  const warnings: string[] = [];
  locks.on("warning", ({ code }) => warnings.push(code));
  return { provider, locks, inspect, warnings, wait: () => void remote.acquire("k").catch(() => {}) };
}

test.for([undefined, 50, 3_000])("aborts at the next check and keeps the lock (interval: %s)", async (interval) => {
  const { locks, inspect, wait } = await setUp();
  const lock = await locks.acquire("k");
  const wanted = wantedSignal(lock, { interval });
  await sleep(2.5 * (interval ?? 500));
  expect(wanted.aborted).toBe(false);
  wait();
  await sleep(interval ?? 500);
  expect(wanted.reason).toMatchObject({ name: "AbortError", message: 'Another caller is waiting for "k".' });
  await sleep(60_000);
  lock.throwIfLost();
  expect(inspect).toHaveBeenCalledTimes(3);
});

test("notices a waiter of the same locks that the backend does not report", async () => {
  const { locks, inspect } = await setUp();
  inspect.mockResolvedValue({ key: "a:k", holders: [], waiters: [] });
  const wanted = wantedSignal(await locks.prefixed("a:").acquire("k"));
  await expect(locks.acquire("a:k", { mode: "shared", waitTimeout: 600 })).rejects.toThrow();
  expect(wanted.aborted).toBe(true);
});

test("a reader ignores a waiting reader", async () => {
  const { provider, locks, inspect } = await setUp();
  const lock = await locks.acquire("k", { mode: "shared" });
  inspect.mockResolvedValue({ ...(await provider.inspect!("k")), waiters: [{ owner: "next", mode: "shared" }] });
  const wanted = wantedSignal(lock);
  await sleep(5_000);
  expect(wanted.aborted).toBe(false);
});

test("a permit ignores waiters that are about to take a free permit", async () => {
  const { provider, locks, inspect } = await setUp();
  const wanted = wantedSignal(await locks.acquire("k", { limit: 2 }), { interval: 50 });
  const status = await provider.inspect!("k");
  for (let round = 0; round < 2; round++) {
    inspect.mockResolvedValue({ ...status, waiters: [{ owner: "next", mode: "exclusive" }] });
    await sleep(800);
    inspect.mockResolvedValue(status);
    await sleep(200);
  }
  expect(wanted.aborted).toBe(false);
});

test.for([{}, { limit: 2 }, { mode: "shared" }] as const)(
  "a permit notices a waiter with %o, although its own limit leaves room",
  async (options) => {
    const { provider, locks } = await setUp();
    await using remote = await createLocks(provider);
    await locks.acquire("k", { limit: 8 });
    const wanted = wantedSignal(await locks.acquire("k", { limit: 8 }));
    await expect(remote.acquire("k", { ...options, waitTimeout: 2_100 })).rejects.toThrow();
    expect(wanted.aborted).toBe(true);
  },
);

test.for<[string, (lock: Lock) => Promise<unknown>]>([
  ["released", (lock) => lock.release()],
  ["left to expire", (lock) => lock.expireIn(5_000)],
  ["lost", () => sleep(200)],
])("stops without aborting when the lock is %s", async ([, end]) => {
  const { locks, inspect, wait } = await setUp();
  const lock = await locks.acquire("k", { ttl: 100, autoRenew: false });
  const early = wantedSignal(lock);
  await end(lock);
  const late = wantedSignal(lock);
  wait();
  await sleep(2_000);
  expect([early.aborted, late.aborted, inspect.mock.calls]).toEqual([false, false, []]);
});

test("stops when a reentrant call ends, although the outer call still holds the lock", async () => {
  const { locks, inspect } = await setUp();
  await locks.withLock("k", { reentrant: true }, async () => {
    await locks.withLock("k", { reentrant: true }, (lock) => wantedSignal(lock));
    await sleep(2_000);
  });
  expect(inspect).not.toHaveBeenCalled();
});

test("ignores a reply that arrives after the release", async () => {
  const { provider, locks, inspect, wait } = await setUp();
  const lock = await locks.acquire("k");
  inspect.mockImplementation((key) => provider.inspect!(key).finally(() => void lock.release()));
  const wanted = wantedSignal(lock);
  wait();
  await sleep(2_000);
  expect([wanted.aborted, inspect.mock.calls.length]).toEqual([false, 1]);
});

test.for<[string, () => Promise<never>, string[]]>([
  ["get no reply", () => new Promise(() => {}), []],
  ["fail in an outage", () => Promise.reject(new LockBackendError("down", { retryable: true })), []],
  ["are refused, and warns once", () => Promise.reject(new LockBackendError("denied")), ["WAITERS_UNREADABLE"]],
])("continues after checks that %s", async ([, fail, expected]) => {
  const { locks, inspect, warnings, wait } = await setUp();
  inspect.mockImplementationOnce(fail).mockImplementationOnce(fail);
  const wanted = wantedSignal(await locks.acquire("k", { backendTimeout: 1_000 }));
  wait();
  await sleep(4_000);
  expect([wanted.aborted, warnings]).toEqual([true, expected]);
});

test.for<[string, (provider: LockProvider) => LockProvider]>([
  ["prefix", (provider) => prefix(provider, "a:")],
  ["observe", (provider) => observe(provider, () => {})],
  ["route", (provider) => route({ routes: { k: provider }, default: memoryProvider() })],
  ["migrate", (to) => migrate({ from: memoryProvider(), to, names: { from: "a", to: "b" } })],
])("behind %s, throws only if the key's backend does not report waiters", async ([, wrap]) => {
  const memory = memoryProvider();
  const unordered: LockProvider = { ...memory, guarantees: { ...memory.guarantees, order: "none" } };
  const watch = async (provider: LockProvider) => {
    await using locks = await createLocks(wrap(provider));
    await locks.withLock("k", (lock) => wantedSignal(lock));
  };
  await watch({ ...unordered, reportsWaiters: () => true });
  await expect(watch(unordered)).rejects.toThrow("does not report the waiters");
  await expect(watch({ ...memory, inspect: undefined })).rejects.toThrow("does not report the waiters");
});

test("rejects invalid arguments", async () => {
  const { locks } = await setUp();
  const lock = await locks.acquire("k");
  for (const other of [undefined, "k", locks, await locks.acquireAll(["a"])]) {
    expect(() => wantedSignal(other as never)).toThrow(LockConfigError);
  }
  const intervals = [0, Number.NaN, Number.POSITIVE_INFINITY, 2 ** 31, "500", null].map((interval) => ({ interval }));
  for (const options of [null, 500, { every: 500 }, ...intervals]) {
    expect(() => wantedSignal(lock, options as never)).toThrow(LockConfigError);
  }
});

test("repeated calls with the same interval share one poller, until its signal aborts", async () => {
  const { locks, inspect, wait } = await setUp();
  const lock = await locks.acquire("k");
  const signals = Array.from({ length: 100 }, () => wantedSignal(lock));
  const slower = wantedSignal(lock, { interval: 5_000 });
  wait();
  await sleep(600);
  expect(inspect).toHaveBeenCalledOnce();
  expect(signals.every(({ aborted }) => aborted)).toBe(true);
  expect([slower.aborted, wantedSignal(lock).aborted]).toEqual([false, false]);
});
