import { inspect } from "node:util";
import { createLocks, type Lock, type Locks } from "@dlock/core";
import { migrate, observe, prefix } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import {
  createTicket,
  extendTicket,
  once,
  releaseTicket,
  type ResumeOptions,
  resumeTicket,
  withTicket,
} from "@dlock/core/recipes";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { faulty, never, request, useVirtualTime } from "../support.js";
import { FaultyTransfers, sleep } from "./faulty-transfers.js";

useVirtualTime();

const minute = { ttl: 60_000 };
const retry = { retryTtl: 90_000 };
const failure = new Error("the task failed");
const fail = () => Promise.reject(failure);

async function setUp() {
  const backend = new FaultyTransfers();
  const locks = await createLocks(backend.provider, { on: { warning() {} } });
  onTestFinished(() => locks.close());
  const ticket = await locks.withLock("k", (lock) => createTicket(lock, minute));
  const holders = async () => (await backend.direct.inspect!("k")).holders;
  return { backend, locks, ticket, holders };
}

describe("withTicket", () => {
  test("lets its task re-enter the lock, refuses a second delivery, and consumes the ticket", async () => {
    const { locks, ticket, holders } = await setUp();
    const task = () =>
      locks.withLock("k", { reentrant: true }, async () => [await withTicket(locks, ticket, retry, fail)]);
    expect(await withTicket(locks, ticket, retry, task)).toEqual({ result: [undefined] });
    expect(await holders()).toEqual([]);
    expect(await withTicket(locks, ticket, retry, fail)).toBeUndefined();
  });

  test.each([
    [10_000, retry.retryTtl],
    [200_000, 200_000],
  ])("returns the lock to the ticket although a nested call has kept it for %i ms", async (keptMs, expectedMs) => {
    const { locks, ticket, holders } = await setUp();
    const task = () => locks.withLock("k", { reentrant: true }, (nested) => nested.expireIn(keptMs).then(fail));
    await expect(withTicket(locks, ticket, retry, task)).rejects.toBe(failure);
    expect((await holders())[0]?.expiresIn).toBeCloseTo(expectedMs, -2);
    expect(await withTicket(locks, ticket, retry, () => "retried")).toEqual({ result: "retried" });
  });

  test("returns the lock to the ticket for retryTtl after a failure, ahead of a waiter", async () => {
    const { locks, ticket, holders } = await setUp();
    const waiting = locks.acquire("k");
    await expect(withTicket(locks, ticket, retry, fail)).rejects.toBe(failure);
    expect(await holders()).toMatchObject([{ expiresIn: 90_000 }]);
    await sleep(89_000);
    const retried = await withTicket(locks, ticket, retry, (lock) => lock.fencingToken);
    expect((await waiting).fencingToken).toBeGreaterThan(retried!.result);
  });

  test.for(["exclusive", "shared"] as const)("returns the lock only after a nested %s hold has ended", async (mode) => {
    const { locks, ticket } = await setUp();
    const task = () => Promise.all([locks.withLock("k", { reentrant: true, mode }, () => sleep(5_000)), fail()]);
    await expect(withTicket(locks, ticket, retry, task)).rejects.toBe(failure);
    expect(await resumeTicket(locks, ticket)).toBeUndefined();
    await sleep(5_001);
    expect(await resumeTicket(locks, ticket)).toBeDefined();
  });

  test("does not return a lock that was lost while a nested task still runs", async () => {
    const { locks, ticket } = await setUp();
    const task = async () => {
      await locks.acquire("k", { reentrant: true });
      throw failure;
    };
    await expect(withTicket(locks, ticket, { ...retry, ttl: 1_000, autoRenew: false }, task)).rejects.toBe(failure);
    await sleep(2_000);
    expect(await resumeTicket(locks, ticket)).toBeUndefined();
  });

  test.for(["release", "downgrade"] as const)("does not return the lock after the task's own %s", async (method) => {
    const { locks, ticket, holders } = await setUp();
    await expect(withTicket(locks, ticket, retry, (lock) => lock[method]().then(fail))).rejects.toBe(failure);
    expect(await holders()).toEqual([]);
  });

  test("releases the lock after a failure if retryTtl is 0", async () => {
    const { locks, ticket, holders } = await setUp();
    await expect(withTicket(locks, ticket, { retryTtl: 0 }, fail)).rejects.toBe(failure);
    expect(await holders()).toEqual([]);
  });

  test("rejects only when the ticket is back, if the backend is down for a while", async () => {
    const { backend, locks, ticket, holders } = await setUp();
    const task = () => fail().finally(() => backend.goDown(3_000));
    await expect(withTicket(locks, ticket, retry, task)).rejects.toBe(failure);
    expect(await holders()).toMatchObject([{ expiresIn: 90_000 }]);
  });

  test("keeps the returned ticket although an earlier request to resume it arrives late", async () => {
    const { backend, locks, ticket } = await setUp();
    backend.next = ["late"];
    await expect(withTicket(locks, ticket, retry, fail)).rejects.toBe(failure);
    await sleep(5_000);
    expect(await resumeTicket(locks, ticket)).toBeDefined();
  });

  test("never discards a ticket whose return was not confirmed", async () => {
    const { backend, locks, ticket } = await setUp();
    backend.always = ({ toTicket }) => (toTicket === undefined ? undefined : "lost reply");
    await expect(withTicket(locks, ticket, retry, fail)).rejects.toBe(failure);
    await sleep(15_000);
    backend.always = () => undefined;
    await sleep(45_000);
    expect(await resumeTicket(locks, ticket)).toBeDefined();
  });

  test("keeps the ticket valid if the signal aborts while the request is in flight", async () => {
    const { backend, locks, ticket } = await setUp();
    backend.next = ["slow"];
    const controller = new AbortController();
    setTimeout(() => controller.abort("shutdown"), 100);
    await expect(withTicket(locks, ticket, { ...retry, signal: controller.signal }, fail)).rejects.toBe("shutdown");
    await sleep(2_000);
    expect(await resumeTicket(locks, ticket)).toBeDefined();
  });

  test.for([10, 2 ** 31 - 1])("accepts a retryTtl of %i ms", async (retryTtl) => {
    const { locks, ticket, holders } = await setUp();
    await expect(withTicket(locks, ticket, { retryTtl }, fail)).rejects.toBe(failure);
    expect(await holders()).toMatchObject([{ expiresIn: retryTtl }]);
  });

  test("releases the lock if returning it fails with a permanent error", async () => {
    const { backend, locks, ticket, holders } = await setUp();
    backend.next = [undefined, "denied"];
    await expect(withTicket(locks, ticket, retry, fail)).rejects.toBe(failure);
    expect(await holders()).toEqual([]);
  });

  test("returns the lock after an outage in which its own request took it unnoticed", async () => {
    const { backend, locks, ticket } = await setUp();
    backend.next = ["lost reply"];
    backend.goDown(1_500);
    await expect(withTicket(locks, ticket, { ...retry, backendTimeout: 1_000 }, fail)).rejects.toThrow("lost reply");
    await sleep(5_000);
    expect(await resumeTicket(locks, ticket)).toBeDefined();
  });

  test("does not return the lock if the task released its own hold, and left a nested one running", async () => {
    const { locks, ticket, holders } = await setUp();
    const task = async (lock: Lock) => {
      void locks.withLock("k", { reentrant: true }, () => sleep(1_000));
      await lock.release().then(fail);
    };
    await expect(withTicket(locks, ticket, retry, task)).rejects.toBe(failure);
    await sleep(1_001);
    expect(await holders()).toEqual([]);
  });

  test("hands the lock over to a waiter in its process after a success, but not after a failure", async () => {
    const backend = memoryProvider();
    let handOvers = 0;
    await using locks = await createLocks({
      ...backend,
      claim(request) {
        const claim = backend.claim(request);
        const handOver: typeof claim.handOver = async (next, deadline) => {
          handOvers += 1;
          await claim.release();
          return next.tryAcquire(deadline);
        };
        return Object.assign(claim, { handOver });
      },
    });
    const ticket = await createTicket(await locks.acquire("k"), minute);
    const waiting = locks.acquire("k");
    await sleep(10);
    await expect(withTicket(locks, ticket, retry, fail)).rejects.toBe(failure);
    expect(await withTicket(locks, ticket, retry, () => handOvers)).toEqual({ result: 0 });
    await waiting;
    expect(handOvers).toBe(1);
  });

  test("starts its task right after the retry of a lost reply, and sends no further transfer", async () => {
    const { backend, locks, ticket } = await setUp();
    backend.next = ["lost reply", undefined, "down"];
    const startedAt = performance.now();
    expect(await withTicket(locks, ticket, retry, () => "ran")).toEqual({ result: "ran" });
    expect(performance.now() - startedAt).toBeLessThan(100);
    expect(backend.next).toEqual(["down"]);
  });

  test("waits only a second for the release after a success", async () => {
    const { backend, ticket } = await setUp();
    const silent = faulty({ claim: (_, make) => Object.assign(make(), { release: never }) }, backend.direct);
    const startedAt = performance.now();
    await withTicket(await createLocks(silent), ticket, retry, () => {});
    expect(performance.now() - startedAt).toBe(1_000);
  });

  test("rejects bad arguments without using the ticket", async () => {
    const { locks, ticket } = await setUp();
    const call = withTicket as (...args: unknown[]) => Promise<unknown>;
    for (const args of [
      [fail],
      [fail, retry],
      [{}, fail],
      [retry],
      ...[9, 10.5, 2 ** 31].map((retryTtl) => [{ retryTtl }, fail]),
      [undefined, fail],
    ]) {
      await expect(call(locks, ticket, ...args)).rejects.toMatchObject({ code: "LOCK_CONFIG" });
    }
    expect(await resumeTicket(locks, ticket)).toBeDefined();
  });
});

type Call = (
  locks: Locks,
  ticket: string,
  options?: { signal?: AbortSignal; backendTimeout?: number },
) => Promise<unknown>;

describe.for<[string, Call]>([
  ["resumeTicket", resumeTicket],
  ["releaseTicket", releaseTicket],
  ["extendTicket", (locks, ticket, options) => extendTicket(locks, ticket, { ...minute, ...options })],
  ["withTicket", (locks, ticket, options) => withTicket(locks, ticket, { ...retry, ...options }, () => {})],
])("%s", ([, call]) => {
  test("recognizes its own request after a lost reply and an outage", async () => {
    const { backend, locks, ticket } = await setUp();
    backend.next = ["lost reply"];
    backend.goDown(8_000);
    expect(await call(locks, ticket)).toBeTruthy();
  });

  test("retries for its own backendTimeout, and reports each failure", async () => {
    const { backend, locks, ticket } = await setUp();
    const onFailure = vi.fn();
    locks.on("backendFailed", onFailure);
    backend.goDown(12_000);
    expect(await call(locks, ticket, { backendTimeout: 15_000 })).toBeTruthy();
    expect(onFailure.mock.lastCall).toMatchObject([{ key: "k", error: { message: "down" } }]);
  });

  test.for([
    ["backendTimeout", { code: "LOCK_BACKEND" }],
    ["close", { code: "LOCK_CLOSED" }],
    ["abort", { name: "AbortError" }],
  ] as const)("stops retrying after %s, and leaves the ticket as it was", async ([end, expected]) => {
    const { backend, locks, ticket, holders } = await setUp();
    const controller = new AbortController();
    backend.goDown(end === "backendTimeout" ? 10_000 : 2_000);
    const outcome = call(locks, ticket, { signal: controller.signal }).catch((error: unknown) => error);
    if (end === "abort") setTimeout(() => controller.abort(), 500);
    if (end === "close") setTimeout(() => void locks.close(), 500);
    await sleep(20_000);
    expect(await outcome).toMatchObject(expected);
    expect((await holders())[0]?.expiresIn).toBeCloseTo(40_000, -1);
  });

  test.for(["slow", "down"] as const)("delays close only until the reply of a backend that is %s", async (fault) => {
    const { backend, locks, ticket } = await setUp();
    backend.always = ({ fromTicket }) => (fromTicket === undefined ? undefined : fault);
    const outcome = Promise.allSettled([call(locks, ticket)]);
    await sleep(100);
    const closingAt = performance.now();
    await locks.close();
    expect(performance.now() - closingAt).toBeLessThan(1_000);
    await outcome;
  });
});

test("an aborted resumeTicket releases the lock that its request takes late", async () => {
  const { backend, locks, ticket, holders } = await setUp();
  backend.next = ["late"];
  backend.goDown(2_000);
  const signal = AbortSignal.timeout(100);
  await expect(resumeTicket(locks, ticket, { signal })).rejects.toMatchObject({ name: "TimeoutError" });
  await sleep(15_000);
  expect(await holders()).toEqual([]);
});

test("extendTicket accepts a ttl above the default one", async () => {
  const { locks, ticket, holders } = await setUp();
  await extendTicket(locks, ticket, { ttl: 3_600_000 });
  expect(await holders()).toMatchObject([{ expiresIn: 3_600_000 }]);
});

test.for(["from", "to"] as const)(
  "a migration can release a ticket of its %s backend, and nothing else",
  async (side) => {
    const sides = { from: memoryProvider(), to: memoryProvider() };
    await using plain = await createLocks(prefix(sides[side], "app:"));
    const migration = migrate({ ...sides, names: { from: "a", to: "b" } });
    await using moving = await createLocks(observe(prefix(migration, "app:"), () => {}));
    const ticket = await plain.withLock("k", (lock) => createTicket(lock, minute));
    const refusal = { code: "LOCK_CONFIG" };
    await expect(resumeTicket(moving, ticket)).rejects.toMatchObject(refusal);
    await expect(withTicket(moving, ticket, retry, fail)).rejects.toMatchObject(refusal);
    await expect(extendTicket(moving, ticket, minute)).rejects.toMatchObject(refusal);
    expect(await releaseTicket(moving, ticket)).toBe(true);
    expect(await moving.tryAcquire("k")).toBeDefined();
    expect(await releaseTicket(moving, ticket)).toBe(false);
  },
);

test("no error shows a ticket that was passed in the wrong place", async () => {
  const { locks, ticket } = await setUp();
  const misplaced = ticket as never;
  const results = await Promise.allSettled([
    resumeTicket(misplaced, locks as never),
    resumeTicket(locks, ticket, misplaced),
    createTicket(misplaced, minute),
    extendTicket(locks, ticket, { ttl: misplaced }),
    withTicket(locks, ticket, retry, misplaced),
    locks.withLock(ticket, misplaced),
  ]);
  expect(results.filter(({ status }) => status === "fulfilled")).toEqual([]);
  expect(inspect(results, { depth: 5 })).not.toContain(ticket.slice(-32, -24));
});

type Resume = (locks: Locks, ticket: string, options: ResumeOptions, task: (lock: Lock) => Promise<void>) => unknown;

describe.for<[string, Resume]>([
  ["resumeTicket", async (locks, ticket, options, task) => task((await resumeTicket(locks, ticket, options))!)],
  ["withTicket", (locks, ticket, options, task) => withTicket(locks, ticket, { ...retry, ...options }, task)],
])("the lock of %s", ([, resume]) => {
  test.for([{ autoRenew: false }, { maxHold: 1_000 }])("has its owner, and lasts one ttl with %j", async (options) => {
    const { locks, ticket, holders } = await setUp();
    await resume(locks, ticket, { ...options, ttl: 3_600_000, owner: "worker" }, async (lock) => {
      await sleep(3_000_000);
      expect(await holders()).toMatchObject([{ owner: "worker", expiresIn: 600_000 }]);
      lock.throwIfLost();
    });
    expect.assertions(1);
  });
});

test("a ticket is released without delay after a lost reply, because its id is never used again", async () => {
  const { backend, locks, ticket } = await setUp();
  const startedAt = performance.now();
  for (const expected of [true, false]) {
    backend.next = ["lost reply"];
    expect(await releaseTicket(locks, ticket)).toBe(expected);
  }
  expect(performance.now() - startedAt).toBeLessThan(100);
});

test("a job's ticket keeps the lock for exactly the rest of the tick, unless it is downgraded", async () => {
  const { locks } = await setUp();
  await sleep(1_000);
  const holdersAfter = async (key: string, task: (lock: Lock) => unknown) => {
    const ran = await once(locks, key, { every: 100_000 }, (lock) => createTicket(lock, { ttl: 1_000 }));
    await sleep(10_000);
    await withTicket(locks, ran!.result, retry, task);
    expect(await resumeTicket(locks, ran!.result)).toBeUndefined();
    return (await locks.inspect(key)).holders;
  };
  expect(await holdersAfter("quick", () => {})).toMatchObject([{ expiresIn: 80_000 }]);
  expect(await holdersAfter("slow", () => sleep(79_995))).toEqual([]);
  expect(await holdersAfter("downgraded", (lock) => lock.downgrade())).toEqual([]);
});

test("an ordinary ticket is not taken for that of a job, whatever its random digits are", async () => {
  const { backend, locks, ticket, holders } = await setUp();
  const [fromTicket, toTicket] = [ticket.slice(-32), "ffffffffffff4fffbfffffffffffffff"];
  await backend.direct.claim(request).transfer!({ fromTicket, toTicket, owner: "web", ...minute }, Infinity);
  expect(fromTicket[12]).toBe("4");
  expect(await releaseTicket(locks, ticket.replace(fromTicket, toTicket))).toBe(true);
  expect(await holders()).toEqual([]);
});
