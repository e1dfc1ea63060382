import { getEventListeners } from "node:events";
import { createLocks, LockBackendError, LockTimeoutError } from "@dlock/core";
import { memoryProvider, memoryStore } from "@dlock/core/memory";
import { expect, test, vi } from "vitest";
import { faulty, runProgram, sleep, stall, until, useVirtualTime } from "../../support.js";

useVirtualTime();

test("1,000 local waiters finish in arrival order, with one waiting claim at a time", async () => {
  let waiting = 0;
  let most = 0;
  const provider = faulty({
    waitTurn: async (inner, signal) => {
      most = Math.max(most, ++waiting);
      await inner(signal);
      waiting--;
    },
  });
  const locks = await createLocks(provider);
  const order: number[] = [];
  await Promise.all(Array.from({ length: 1_000 }, (_, i) => locks.withLock("k", () => void order.push(i))));
  expect(order).toEqual(Array.from({ length: 1_000 }, (_, i) => i));
  expect(most).toBe(1);
  expect(await locks.inspect("k")).toMatchObject({ holders: [], waiters: [] });
});

test("a wait ends at its waitTimeout: not before, and without a late grant", async () => {
  const locks = await createLocks("memory:");
  const holder = await locks.acquire("k");
  const late: number[] = [];
  for (const waitTimeout of [1, 5, 20, 60]) {
    const since = performance.now();
    const error = await locks.acquire("k", { waitTimeout }).catch((reason: unknown) => reason);
    late.push(performance.now() - since - waitTimeout);
    expect(error).toBeInstanceOf(LockTimeoutError);
    expect(error).toMatchObject({ code: "LOCK_TIMEOUT", key: "k", waitTimeout });
    expect((error as Error).stack).toContain("wait-queue.test.ts");
  }
  expect(Math.min(...late)).toBeGreaterThanOrEqual(0);
  expect(Math.max(...late)).toBeLessThanOrEqual(1);
  await holder.release();
  expect(await locks.inspect("k")).toMatchObject({ holders: [], waiters: [] });
});

test("waitTimeout 0 makes one attempt that does not join the queue and lasts until its reply", async () => {
  const provider = faulty({ tryAcquire: (inner) => sleep(30).then(inner) });
  const locks = await createLocks(provider);
  const lock = await locks.acquire("k", { waitTimeout: 0 });
  await expect(locks.acquire("k", { waitTimeout: 0 })).rejects.toBeInstanceOf(LockTimeoutError);
  expect(provider.claims.map(({ join }) => join)).toEqual([false, false]);
  expect((await locks.inspect("k")).waiters).toEqual([]);
  await lock.release();
});

test("a grant that comes after its caller's deadline is not handed out, although no timer has fired yet", async () => {
  const locks = await createLocks("memory:");
  const holder = await locks.acquire("k");
  const waiter = locks.acquire("k", { waitTimeout: 30 }).catch((reason: unknown) => reason);
  await until(async () => (await locks.inspect("k")).waiters.length === 1);
  // The lock comes free in the very turn in which the loop was stalled beyond the deadline.
  stall(60);
  void holder.release();
  expect(await waiter).toBeInstanceOf(LockTimeoutError);
  await until(async () => (await locks.inspect("k")).holders.length === 0);
});

test("a grant whose reply a blocked event loop read too late is not handed out either", async () => {
  const store = memoryStore();
  const provider = faulty(
    {
      tryAcquire: async (inner) => {
        const token = await inner();
        stall(60);
        return token;
      },
    },
    memoryProvider({ store }),
  );
  const locks = await createLocks(provider);
  await expect(locks.acquire("k", { waitTimeout: 30 })).rejects.toBeInstanceOf(LockTimeoutError);
  await until(() => store.size === 0);
});

test("an abort ends the wait immediately with the signal's own reason, and leaves nothing behind", async () => {
  const locks = await createLocks("memory:");
  const holder = await locks.acquire("k");
  const controller = new AbortController();
  const reason = new Error("shutting down");
  const waits = [1, 2, 3].map(() => locks.acquire("k", { signal: controller.signal }).catch((error: unknown) => error));
  await until(async () => (await locks.inspect("k")).waiters.length === 1);
  controller.abort(reason);
  expect(await Promise.all(waits)).toEqual([reason, reason, reason]);
  await until(async () => (await locks.inspect("k")).waiters.length === 0);
  await expect(locks.acquire("free", { signal: controller.signal })).rejects.toBe(reason);
  await expect(locks.tryAcquire("free", { signal: controller.signal })).rejects.toBe(reason);
  expect((await locks.inspect("free")).holders).toEqual([]);
  await holder.release();
});

test("a signal that outlives many calls keeps no listener, and never more than one", async () => {
  const locks = await createLocks("memory:");
  const { signal } = new AbortController();
  const holder = await locks.acquire("k", { signal });
  expect(getEventListeners(signal, "abort")).toHaveLength(0);
  const waits = Array.from({ length: 50 }, () => locks.withLock("k", { signal }, () => {}));
  expect(getEventListeners(signal, "abort")).toHaveLength(1);
  await holder.release();
  await Promise.all(waits);
  expect(getEventListeners(signal, "abort")).toHaveLength(0);
});

test("the next local waiter inherits the queue entry", async () => {
  const store = memoryStore();
  const provider = faulty({}, memoryProvider({ store }));
  const [locks, elsewhere] = await Promise.all([createLocks(provider), createLocks(memoryProvider({ store }))]);
  const holder = await elsewhere.acquire("k");
  const controller = new AbortController();
  const first = locks.acquire("k", { signal: controller.signal }).catch(() => "left");
  await until(async () => (await locks.inspect("k")).waiters.length === 1);
  const rival = elsewhere.acquire("k");
  await until(async () => (await locks.inspect("k")).waiters.length === 2);
  const second = locks.acquire("k");
  controller.abort();
  expect(await first).toBe("left");
  await holder.release();
  // The rival came before the second waiter, but after the place it inherited.
  const lock = await Promise.race([second, rival.then(() => "overtaken" as const)]);
  expect(lock).not.toBe("overtaken");
  expect(provider.claims).toHaveLength(1);
  await (await second).release();
  await (await rival).release();
});

test("a waiter with other options does not inherit: it has a claim of its own", async () => {
  const provider = faulty({});
  const locks = await createLocks(provider);
  const holder = await locks.acquire("k");
  const waits = [
    locks.acquire("k", { ttl: 1_000 }),
    locks.acquire("k", { ttl: 2_000 }),
    locks.acquire("k", { ttl: 1_000 }),
  ];
  await until(async () => (await locks.inspect("k")).waiters.length === 2);
  await holder.release();
  for (const wait of waits) expect(await (await wait).release()).toBe(true);
  expect(provider.claims.map(({ ttl }) => ttl)).toEqual([30_000, 1_000, 2_000, 1_000]);
});

test("a claim without waitTurn is polled", async () => {
  let tries = 0;
  const provider = faulty({
    waitTurn: "left out",
    tryAcquire: (inner) => {
      tries++;
      return inner();
    },
  });
  const locks = await createLocks(provider);
  const holder = await locks.acquire("k");
  const waiter = locks.acquire("k");
  await until(() => tries >= 4);
  await holder.release();
  await (await waiter).release();
});

test("a waitTurn that always resolves immediately does not starve the event loop", async () => {
  const locks = await createLocks(faulty({ waitTurn: () => Promise.resolve() }));
  const holder = await locks.acquire("k");
  await expect(locks.acquire("k", { waitTimeout: 50 })).rejects.toBeInstanceOf(LockTimeoutError);
  await holder.release();
});

test("a claim whose session ends while it waits is recreated", async () => {
  const sessions = [new AbortController(), new AbortController()];
  let claims = 0;
  const inner = memoryProvider();
  const provider = faulty(
    { claim: (_, make) => Object.assign(make(), { lost: sessions[Math.min(claims++, 1)]!.signal }) },
    inner,
  );
  const elsewhere = await createLocks(inner);
  const locks = await createLocks(provider);
  const holder = await elsewhere.acquire("k");
  const waiter = locks.acquire("k");
  await until(async () => (await locks.inspect("k")).waiters.length === 1);
  sessions[0]!.abort(new Error("session expired"));
  await until(() => claims === 2);
  await holder.release();
  const lock = await waiter;
  expect((await locks.inspect("k")).waiters).toEqual([]);
  sessions[1]!.abort(new Error("session expired"));
  expect(lock.signal.reason).toMatchObject({ code: "LOCK_LOST", cause: { message: "session expired" } });
});

test("each waiter holds with its own options, whichever call opened the queue", async () => {
  const locks = await createLocks("memory:");
  const holder = await locks.acquire("k", { ttl: 60 });
  const first = locks.acquire("k", { ttl: 60 });
  const second = locks.acquire("k", { ttl: 60, autoRenew: false });
  await holder.release();
  await (await first).release();
  const lock = await second;
  await until(() => lock.signal.aborted, 100);
});

test("a process that waits with a deadline stays alive until the wait ends", async () => {
  const program = `
    import { createLocks } from "@dlock/core";
    import { memoryProvider } from "@dlock/core/memory";
    const inner = memoryProvider();
    const never = () => new Promise(() => {});
    const silent = { guarantees: inner.guarantees, claim: () => ({ tryAcquire: never, renew: never, release: never }) };
    const locks = await createLocks(silent);
    const report = (error) => console.log(error.code);
    await Promise.all([locks.acquire("k", { waitTimeout: 1_000 }).catch(report), locks.tryAcquire("k", { backendTimeout: 60 }).catch(report)]);`;
  // On a busy machine, a new process takes tens of ms to ask its first question, and a wait that ended before says nothing of the backend.
  expect(await runProgram(program)).toBe("LOCK_BACKEND\nLOCK_BACKEND\n");
});

test.each(["a grant", "an error"])("%s for an abandoned claim reaches no other waiter", async (answer) => {
  const provider = faulty({
    tryAcquire: async (inner, _, asked) => {
      if (asked === provider.claims[0]) return sleep(200).then(inner);
      const token = await inner();
      await sleep(50);
      return answer === "a grant" ? token : Promise.reject(new Error("cut"));
    },
  });
  const locks = await createLocks(provider);
  const first = locks.acquire("k", { limit: 2 });
  await expect(locks.acquire("k", { limit: 2, waitTimeout: 10 })).rejects.toThrow();
  const { fencingToken } = await first;
  expect((await locks.inspect("k")).holders).toMatchObject([{ fencingToken }]);
});

test("a grant that comes too late for its caller makes no hold", async () => {
  const lost = vi.fn();
  const locks = await createLocks(faulty({ tryAcquire: (inner) => inner().finally(() => stall(60)) }), {
    on: { lost },
  });
  await expect(locks.acquire("k", { waitTimeout: 30 })).rejects.toThrow();
  await locks.close();
  expect(lost).not.toHaveBeenCalled();
});

test("a claim does not wait for its turn when a listener has ended the last wait", async () => {
  const controller = new AbortController();
  const waitTurn = vi.fn(async () => {});
  const provider = faulty({ tryAcquire: async () => undefined, waitTurn });
  const locks = await createLocks(provider, { on: { contended: () => controller.abort("gone") } });
  await expect(locks.acquire("k", { signal: controller.signal })).rejects.toBe("gone");
  expect(waitTurn).not.toHaveBeenCalled();
});

test.each([
  ["between two polls", async () => undefined],
  ["with an error", () => Promise.reject(new LockBackendError("refused", { noEffect: true }))],
])("a wait that ends %s leaves no timer", async (_, tryAcquire) => {
  const locks = await createLocks(faulty({ tryAcquire, waitTurn: "left out" }));
  await expect(locks.acquire("k", { waitTimeout: 2 })).rejects.toThrow();
  await sleep(0);
  expect(vi.getTimerCount()).toBe(0);
});

test("later attempts have a deadline no later than any waiter needs", async () => {
  const deadlines = new Set<number>();
  const provider = faulty({ tryAcquire: async (_, deadline) => void deadlines.add(deadline), waitTurn: "left out" });
  const since = performance.now();
  await expect((await createLocks(provider)).acquire("k", { waitTimeout: 6_000 })).rejects.toThrow();
  expect([...deadlines]).toEqual([since + 6_000]);
});

test("a provider that leaves its listeners behind gets no signal more than ten times, or Node would warn", async () => {
  const waits: unknown[] = [];
  const provider = faulty({
    tryAcquire: async () => undefined,
    waitTurn: (_, signal) => (waits.push(signal), sleep(10)),
  });
  await expect((await createLocks(provider)).acquire("k", { waitTimeout: 305 })).rejects.toThrow();
  expect(waits.length).toBeGreaterThan(20);
  for (const signal of waits) expect(waits.filter((other) => other === signal).length).toBeLessThanOrEqual(10);
});
