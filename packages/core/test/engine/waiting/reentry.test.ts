import { AsyncLocalStorage } from "node:async_hooks";
import { setImmediate } from "node:timers";
import { createLocks, type LockLostError, LockReentryError } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { expect, test } from "vitest";
import { stall, until, useVirtualTime } from "../../support.js";

useVirtualTime();

test("waiting for a lock inside its own section is refused immediately", async () => {
  const locks = await createLocks("memory:", { prefix: "p:" });
  await locks.withLock("k", async () => {
    await expect(locks.withLock("k", () => {})).rejects.toBeInstanceOf(LockReentryError);
    await expect(locks.acquire("k", { waitTimeout: 1_000 })).rejects.toMatchObject({
      code: "LOCK_REENTRY",
      key: "p:k",
    });
    await locks.withLock("other", async () => {
      await expect(locks.acquire("k")).rejects.toBeInstanceOf(LockReentryError);
    });
    expect(await locks.tryAcquire("k")).toBeUndefined();
  });
});

test("several locks inside the section of one of them are refused before the first of them is waited for", async () => {
  const provider = memoryProvider();
  const [locks, others] = await Promise.all([createLocks(provider), createLocks(provider)]);
  const other = await others.acquire("a");
  await locks.withLock("z", async () => {
    await expect(locks.acquireAll(["a", "z"], { waitTimeout: 1_000 })).rejects.toBeInstanceOf(LockReentryError);
  });
  await other.release();
});

test("the same key elsewhere is another lock: under a prefix, or on another backend", async () => {
  const [locks, others] = await Promise.all([createLocks("memory:"), createLocks(memoryProvider())]);
  const seen = await locks.withLock("k", () =>
    others.withLock("k", () => locks.prefixed("t:").withLock("k", () => "in")),
  );
  expect(seen).toBe("in");
});

test("a child that outlives the section holds nothing, and waits like any other caller", async () => {
  const locks = await createLocks("memory:");
  const gate = Promise.withResolvers<void>();
  let child: Promise<string> | undefined;
  await locks.withLock("k", () => {
    child = gate.promise.then(() => locks.withLock("k", { waitTimeout: 5_000 }, () => "got it"));
  });
  const successor = await locks.acquire("k");
  gate.resolve();
  await new Promise(setImmediate);
  expect((await locks.inspect("k")).waiters).toHaveLength(1);
  await successor.release();
  expect(await child).toBe("got it");
});

test("a section whose hold was lost may take the lock again", async () => {
  const locks = await createLocks("memory:");
  const section = locks.withLock("k", { ttl: 20, autoRenew: false }, async (lock) => {
    await new Promise((resolve) => lock.signal.addEventListener("abort", resolve));
    return locks.withLock("k", { waitTimeout: 5_000 }, (again) => again.fencingToken > lock.fencingToken);
  });
  await expect(section).rejects.toMatchObject({ code: "LOCK_LOST", result: true });
});

test("a hold that expired while the event loop was stalled counts as ended before any timer fires", async () => {
  const locks = await createLocks("memory:");
  const section = locks.withLock("k", { ttl: 30 }, async () => {
    stall(60);
    return locks.withLock("k", { waitTimeout: 5_000 }, () => "in");
  });
  await expect(section).rejects.toMatchObject({ code: "LOCK_LOST", result: "in" });
});

test("a hold that ended while the event loop was stalled gives its signal to no further lock", async () => {
  const locks = await createLocks("memory:");
  const section = locks.withLock("k", { ttl: 30 }, (lock) => {
    stall(60);
    const further = locks.acquire("further", { signal: lock.signal });
    return further.then(
      () => "acquired",
      ({ key }: LockLostError) => `refused: ${key} was lost`,
    );
  });
  await expect(section).rejects.toMatchObject({ code: "LOCK_LOST", result: "refused: k was lost" });
});

test("a hold does its later work in the async context that asked for it, not in that of the first waiter", async () => {
  const requests = new AsyncLocalStorage<string>();
  const seen: unknown[] = [];
  const locks = await createLocks("memory:", { on: { renewed: () => seen.push(requests.getStore()) } });
  const holder = await locks.acquire("inner");
  const gate = Promise.withResolvers<void>();
  const section = locks.withLock("outer", async () => {
    await requests.run("first", async () => (await locks.acquire("inner", { ttl: 3_000 })).release());
    await gate.promise;
  });
  await until(async () => (await locks.inspect("inner")).waiters.length === 1);
  const second = requests.run("second", () => locks.acquire("inner", { ttl: 3_000 }));
  await holder.release();
  const lock = await second;
  await until(() => seen.length > 0);
  expect(new Set(seen)).toEqual(new Set(["second"]));
  const inListener = new Promise((resolve) =>
    lock.signal.addEventListener("abort", () =>
      resolve(locks.acquire("outer", { waitTimeout: 20 }).catch((reason: unknown) => reason)),
    ),
  );
  await locks.withLock("other", async () => (await lock.extend(250), undefined));
  stall(300);
  expect(await inListener).toMatchObject({ code: "LOCK_TIMEOUT" });
  gate.resolve();
  await section;
});

test("a lock taken by acquire does not make its context a section", async () => {
  const locks = await createLocks("memory:");
  const lock = await locks.acquire("k");
  await expect(locks.acquire("k", { waitTimeout: 10 })).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
  await lock.release();
});
