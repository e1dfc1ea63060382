import { createLocks, LockBackendError } from "@dlock/core";
import { memoryProvider, memoryStore } from "@dlock/core/memory";
import { expect, test, vi } from "vitest";
import { faulty, never, sleep, until, useVirtualTime } from "../../support.js";

useVirtualTime();

test("a call abandoned in flight is undone, even when it succeeds late", async () => {
  const gate = Promise.withResolvers<void>();
  const store = memoryStore();
  const provider = faulty(
    {
      // The request is on its way when the caller leaves, takes effect, and its answer is lost.
      tryAcquire: async (inner) => {
        await gate.promise;
        await inner();
        throw Object.assign(new Error("reply lost"), { retryable: true });
      },
    },
    memoryProvider({ store }),
  );
  const locks = await createLocks(provider, { backendTimeout: 150 });
  const controller = new AbortController();
  const one = locks.tryAcquire("k", { signal: controller.signal }).catch((error: unknown) => error);
  const other = locks.acquire("k2", { waitTimeout: 20 }).catch((error: unknown) => error);
  controller.abort("changed my mind");
  expect(await one).toBe("changed my mind");
  // The backend has answered nobody yet.
  expect(await other).toBeInstanceOf(LockBackendError);
  gate.resolve();
  await until(() => store.size === 0);
});

test("an attempt's deadline is no later than any waiter needs", async () => {
  const deadlines: number[] = [];
  const provider = faulty({
    tryAcquire: (_, deadline) => {
      deadlines.push(deadline - performance.now());
      return never();
    },
  });
  const locks = await createLocks(provider, { backendTimeout: 2_000 });
  await expect(locks.acquire("k", { waitTimeout: 50 })).rejects.toBeInstanceOf(LockBackendError);
  const controller = new AbortController();
  const wait = locks.acquire("k2", { signal: controller.signal }).catch(() => {});
  controller.abort();
  await wait;
  expect(deadlines[0]).toBeLessThanOrEqual(51);
  expect(deadlines[1]).toBeGreaterThan(1_900);
});

test("a release that failed is retried, first for its caller, then in the background", async () => {
  const store = memoryStore();
  let failures = 2;
  const cut = Object.assign(new Error("cut"), { retryable: true });
  const provider = faulty(
    { release: (inner) => (failures-- > 0 ? Promise.reject(cut) : inner()) },
    memoryProvider({ store }),
  );
  const failed: unknown[] = [];
  const locks = await createLocks(provider, { on: { releaseFailed: (event) => failed.push(event) } });
  expect(await (await locks.acquire("k")).release()).toBe(true);
  failures = 5;
  expect(await (await locks.acquire("k", { backendTimeout: 30 })).release()).toBe(false);
  expect(failed).toHaveLength(1);
  await until(() => store.size === 0);
});

test("the retries of a failed release back off", async () => {
  const sentAt: number[] = [];
  const provider = faulty({
    release(inner) {
      sentAt.push(performance.now());
      return sentAt.length <= 8 ? Promise.reject(new Error("ECONNRESET")) : inner();
    },
  });
  await using locks = await createLocks(provider);
  expect(await (await locks.acquire("k")).release()).toBe(true);
  const gaps = sentAt.slice(1).map((at, index) => at - sentAt[index]!);
  // Each delay is between half and all of a bound that doubles from 10 ms up to a second.
  const bounds = [10, 20, 40, 80, 160, 320, 640, 1_000];
  expect(gaps).toHaveLength(bounds.length);
  for (const [index, bound] of bounds.entries()) {
    expect(gaps[index]).toBeGreaterThanOrEqual(bound / 2);
    expect(gaps[index]).toBeLessThanOrEqual(bound);
  }
});

test("a release that failed with a raw driver error, which has no retryable flag, is retried", async () => {
  const store = memoryStore();
  let failures = 3;
  const provider = faulty(
    { release: (inner) => (failures-- > 0 ? Promise.reject(new Error("ECONNRESET")) : inner()) },
    memoryProvider({ store }),
  );
  const locks = await createLocks(provider);
  expect(await (await locks.acquire("k")).release()).toBe(true);
  expect(store.size).toBe(0);
});

test("an unanswered attempt is undone again after its deadline, because it may arrive that late", async () => {
  const store = memoryStore();
  const inner = memoryProvider({ store });
  const late: Promise<unknown>[] = [];
  const provider = faulty(
    {
      // The request is held up on its way until just before its deadline, past the release that gave it up.
      tryAcquire: (_, deadline, asked) => {
        const delayed = sleep(deadline - performance.now() - 10);
        late.push(delayed.then(() => inner.claim(asked).tryAcquire(deadline)));
        return never();
      },
    },
    inner,
  );
  const locks = await createLocks(provider, { backendTimeout: 200 });
  const controller = new AbortController();
  const calls = [
    locks.tryAcquire("k", { signal: controller.signal }),
    locks.acquire("k2", { signal: controller.signal }),
  ];
  setTimeout(() => controller.abort("gone"), 20);
  await Promise.allSettled(calls);
  await Promise.all(late);
  expect(store.size).toBe(2);
  await until(() => store.size === 0);
});

test("an attempt that certainly did nothing leaves nothing to wait for", async () => {
  const refused = new LockBackendError("connection refused", { retryable: true, noEffect: true });
  await using locks = await createLocks(faulty({ tryAcquire: () => Promise.reject(refused) }), {
    backendTimeout: 20_000,
  });
  await expect(locks.tryAcquire("k")).rejects.toBe(refused);
  const since = performance.now();
  await locks.close();
  expect(performance.now() - since).toBeLessThan(50);
});

test("a release without a reply resolves with false when the lease is over, if that is before backendTimeout", async () => {
  const locks = await createLocks(faulty({ release: never }));
  const since = performance.now();
  expect(await (await locks.acquire("k", { ttl: 1_000 })).release()).toBe(false);
  expect(performance.now() - since).toBeLessThanOrEqual(1_000);
});

test.each([
  ["is confirmed in the background", new Error("cut"), 2],
  ["can never succeed", new LockBackendError("not permitted"), 1],
])("a release that %s is not sent again", async (_, error, times) => {
  const release = vi.fn(async () => {}).mockImplementationOnce(() => sleep(99).then(() => Promise.reject(error)));
  const locks = await createLocks(faulty({ release }), { backendTimeout: 100 });
  expect(await (await locks.acquire("k")).release()).toBe(false);
  await sleep(60_000);
  expect(release).toHaveBeenCalledTimes(times);
});

test("an attempt that gets a reply after the release needs no second release", async () => {
  const release = vi.fn(async () => {});
  const locks = await createLocks(faulty({ tryAcquire: () => sleep(100).then(() => undefined), release }));
  const controller = new AbortController();
  const call = locks.acquire("k", { signal: controller.signal });
  controller.abort("gone");
  await expect(call).rejects.toBe("gone");
  await sleep(60_000);
  expect(release).toHaveBeenCalledTimes(1);
});
