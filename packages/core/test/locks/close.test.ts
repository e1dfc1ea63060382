import { createLocks, LockClosedError, LockConfigError } from "@dlock/core";
import { memoryProvider, memoryStore } from "@dlock/core/memory";
import { expect, test } from "vitest";
import { faulty, never, sleep, until, useVirtualTime } from "../support.js";

useVirtualTime();

test("close ends waiters and single tries, refuses new calls, and is idempotent", async () => {
  const locks = await createLocks(memoryProvider());
  const holder = await locks.acquire("k");
  const waiter = locks.acquire("k").catch((reason: unknown) => reason);
  const closing = locks.close();
  expect(await waiter).toBeInstanceOf(LockClosedError);
  await Promise.all([closing, locks.close()]);
  for (const call of [
    () => locks.acquire("k"),
    () => locks.tryAcquire("k"),
    () => locks.withLock("k", () => {}),
    () => locks.inspect("k"),
  ]) {
    await expect(call()).rejects.toMatchObject({ code: "LOCK_CLOSED" });
  }
  expect(await holder.release()).toBe(false);
});

test("running sections get the grace period, and remaining holds are aborted before they are released", async () => {
  const store = memoryStore();
  const locks = await createLocks(memoryProvider({ store }));
  const order: string[] = [];
  let finish = () => {};
  const quick = locks
    .withLock("quick", () => new Promise<void>((resolve) => (finish = resolve)))
    .then(() => order.push("quick done"));
  const hung = await locks.acquire("hung");
  hung.signal.addEventListener("abort", () =>
    order.push(store.inspect("hung").holders.length === 1 ? "aborted while held" : "too late"),
  );
  const closing = locks.close({ grace: 80 });
  finish();
  await sleep(79);
  expect(order).toEqual(["quick done"]);
  await closing;
  await quick;
  expect(order).toEqual(["quick done", "aborted while held"]);
  expect(hung.signal.reason).toMatchObject({ code: "LOCK_LOST", message: expect.stringContaining("close()") });
  await until(() => store.size === 0);
});

test("a second call with a shorter grace period shortens that of the first", async () => {
  const locks = await createLocks("memory:");
  const hung = await locks.acquire("hung");
  const closing = locks.close({ grace: 20_000 });
  const since = performance.now();
  await sleep(20);
  hung.throwIfLost();
  void locks.close({ grace: 30 });
  await closing;
  expect(performance.now() - since).toBeLessThan(80);
  expect(hung.signal.aborted).toBe(true);
});

test("close returns as soon as the last section is over", async () => {
  const locks = await createLocks("memory:");
  let started = false;
  const section = locks.withLock("k", () => {
    started = true;
    return sleep(30);
  });
  await until(() => started);
  const since = performance.now();
  await locks.close({ grace: 20_000 });
  expect(performance.now() - since).toBeLessThan(50);
  await section;
});

test("close releases all locks, and closes only what dlock opened", async () => {
  let closed = 0;
  const store = memoryStore();
  const provider = Object.assign(memoryProvider({ store }), { close: async () => void closed++ });
  {
    await using locks = await createLocks(provider);
    await locks.acquire("k");
  }
  expect(closed).toBe(0);
  expect(store.size).toBe(0);
});

test("releases that are under way have arrived by the time close returns", async () => {
  const store = memoryStore();
  const slow = faulty({ release: (inner) => sleep(40).then(inner) }, memoryProvider({ store }));
  await using locks = await createLocks(slow);
  const [, other] = await Promise.all([locks.acquire("cut off"), locks.acquire("given up")]);
  const released = other.release();
  await locks.close();
  expect(store.size).toBe(0);
  expect(await released).toBe(true);
});

test("a result waits at most a second for the release, and close waits until it completes", async () => {
  const store = memoryStore();
  const slow = faulty({ release: (inner) => sleep(3_000).then(inner) }, memoryProvider({ store }));
  await using locks = await createLocks(slow);
  const released: string[] = [];
  locks.on("released", ({ key }) => released.push(key));
  const since = performance.now();
  expect(await locks.withLock("section", () => "sold")).toBe("sold");
  expect(performance.now() - since).toBeLessThan(1_010);
  await expect(locks.withLock("failed", () => Promise.reject(new Error("no stock")))).rejects.toThrow("no stock");
  expect(performance.now() - since).toBeLessThan(2_020);
  await (async () => {
    await using _lock = await locks.acquire("block");
  })();
  await (async () => {
    await using _set = await locks.acquireAll(["set"]);
  })();
  expect(performance.now() - since).toBeLessThan(4_040);
  await locks.close();
  expect(released.toSorted()).toEqual(["block", "failed", "section", "set"]);
  expect(store.size).toBe(0);
});

test("a queue entry is removed by the time close returns", async () => {
  const store = memoryStore();
  const [locks, elsewhere] = await Promise.all([
    createLocks(memoryProvider({ store })),
    createLocks(memoryProvider({ store })),
  ]);
  const holder = await elsewhere.acquire("k");
  const waiter = locks.acquire("k").catch((reason: unknown) => reason);
  await until(() => store.inspect("k").waiters.length === 1);
  await locks.close();
  expect(store.inspect("k").waiters).toEqual([]);
  expect(await waiter).toBeInstanceOf(LockClosedError);
  await holder.release();
});

test("a release that can never succeed does not block close", async () => {
  const refuse = () => Promise.reject(new LockConfigError("url", "sqlite:/nowhere", "a folder that exists"));
  await using locks = await createLocks(faulty({ tryAcquire: refuse, release: refuse }));
  await expect(locks.acquire("k")).rejects.toBeInstanceOf(LockConfigError);
  const since = performance.now();
  await locks.close();
  expect(performance.now() - since).toBeLessThan(50);
});

test("an unresponsive backend does not block close forever", async () => {
  await using locks = await createLocks(faulty({ release: () => never() }), { backendTimeout: 50 });
  await locks.acquire("k");
});

test("close ends the hold of a reader, even after another reader of the key has left", async () => {
  const locks = await createLocks("memory:");
  const [first, second] = await Promise.all([1, 2].map(() => locks.acquire("k", { mode: "shared" })));
  await first!.release();
  await locks.close();
  expect(second!.signal.aborted).toBe(true);
});

test("with a grace period, a waiter is rejected immediately, and a single attempt has that long for its reply", async () => {
  const provider = faulty({ tryAcquire: (inner, _, { key }) => (key === "quick" ? sleep(50).then(inner) : never()) });
  const locks = await createLocks(provider, { backendTimeout: 1_000 });
  const since = performance.now();
  const calls = [locks.acquire("waits"), locks.tryWithLock("quick", () => {}), locks.tryAcquire("silent")];
  const outcomes = calls.map((call) =>
    call.then(
      () => "done",
      ({ code }) => `${code} after ${performance.now() - since}`,
    ),
  );
  await locks.close({ grace: 200 });
  expect(await Promise.all(outcomes)).toEqual(["LOCK_CLOSED after 0", "done", "LOCK_CLOSED after 200"]);
});

test("a wait that was cancelled just before close keeps its own reason", async () => {
  const locks = await createLocks("memory:");
  const controller = new AbortController();
  const call = locks.acquire("k", { signal: controller.signal }).catch((reason: unknown) => reason);
  controller.abort("gone");
  await locks.close();
  expect(await call).toBe("gone");
});
