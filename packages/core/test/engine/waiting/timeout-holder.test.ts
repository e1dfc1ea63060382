import { createLocks, type LockProvider, type LockTimeoutError } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { expect, onTestFinished, test, vi } from "vitest";
import { faulty, never, sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

/** Opens two clients of a backend whose refusals do not name the holder, and whose `inspect` takes `inspectMs`. */
async function clients(inspectMs = 5) {
  const store = memoryProvider();
  const claim: LockProvider["claim"] = (request) =>
    Object.defineProperty(store.claim(request), "holder", { get() {}, set() {} });
  const inspect = vi.fn(async (key: string) => {
    await (inspectMs === Infinity ? never() : sleep(inspectMs));
    return store.inspect!(key);
  });
  const holding = await createLocks(store, { owner: "pod-1" });
  const waiting = await createLocks({ ...faulty({}, store), claim, inspect }, { on: { warning() {} } });
  onTestFinished(async () => void (await Promise.all([holding.close(), waiting.close()])));
  const timeOut = (key: string, waitTimeout: number) =>
    waiting.acquire(key, { waitTimeout }).then(
      () => expect.unreachable(),
      (error: LockTimeoutError) => error,
    );
  return { holding, waiting, inspect, timeOut };
}

test("a thousand waiters that time out learn the holder from one lookup", async () => {
  const { holding, inspect, timeOut } = await clients();
  await holding.acquire("k");
  const errors = await Promise.all(Array.from({ length: 1_000 }, (_, index) => timeOut("k", 300 + (index % 100))));
  expect(new Set(errors.map(({ holder }) => holder))).toEqual(new Set(["pod-1"]));
  expect(inspect).toHaveBeenCalledOnce();
});

test("waiters for many keys learn their holders, although only a few lookups run at a time", async () => {
  const { holding, timeOut } = await clients();
  const keys = Array.from({ length: 50 }, (_, index) => `k${index}`);
  for (const key of keys) await holding.acquire(key, { owner: key });
  const errors = await Promise.all(keys.map((key) => timeOut(key, 900)));
  expect(errors.map(({ holder }) => holder)).toEqual(keys);
});

test("a later timeout names the holder of that time", async () => {
  const { holding, timeOut } = await clients();
  const first = await holding.acquire("k");
  void holding.acquire("k", { owner: "pod-2" });
  await sleep(10);
  const [early, late] = [timeOut("k", 500), timeOut("k", 5_000)];
  expect((await early).holder).toBe("pod-1");
  await first.release();
  expect((await late).holder).toBe("pod-2");
});

test("a later timeout whose lookup has no answer does not name the earlier holder", async () => {
  const { holding, inspect, timeOut } = await clients();
  await holding.acquire("k");
  const [early, late] = [timeOut("k", 500), timeOut("k", 5_000)];
  expect((await early).holder).toBe("pod-1");
  inspect.mockImplementation(never);
  expect((await late).holder).toBeUndefined();
});

test("free locks, tries and waits that end in time cost no lookup", async () => {
  const { holding, waiting, inspect } = await clients();
  await waiting.withLock("free", { waitTimeout: 100 }, () => {});
  const lock = await holding.acquire("k");
  expect(await waiting.tryAcquire("k")).toBeUndefined();
  setTimeout(() => void lock.release(), 100);
  await waiting.withLock("k", { waitTimeout: 900 }, () => sleep(2_000));
  expect(inspect).not.toHaveBeenCalled();
});

test("a lookup without an answer neither delays the timeout nor changes its code", async () => {
  const { holding, timeOut } = await clients(Infinity);
  await holding.acquire("k");
  const since = performance.now();
  expect(await timeOut("k", 400)).toMatchObject({ code: "LOCK_TIMEOUT", holder: undefined });
  expect(performance.now() - since).toBeLessThan(402);
});
