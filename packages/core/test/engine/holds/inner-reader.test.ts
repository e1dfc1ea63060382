import { createLocks, type Lock, type Locks } from "@dlock/core";
import type { LeaseClaim } from "@dlock/core/adapter";
import { quorum } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { expect, test } from "vitest";
import { faulty, sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

const reading = { mode: "shared", reentrant: true } as const;

async function pair(provider = memoryProvider() as Parameters<typeof createLocks>[0]): Promise<[Locks, Locks]> {
  return [await createLocks(provider), await createLocks(provider)];
}

async function admitsReader(locks: Locks): Promise<boolean> {
  return (await locks.tryWithLock("k", { mode: "shared" }, () => {})) !== undefined;
}

test("a reader that outlives its exclusive section is downgraded when the section ends, and not before", async () => {
  const [locks, other] = await pair();
  const reader = await locks.withLock("k", async () => {
    await (await locks.acquire("k", reading)).release();
    const inner = await locks.acquire("k", reading);
    expect(await admitsReader(other)).toBe(false);
    return inner;
  });
  expect([reader.mode, await admitsReader(other), await other.tryAcquire("k")]).toEqual(["shared", true, undefined]);
  expect(await reader.release()).toBe(true);
  expect(await other.tryAcquire("k")).toBeDefined();
});

test("a writer that waits behind the reader keeps the hold exclusive, and gets it", async () => {
  const [locks, other] = await pair();
  const [reader, writing] = await locks.withLock("k", async () => {
    return [await locks.acquire("k", reading), locks.acquire("k", { reentrant: true })] as const;
  });
  expect(await admitsReader(other)).toBe(false);
  await reader.release();
  expect([(await writing).mode, await admitsReader(other)]).toEqual(["exclusive", false]);
});

test("the hold is downgraded when the last waiting writer gives up", async () => {
  const [locks, other] = await pair();
  const [, writing] = await locks.withLock("k", async () => {
    return [await locks.acquire("k", reading), locks.acquire("k", { reentrant: true, waitTimeout: 50 })] as const;
  });
  await expect(writing).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
  await sleep(1);
  expect(await admitsReader(other)).toBe(true);
});

test("a reader that waits behind the last writer gets a downgraded hold", async () => {
  const [locks, other] = await pair();
  const [writer, waiting] = await locks.withLock("k", async () => {
    return [await locks.acquire("k", { reentrant: true }), locks.acquire("k", reading)] as const;
  });
  expect(await admitsReader(other)).toBe(false);
  await writer.release();
  expect([(await waiting).mode, await admitsReader(other)]).toEqual(["shared", true]);
});

test("a section that ends with expireIn keeps readers out", async () => {
  const [locks, other] = await pair();
  await locks.withLock("k", async (outer: Lock) => {
    await locks.acquire("k", reading);
    await outer.expireIn(60_000);
  });
  expect(await admitsReader(other)).toBe(false);
});

test("on a backend that cannot downgrade, the reader stays exclusive", async () => {
  const [locks, other] = await pair(quorum([memoryProvider(), memoryProvider(), memoryProvider()]));
  const reader = await locks.withLock("k", () => locks.acquire("k", reading));
  expect([reader.mode, await admitsReader(other), await reader.release()]).toEqual(["exclusive", false, true]);
});

test("a downgrade that fails costs neither the result of the section nor the lock of the reader", async () => {
  const downgrade = () => Promise.reject(new Error("the connection broke"));
  const [locks, other] = await pair(faulty({ claim: (_, make) => Object.assign(make(), { downgrade }) }));
  const reader = await locks.withLock("k", () => locks.acquire("k", reading));
  expect([await other.tryAcquire("k"), await reader.release()]).toEqual([undefined, true]);
});

test("a downgrade that is still queued when its section ends leaves a nested writer's lock exclusive", async () => {
  const memory = memoryProvider();
  const claim: typeof memory.claim = (request) => {
    const inner = memory.claim(request) as LeaseClaim;
    const renewNow = inner.renew.bind(inner);
    return Object.assign(inner, { renew: (ttl: number) => sleep(50).then(() => renewNow(ttl)) });
  };
  const [locks, other] = [await createLocks({ guarantees: memory.guarantees, claim }), await createLocks(memory)];
  const { writer, outcome } = await locks.withLock("k", async (lock) => {
    void lock.extend();
    const downgraded = lock.downgrade().catch((error: unknown) => error);
    return { writer: await locks.acquire("k", { reentrant: true }), outcome: downgraded };
  });
  expect(await outcome).toMatchObject({ code: "LOCK_LOST" });
  expect([writer.mode, await admitsReader(other)]).toEqual(["exclusive", false]);
  expect(await writer.release()).toBe(true);
});
