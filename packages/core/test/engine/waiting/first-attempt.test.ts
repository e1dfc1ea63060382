import { getEventListeners } from "node:events";
import { createLocks, LockBackendError, type Locks } from "@dlock/core";
import { expect, test, vi } from "vitest";
import { faulty, never, sleep, stall, useVirtualTime } from "../../support.js";

useVirtualTime();

/** Rejects after 1 s of this time. A call that is never served may miss its own timeout too, and would hang the test. */
const inTime = <Call>(call: Call) =>
  Promise.race([call, sleep(1_000).then(() => Promise.reject(new Error("the call was never served")))]);

test("a call that comes while the first attempt is on its way waits behind it, and that attempt is not sent again", async () => {
  const asked: string[] = [];
  const provider = faulty({ tryAcquire: (inner, _, { id }) => (asked.push(id), sleep(20).then(inner)) });
  await using locks = await createLocks(provider);
  const first = locks.acquire("k");
  await sleep(10);
  const second = locks.withLock("k", () => "second");
  const lock = await inTime(first);
  expect(asked.filter((id) => id === asked[0])).toHaveLength(1);
  await lock.release();
  expect(await inTime(second)).toBe("second");
});

test.each(["claim", "tryAcquire"] as const)(
  "a call that the provider causes inside %s is served second",
  async (step) => {
    const order: string[] = [];
    let inner: Promise<unknown> | undefined;
    let called = false;
    const call = (): void => {
      if (called) return;
      called = true;
      inner = locks.withLock("k", () => order.push("inner"));
    };
    const locks: Locks = await createLocks(
      faulty(step === "claim" ? { claim: (_, make) => (call(), make()) } : { tryAcquire: (send) => (call(), send()) }),
    );
    await inTime(locks.withLock("k", () => order.push("outer")));
    await inTime(inner);
    expect(order).toEqual(["outer", "inner"]);
    expect(await locks.inspect("k")).toMatchObject({ holders: [], waiters: [] });
  },
);

test("a call that the provider causes inside the first attempt does not make the claim send concurrent requests", async () => {
  const asked: string[] = [];
  let inner: Promise<unknown> | undefined;
  const provider = faulty({
    tryAcquire: (send, _, { id }) => {
      if (asked.push(id) === 1) inner = locks.withLock("k", () => "inner");
      return sleep(20).then(send);
    },
  });
  await using locks: Locks = await createLocks(provider);
  await inTime(locks.withLock("k", () => {}));
  expect(await inTime(inner)).toBe("inner");
  expect(asked.filter((id) => id === asked[0])).toHaveLength(1);
});

test("a session that ends under the first attempt is replaced immediately, although that attempt has no reply", async () => {
  const session = new AbortController();
  const provider = faulty({
    claim: (_, make) =>
      provider.claims.length === 1 ? Object.assign(make(), { lost: session.signal, tryAcquire: never }) : make(),
  });
  await using locks = await createLocks(provider);
  const lock = locks.withLock("k", () => "held");
  await sleep(10);
  session.abort(new LockBackendError("expired"));
  expect(await inTime(lock)).toBe("held");
});

test("a call that is cancelled under its first attempt leaves no hold, and the key serves the next call", async () => {
  await using locks = await createLocks(
    faulty({ tryAcquire: (inner) => inner().then((token) => sleep(20).then(() => token)) }),
  );
  const cancel = new AbortController();
  const cancelled = locks.acquire("k", { signal: cancel.signal });
  cancel.abort("cancelled");
  await expect(cancelled).rejects.toBe("cancelled");
  await sleep(50);
  expect(await locks.inspect("k")).toMatchObject({ holders: [], waiters: [] });
  expect(await locks.withLock("k", { waitTimeout: 100 }, () => "held")).toBe("held");
});

test("a claim whose session has already ended sends no request", async () => {
  const tryAcquire = vi.fn(never);
  const dead = { lost: AbortSignal.abort(), tryAcquire };
  const provider = faulty({
    claim: (_, make) => (provider.claims.length === 1 ? Object.assign(make(), dead) : make()),
  });
  await inTime((await createLocks(provider)).withLock("k", () => {}));
  expect(tryAcquire).not.toHaveBeenCalled();
});

test("a claim that is not used, because the provider caused another call, leaves no listener on its session", async () => {
  const lost = new AbortController().signal;
  let inner: Promise<unknown> | undefined;
  const provider = faulty({
    claim: (_, make) => {
      if (provider.claims.length === 1) inner = locks.withLock("k", () => {});
      return Object.assign(make(), { lost });
    },
  });
  const locks: Locks = await createLocks(provider);
  await locks.withLock("k", () => {});
  await inner;
  expect(getEventListeners(lost, "abort")).toEqual([]);
});

test("a first reply that a blocked event loop read too late is not the backend's fault", async () => {
  const provider = faulty({ tryAcquire: (inner, _, { key }) => inner().finally(() => key === "k" && stall(600)) });
  const locks = await createLocks(provider);
  await locks.withLock("quick", () => {});
  await expect(locks.acquire("k", { waitTimeout: 300 })).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
});
