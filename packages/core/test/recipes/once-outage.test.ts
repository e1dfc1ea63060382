import { createLocks, type Guarantees, LockBackendError } from "@dlock/core";
import { prefix, route } from "@dlock/core/combinators";
import { memoryProvider, memoryStore } from "@dlock/core/memory";
import { once, type OnceOptions, runNow } from "@dlock/core/recipes";
import { expect, onTestFinished, test, vi } from "vitest";
import { type Faults, faulty, never, sleep, useVirtualTime } from "../support.js";

useVirtualTime();

const daily = { every: 86_400_000 };
const broken = new LockBackendError("the connection broke", { retryable: true });
const refused = new LockBackendError("connection refused", { retryable: true, noEffect: true });

type Fault = (send: () => Promise<bigint | undefined>) => Promise<bigint | undefined>;
const losesRequests: Fault = () => Promise.reject(broken);
const losesReplies: Fault = (send) => send().then(() => Promise.reject(broken));
const isSilent: Fault = (send) => send().then(never<undefined>);

/** Every request in the next `outageMs` meets the fault. */
function outage(fault: Fault, outageMs: number): Faults {
  const until = performance.now() + outageMs;
  return { tryAcquire: (send) => (performance.now() < until ? fault(send) : send()) };
}

test.for<[string, Fault, number]>([
  ["loses requests", losesRequests, 9_900],
  ["loses replies", losesReplies, 9_900],
  ["never replies on its old connections", isSilent, 4_000],
])("one of three instances runs the job if the backend %s for a while", async ([, fault, outageMs]) => {
  const store = memoryStore();
  const provider = () => faulty(outage(fault, outageMs), memoryProvider({ store }));
  const fleet = await Promise.all([1, 2, 3].map(() => createLocks(provider())));
  const outcomes = await Promise.all(fleet.map((locks) => once(locks, "job", daily, () => "ran")));
  expect(outcomes.filter((outcome) => outcome !== undefined)).toEqual([{ result: "ran" }]);
});

test.for<[string, Fault, number]>([
  ["loses replies", losesReplies, 10_000],
  ["is silent", isSilent, 12_000],
])("a backend that %s for too long makes the call reject, and its grant is released", async ([, fault, tookMs]) => {
  const store = memoryStore();
  const locks = await createLocks(faulty(outage(fault, 60_000), memoryProvider({ store })));
  const since = performance.now();
  await expect(once(locks, "job", daily, () => "ran")).rejects.toMatchObject({ code: "LOCK_BACKEND", noEffect: false });
  expect((performance.now() - since) / tookMs).toBeCloseTo(1, 2);
  await sleep(100);
  expect(store.size).toBe(0);
});

test.for<OnceOptions>([{ every: 4_000 }, { every: 4_000, atLeast: 100 }])(
  "with %j, a request may be slow, but is not granted at the end of its tick",
  async (options) => {
    const lateBy = (delayMs: number): Faults => ({
      async tryAcquire(send, deadline) {
        await sleep(delayMs);
        return performance.now() < deadline ? send() : never();
      },
    });
    await using slow = await createLocks(faulty(lateBy(3_500)), { on: { warning() {} } });
    await using stalled = await createLocks(faulty(lateBy(3_700)), { on: { warning() {} } });
    expect(await once(slow, "job", options, () => "ran")).toEqual({ result: "ran" });
    await expect(once(stalled, "job", options, () => "ran")).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  },
);

test("a call at the very end of its tick still has time for a reply", async () => {
  await using locks = await createLocks(faulty({ tryAcquire: (send) => sleep(200).then(send) }));
  expect(await once(locks, "job", { next: new Date(Date.now() + 50) }, () => "ran")).toEqual({ result: "ran" });
});

test("refused connections do not hide that an earlier request may have taken the lock", async () => {
  let requests = 0;
  const locks = await createLocks(faulty({ tryAcquire: () => Promise.reject(requests++ === 0 ? broken : refused) }));
  await expect(once(locks, "job", daily, () => "ran")).rejects.toStrictEqual(broken);
  expect(requests).toBeGreaterThan(10);
});

test("a claim whose session ended in the outage is replaced", async () => {
  const backend = memoryProvider();
  let claims = 0;
  const provider = faulty({
    claim(request) {
      if (claims++ > 0) return backend.claim(request);
      const session = new AbortController();
      const tryAcquire = () => {
        session.abort();
        return Promise.reject(broken);
      };
      return Object.assign(backend.claim(request), { lost: session.signal, tryAcquire });
    },
  });
  expect(await once(await createLocks(provider), "job", daily, () => "ran")).toEqual({ result: "ran" });
});

test("after a failure, the remains of another failed request do not cost the tick", async () => {
  const store = memoryStore();
  const remains = await (await createLocks(memoryProvider({ store }))).acquire("job");
  setTimeout(() => void remains.release(), 1_000);
  const locks = await createLocks(faulty(outage(losesRequests, 1), memoryProvider({ store })));
  expect(await once(locks, "job", daily, () => "ran")).toEqual({ result: "ran" });
});

test("after a failure, a refused call does not wait for the end of a short lock to run the job again", async () => {
  const store = memoryStore();
  const options = { every: 60_000, atLeast: 500 };
  await once(await createLocks(memoryProvider({ store })), "job", options, () => "ran");
  const locks = await createLocks(faulty(outage(losesRequests, 1), memoryProvider({ store })));
  expect(await once(locks, "job", options, () => "again")).toBeUndefined();
});

test("after a failure, a refused call does not run the job again if it came a little later than the run", async () => {
  const store = memoryStore();
  const options = { every: 1_000 };
  await once(await createLocks(memoryProvider({ store })), "job", options, () => "ran");
  await sleep(200);
  // Each check is then a fixed time after the one before it.
  const random = vi.spyOn(Math, "random").mockReturnValue(0.5);
  onTestFinished(() => random.mockRestore());
  const locks = await createLocks(faulty(outage(losesRequests, 1), memoryProvider({ store })));
  expect(await once(locks, "job", options, () => "again")).toBeUndefined();
});

test("close ends the retries", async () => {
  const tryAcquire = vi.fn(() => Promise.reject(broken));
  const locks = await createLocks(faulty({ tryAcquire }));
  const tick = once(locks, "job", daily, () => "ran").catch((error: unknown) => error);
  await sleep(2_000);
  tryAcquire.mockClear();
  await locks.close();
  expect(await tick).toMatchObject({ code: "LOCK_CLOSED" });
  await sleep(10_000);
  expect(tryAcquire).not.toHaveBeenCalled();
});

test.for<[number, Partial<Guarantees>, number, OnceOptions]>([
  [30_000, { failover: "keeps" }, 30_000, daily],
  [20_000, { failover: "keeps" }, 30_000, { every: 40_000 }],
  [15_000, { failover: "keeps" }, 30_000, { ...daily, atLeast: 20_000 }],
  [10_000, { failover: "keeps" }, 30_000, { ...daily, atLeast: 1_000 }],
  [10_000, { failover: "keeps" }, 2_000, daily],
  [10_000, { failover: "may-forget" }, 30_000, daily],
  [10_000, { failover: "keeps", alive: "session" }, 30_000, daily],
])("retries for %i ms on %j with a backendTimeout of %i and %j", async ([windowMs, own, backendTimeout, options]) => {
  const down = faulty(outage(losesRequests, 600_000));
  const backend = { ...down, guarantees: { ...down.guarantees, ...own } };
  const routed = prefix(route({ routes: { "eu:job": backend }, default: memoryProvider() }), "eu:");
  for (const provider of [backend, routed]) {
    const locks = await createLocks(provider, { backendTimeout, on: { warning() {} } });
    const since = performance.now();
    await expect(once(locks, "job", options, () => {})).rejects.toStrictEqual(broken);
    expect(performance.now() - since).toBeCloseTo(windowMs, -2);
  }
});

test.for([
  [10_000, "may-forget"],
  [30_000, "keeps"],
] as const)("runNow retries for %i ms on a backend whose failover is %j", async ([windowMs, failover]) => {
  const down = faulty({ tryAcquire: () => Promise.reject(refused) });
  const backend = { ...down, guarantees: { ...down.guarantees, failover } };
  const locks = await createLocks(backend, { backendTimeout: 30_000, on: { warning() {} } });
  const since = performance.now();
  await expect(runNow(locks, "job", () => {})).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  expect(performance.now() - since).toBeCloseTo(windowMs, -2);
});

test.for([
  [2_000, "refuses connections", refused],
  [0, "denies access", new LockBackendError("permission denied", { retryable: false, noEffect: true })],
] as const)("a tick of four seconds backs off for %i ms if the backend %s", async ([tookMs, , error]) => {
  const provider = faulty({ tryAcquire: () => Promise.reject(error) });
  const locks = await createLocks(provider, { on: { warning() {} } });
  const since = performance.now();
  await expect(once(locks, "job", { every: 4_000 }, () => {})).rejects.toStrictEqual(error);
  expect(performance.now() - since).toBe(tookMs);
  expect(provider.claims.length).toBeLessThan(15);
});
