import { createLocks, LockBackendError, type LockProvider, LockTimeoutError } from "@dlock/core";
import { type LeaseClaim } from "@dlock/core/adapter";
import { memoryProvider, memoryStore } from "@dlock/core/memory";
import { expect, test, vi } from "vitest";
import { faulty, never, request, sleep, stall, until, useVirtualTime } from "../../support.js";

useVirtualTime();

test("waiters go on after failures shorter than backendTimeout, with an event for each; a single attempt rejects", async () => {
  const failures: unknown[] = [];
  let broken = 4;
  const provider = faulty({
    tryAcquire: (inner) =>
      broken-- > 0 ? Promise.reject(new LockBackendError("connection refused", { retryable: true })) : inner(),
  });
  const locks = await createLocks(provider, { on: { backendFailed: ({ error }) => failures.push(error) } });
  await expect(locks.tryAcquire("k")).rejects.toBeInstanceOf(LockBackendError);
  const lock = await locks.acquire("k");
  expect(failures).toHaveLength(3);
  expect(await lock.release()).toBe(true);
});

test("a single attempt is retried when its connection breaks, but not when the backend is unreachable", async () => {
  const failures: unknown[] = [];
  for (const [noEffect, tries] of [
    [false, 2],
    [true, 1],
  ] as const) {
    let broken = 1;
    let asked = 0;
    const tryAcquire = (inner: () => Promise<bigint | undefined>) => {
      asked++;
      if (broken-- <= 0) return inner();
      return Promise.reject(new LockBackendError("connection reset", { retryable: true, noEffect }));
    };
    const locks = await createLocks(faulty({ tryAcquire }), { on: { backendFailed: (event) => failures.push(event) } });
    const lock = await locks.tryAcquire("k").catch((error: unknown) => error);
    expect(lock).toMatchObject(noEffect ? { code: "LOCK_BACKEND" } : { key: "k" });
    expect(asked).toBe(tries);
  }
  expect(failures).toHaveLength(1);
});

test("a late grant to the first request is released, although the second request found the lock held", async () => {
  const store = memoryStore();
  const other = await createLocks(memoryProvider({ store }));
  const held = await other.acquire("k");
  let asked = 0;
  const provider = faulty(
    {
      tryAcquire: async (inner) => {
        if (asked++ > 0) return inner();
        setTimeout(() => void inner(), 200);
        throw new LockBackendError("connection reset", { retryable: true });
      },
    },
    memoryProvider({ store }),
  );
  const locks = await createLocks(provider, { backendTimeout: 1_000 });
  expect(await locks.tryAcquire("k")).toBeUndefined();
  await held.release();
  await sleep(300);
  expect(await (await other.acquire("k", { waitTimeout: 2_000 })).release()).toBe(true);
});

test("a backend that keeps failing ends any wait after backendTimeout, with its own error as the cause", async () => {
  const refused = Object.assign(new Error("connection refused"), { retryable: true });
  const locks = await createLocks(faulty({ tryAcquire: () => Promise.reject(refused) }), { backendTimeout: 120 });
  const since = performance.now();
  const error = await locks.acquire("k").catch((reason: unknown) => reason);
  expect(performance.now() - since).toBeGreaterThanOrEqual(120);
  expect(error).toBeInstanceOf(LockBackendError);
  expect(error).toMatchObject({ code: "LOCK_BACKEND", key: "k", retryable: true, cause: refused });
});

test("a backend that stays unresponsive ends any wait after backendTimeout, each counted from when it began", async () => {
  const locks = await createLocks(faulty({ tryAcquire: () => never() }), { backendTimeout: 100 });
  const waits = [0, 50].map(async (delay) => {
    await sleep(delay);
    const since = performance.now();
    await expect(locks.acquire("k")).rejects.toBeInstanceOf(LockBackendError);
    return performance.now() - since;
  });
  for (const took of await Promise.all(waits)) expect(took).toBeGreaterThanOrEqual(99);
  await expect(locks.tryAcquire("k")).rejects.toBeInstanceOf(LockBackendError);
});

test("a reply to one reader does not hide that another one gets none", async () => {
  let claims = 0;
  const provider = faulty({
    claim: (_, make) => (claims++ === 1 ? Object.assign(make(), { tryAcquire: never }) : make()),
  });
  const locks = await createLocks(provider, { backendTimeout: 100 });
  const shared = { mode: "shared" } as const;
  const since = performance.now();
  const first = locks.acquire("k", shared);
  const second = locks.acquire("k", shared).catch((error: unknown) => error);
  await (await first).release();
  expect(await second).toBeInstanceOf(LockBackendError);
  expect(performance.now() - since).toBeLessThan(150);
});

test("a waiter keeps its shorter backendTimeout behind waiters with longer ones", async () => {
  const locks = await createLocks(faulty({ tryAcquire: () => never() }), { backendTimeout: 2_000 });
  const patient = [locks.acquire("k"), locks.acquire("k")].map((wait) => wait.catch(() => performance.now()));
  const since = performance.now();
  await expect(locks.acquire("k", { backendTimeout: 100 })).rejects.toBeInstanceOf(LockBackendError);
  expect(performance.now() - since).toBeLessThan(150);
  await Promise.all(patient);
});

test("backendTimeout counts from the first failure, not the last", async () => {
  let tries = 0;
  const provider = faulty({
    tryAcquire: async () => {
      tries++;
      await sleep(100);
      throw Object.assign(new Error("cut"), { retryable: true });
    },
  });
  const locks = await createLocks(provider, { backendTimeout: 250 });
  await expect(locks.acquire("k")).rejects.toMatchObject({ code: "LOCK_BACKEND", cause: { message: "cut" } });
  expect(tries).toBeLessThanOrEqual(3);
});

test("a permanent error ends the wait immediately", async () => {
  const locks = await createLocks(faulty({ tryAcquire: () => Promise.reject(new TypeError("a bug")) }));
  await expect(locks.acquire("k")).rejects.toMatchObject({ code: "LOCK_BACKEND", cause: { message: "a bug" } });
});

test("an error that a claim throws instead of rejecting reaches the caller too", async () => {
  const broken = faulty({
    claim: () => {
      throw new TypeError("no claim");
    },
  });
  const locks = await createLocks(broken);
  await expect(locks.acquire("k")).rejects.toMatchObject({ code: "LOCK_BACKEND", cause: { message: "no claim" } });
  await expect(locks.tryAcquire("k")).rejects.toMatchObject({ code: "LOCK_BACKEND" });
});

test("sessions that keep ending count as a backend failure, and waiters retry until backendTimeout", async () => {
  const gone = AbortSignal.abort(new Error("session expired"));
  let claims = 0;
  const provider = faulty({ claim: (_, make) => Object.assign(make(), { lost: gone, made: claims++ }) });
  const locks = await createLocks(provider, { backendTimeout: 150 });
  const error = await locks.acquire("k").catch((reason: unknown) => reason);
  expect(error).toMatchObject({ code: "LOCK_BACKEND", cause: { cause: { message: "session expired" } } });
  expect(claims).toBeLessThan(40);
});

test("a reply that took longer than the lease is not a grant, and the attempt is retried", async () => {
  let answers = 0;
  const provider = faulty({
    tryAcquire: async (inner) => {
      const token = await inner();
      if (answers++ === 0) await sleep(60);
      return token;
    },
  });
  const locks = await createLocks(provider);
  const lock = await locks.acquire("k", { ttl: 40 });
  expect(answers).toBe(2);
  lock.throwIfLost(5);
  await lock.release();
});

test("a round trip longer than the lease fails the wait instead of retrying forever", async () => {
  const store = memoryStore();
  const provider = faulty(
    {
      tryAcquire: (inner) =>
        sleep(40)
          .then(inner)
          .then(async (token) => (await sleep(40), token)),
    },
    memoryProvider({ store }),
  );
  const locks = await createLocks(provider, { backendTimeout: 250 });
  await expect(locks.acquire("k", { ttl: 20 })).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  await expect(locks.tryAcquire("k", { ttl: 20 })).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  await until(() => store.size === 0);
});

test("a hold without renewal that a session grants late has most of its ttl left", async () => {
  const session = { lost: new AbortController().signal, certainUntil: () => performance.now() + 10_000 };
  const slow = faulty({ tryAcquire: (inner) => sleep(300).then(inner) });
  const provider = faulty({ claim: (_, make) => Object.assign(make(), session) }, slow);
  await using locks = await createLocks(provider);
  for (const call of ["acquire", "tryAcquire"] as const) {
    const lock = (await locks[call](call, { ttl: 200, autoRenew: false }))!;
    lock.throwIfLost(100);
    await sleep(200);
    expect(lock.signal.aborted).toBe(true);
  }
});

test("a hold without renewal that a session grants within half of the ttl counts from the request", async () => {
  const slow = faulty({ tryAcquire: (inner) => sleep(300).then(inner) });
  const session = { lost: new AbortController().signal, certainUntil: () => performance.now() + 10_000 };
  await using locks = await createLocks(faulty({ claim: (_, make) => Object.assign(make(), session) }, slow));
  await sleep(1_000);
  const lock = await locks.acquire("k", { ttl: 1_000, autoRenew: false });
  expect(lock.certainFor()).toBeLessThan(700);
});

test("an unexpected throw from a provider still ends the call", async () => {
  let calls = 0;
  const provider = faulty({
    claim: (_, make) =>
      Object.assign(make(), {
        lost: new AbortController().signal,
        certainUntil: () => {
          if (calls++ > 0) throw new TypeError("a bug");
          return performance.now() + 10_000;
        },
      }),
  });
  const locks = await createLocks(provider);
  await expect(locks.acquire("k")).rejects.toMatchObject({ code: "LOCK_BACKEND", cause: { message: "a bug" } });
  calls = 0;
  await expect(locks.tryAcquire("k")).rejects.toMatchObject({ code: "LOCK_BACKEND", cause: { message: "a bug" } });
});

test("a wait ends after its own backendTimeout, even when a call with a longer one has joined the first request", async () => {
  await using locks = await createLocks(faulty({ tryAcquire: never }));
  const ended: string[] = [];
  const since = performance.now();
  const impatient = locks.acquire("k", { backendTimeout: 100 }).catch(() => ended.push("hasty"));
  await sleep(20);
  const patient = locks.acquire("k", { backendTimeout: 3_000 }).catch(() => ended.push("patient"));
  await impatient;
  expect(performance.now() - since).toBeLessThan(1_000);
  expect(ended).toEqual(["hasty"]);
  await patient;
});

test("a wait that ends without a reply reports the last error", async () => {
  const refused = new LockBackendError("the certificate has expired", { retryable: true, noEffect: true });
  await using locks = await createLocks(faulty({ tryAcquire: () => Promise.reject(refused) }), { backendTimeout: 100 });
  await expect(locks.acquire("k")).rejects.toMatchObject({
    code: "LOCK_BACKEND",
    message: 'Cannot acquire "k" after trying for 100 ms: the certificate has expired',
    cause: refused,
  });
});

test("a wait that ends while its claim has a long-pending request blames the backend", async () => {
  const silent = (silentSince: number | undefined): LockProvider => {
    const inner = memoryProvider();
    return {
      guarantees: inner.guarantees,
      claim: (asked) =>
        ({
          ...request,
          tryAcquire: async () => undefined,
          waitTurn: never,
          silentSince,
          renew: never,
          release: async () => {},
          key: asked.key,
        }) as unknown as LeaseClaim,
    };
  };
  const now = performance.now();
  await expect((await createLocks(silent(now))).acquire("k", { waitTimeout: 300 })).rejects.toBeInstanceOf(
    LockBackendError,
  );
  await expect((await createLocks(silent(undefined))).acquire("k", { waitTimeout: 300 })).rejects.toBeInstanceOf(
    LockTimeoutError,
  );
});

test("that also applies when earlier owners have had their turn and wait again without a claim", async () => {
  let grants = 100;
  const silentSince = performance.now();
  const claim = () => ({
    tryAcquire: async () => (grants-- > 0 ? 1n : undefined),
    waitTurn: never,
    silentSince,
    renew: async () => true,
    release: async () => {},
  });
  await using locks = await createLocks({ guarantees: memoryProvider().guarantees, claim });
  const call = (place: number) =>
    locks.withLock("k", { owner: `${place % 200}`, waitTimeout: place === 100 ? 300 : 600 }, () => {});
  const outcomes = await Promise.allSettled(Array.from({ length: 400 }, (_, place) => call(place)));
  expect(outcomes[100]).toMatchObject({ reason: { code: "LOCK_BACKEND" } });
});

test("a waiter that fails leaves neither other waiters nor a timer waiting for a reply", async () => {
  const refused = Object.assign(new Error("connection refused"), { retryable: true });
  const provider = faulty({
    tryAcquire: async (inner, _, { ttl }) => {
      if (ttl !== 700) return inner();
      stall(60);
      throw refused;
    },
  });
  await using locks = await createLocks(provider, { backendTimeout: 300 });
  const held = await locks.acquire("k");
  const next = locks.acquire("k");
  await expect(locks.acquire("k", { ttl: 700, waitTimeout: 50 })).rejects.toBeInstanceOf(LockTimeoutError);
  await sleep(1_000);
  await held.release();
  await (await next).release();
  await locks.close();
  expect(vi.getTimerCount()).toBe(0);
});

test("a request has a finite deadline, even with an infinite backendTimeout", async () => {
  const deadlines: number[] = [];
  const provider = faulty({ tryAcquire: (inner, deadline) => (deadlines.push(deadline), inner()) });
  const locks = await createLocks(provider, { backendTimeout: Number.POSITIVE_INFINITY });
  await (await locks.acquire("k")).release();
  await (await locks.tryAcquire("k", { backendTimeout: Number.POSITIVE_INFINITY }))?.release();
  expect(deadlines.map(Number.isFinite)).toEqual([true, true]);
});

test.each([
  ["an error that will not pass", () => Promise.reject(new Error("a bug")), 1_000],
  ["its backendTimeout", never<undefined>, 1_000],
  [
    "it was cancelled",
    () => sleep(50).then(() => Promise.reject(new LockBackendError("cut", { retryable: true }))),
    10,
  ],
])("a single attempt does not retry after %s", async (_, answer, cancelAt) => {
  const tryAcquire = vi.fn(answer);
  const controller = new AbortController();
  setTimeout(() => controller.abort(), cancelAt);
  const locks = await createLocks(faulty({ tryAcquire }), { backendTimeout: 100 });
  await expect(locks.tryAcquire("k", { signal: controller.signal })).rejects.toThrow();
  await sleep(200);
  expect(tryAcquire).toHaveBeenCalledOnce();
});

test("a single attempt releases nothing after a refusal, and once when it is cancelled", async () => {
  const release = vi.fn(async () => {});
  const refused = new LockBackendError("refused", { noEffect: true });
  const tryAcquire = vi
    .fn(() => sleep(10).then<undefined>(() => Promise.reject(refused)))
    .mockResolvedValueOnce(undefined);
  const locks = await createLocks(faulty({ tryAcquire, release }));
  expect(await locks.tryAcquire("k")).toBeUndefined();
  expect(release).not.toHaveBeenCalled();
  const controller = new AbortController();
  const call = locks.tryAcquire("k", { signal: controller.signal });
  controller.abort("gone");
  await expect(call).rejects.toBe("gone");
  await sleep(100);
  expect(release).toHaveBeenCalledOnce();
});

test("a permanent error in one attempt ends all waits with the same options", async () => {
  let failures = 1;
  const provider = faulty({ tryAcquire: (inner) => (failures-- > 0 ? Promise.reject(new Error("a bug")) : inner()) });
  const locks = await createLocks(provider);
  const outcomes = await Promise.allSettled([1, 2, 3].map(() => locks.withLock("k", () => {})));
  expect(outcomes.map(({ status }) => status)).toEqual(["rejected", "rejected", "rejected"]);
});

test.each(["claim", "renew"])(
  "a provider that throws at %s ends a call that waits behind another, and keeps nothing",
  async (step) => {
    const bug = () => {
      throw new TypeError("a bug");
    };
    const provider = faulty({
      claim: ({ owner }, make) => {
        if (owner !== "second") return make();
        return step === "claim" ? bug() : Object.defineProperty(make(), "renew", { get: bug });
      },
    });
    const locks = await createLocks(provider);
    const first = locks.withLock("k", () => sleep(10));
    await expect(locks.acquire("k", { owner: "second", waitTimeout: 100 })).rejects.toMatchObject({
      cause: { message: "a bug" },
    });
    await first;
    await sleep(10);
    expect((await locks.inspect("k")).holders).toEqual([]);
  },
);

test("a wait ends after its own backendTimeout when the unanswered request belongs to a call with a longer one", async () => {
  const provider = faulty({
    tryAcquire: (_, __, { owner }) => (owner === "hasty" ? sleep(60).then(() => undefined) : never()),
    waitTurn: never,
  });
  const locks = await createLocks(provider);
  const since = performance.now();
  const impatient = locks.acquire("k", { owner: "hasty", backendTimeout: 100 });
  await sleep(50);
  locks.acquire("k", { backendTimeout: 1_000 }).catch(() => {});
  await expect(impatient).rejects.toBeInstanceOf(LockBackendError);
  expect(performance.now() - since).toBeLessThan(160);
});

test("after a blocked event loop, each claim sends one more request at most before the outage ends its wait", async () => {
  const turn = Promise.withResolvers<void>();
  const asked: string[] = [];
  const provider = faulty({
    tryAcquire: async (_, __, { owner }) => (asked.push(owner) <= 2 ? undefined : (stall(200), never())),
    waitTurn: () => turn.promise,
  });
  const locks = await createLocks(provider, { backendTimeout: 100 });
  const calls = Promise.allSettled(["a", "b"].map((owner) => locks.acquire("k", { owner })));
  await sleep(10);
  // It needs no question of its own.
  locks.acquire("k", { owner: "a" }).catch(() => {});
  await sleep(10);
  turn.resolve();
  await calls;
  expect(asked).toEqual(["a", "b", "a", "b"]);
});

test("an unresponsive waitTurn blames the backend, even if it is not the first waiter's", async () => {
  await sleep(1_000);
  const silentSince = performance.now();
  const busy = { tryAcquire: async () => undefined, waitTurn: never };
  const provider = faulty({
    claim: ({ owner }, make) => Object.assign(make(), busy, owner === "b" && { silentSince }),
  });
  const locks = await createLocks(provider);
  const outcomes = await Promise.allSettled(["a", "b"].map((owner) => locks.acquire("k", { owner, waitTimeout: 300 })));
  expect(outcomes).toMatchObject([{ reason: { code: "LOCK_BACKEND" } }, { reason: { code: "LOCK_BACKEND" } }]);
});
