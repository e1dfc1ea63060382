import { createLocks, type LockProvider, type Locks } from "@dlock/core";
import type { LeaseClaim } from "@dlock/core/adapter";
import { migrate, quorum } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { acquireById, extendById, inspectById, releaseById, type RequestOptions } from "@dlock/core/recipes";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { faulty, never, useVirtualTime } from "../support.js";
import { FaultyTransfers, sleep } from "./faulty-transfers.js";

useVirtualTime();

const minute = { ttl: 60_000 };

async function setUp() {
  const backend = new FaultyTransfers();
  const locks = await createLocks(backend.provider, { owner: "web", on: { warning() {} } });
  onTestFinished(() => locks.close());
  return { backend, locks };
}

test("the lock lasts for exactly its ttl, however often it is inspected", async () => {
  const { locks } = await setUp();
  const { fencingToken } = await acquireById(locks.prefixed("a:"), "k", "id", minute);
  await sleep(59_998);
  expect(await inspectById(locks, "a:k", "id")).toMatchObject({ fencingToken, expiresIn: 2 });
  await sleep(3);
  expect(await inspectById(locks, "a:k", "id")).toBeUndefined();
  expect(await extendById(locks, "a:k", "id", minute)).toBe(false);
});

test("the stored names derive from the id in a way that every version must keep", async () => {
  const { backend, locks } = await setUp();
  const ticketIds = new Set<unknown>();
  backend.always = ({ toTicket }) => void ticketIds.add(toTicket);
  await acquireById(locks, "k", "checkout-7", minute);
  expect([...ticketIds]).toEqual(["7232b8d178752ec2e9ec4cd526576511"]);
  expect((await locks.inspect("k")).holders).toMatchObject([{ owner: "id 21b69d7c2f7c35bc78a387f1d67fecd1 from web" }]);
});

test("acquiring again under the same id keeps the token, and only ever lengthens the lock", async () => {
  const { locks } = await setUp();
  const first = await acquireById(locks, "k", "id", { ttl: 1_000 });
  expect(JSON.stringify(first)).toBe(`{"fencingToken":"${first.fencingToken}","isNew":true}`);
  const startedAt = performance.now();
  expect(await acquireById(locks, "k", "id", minute)).toEqual({ ...first, isNew: false });
  expect(performance.now()).toBe(startedAt);
  await acquireById(locks, "k", "id", { ttl: 10, waitTimeout: 0 });
  expect(await inspectById(locks, "k", "id")).toMatchObject({ expiresIn: 60_000 });
});

test("calls that wait under the same id share the lock that the first of them gets", async () => {
  const { locks } = await setUp();
  await acquireById(locks, "k", "other", { ttl: 2_000 });
  const results = await Promise.all([1, 2, 3].map(() => acquireById(locks, "k", "id", minute)));
  expect(results.map(({ isNew }) => isNew)).toEqual([true, false, false]);
  expect(new Set(results.map(({ fencingToken }) => fencingToken)).size).toBe(1);
  await sleep(10);
  expect((await locks.inspect("k")).waiters).toEqual([]);
});

test("a wait ends at waitTimeout or with its signal, and sends nothing afterwards", async () => {
  const { backend, locks } = await setUp();
  await locks.acquire("k");
  for (const waitTimeout of [0, 3_000]) {
    backend.next = ["slow"];
    const startedAt = performance.now();
    const call = acquireById(locks, "k", "id", { ...minute, waitTimeout });
    await expect(call).rejects.toMatchObject({ code: "LOCK_TIMEOUT", waitTimeout, holder: "web" });
    expect(performance.now() - startedAt).toBeCloseTo(Math.max(1_000, waitTimeout), -1);
  }
  const controller = new AbortController();
  setTimeout(() => controller.abort("stop"), 500);
  await expect(acquireById(locks, "k", "id", { ...minute, signal: controller.signal })).rejects.toBe("stop");
  backend.next = ["down"];
  await sleep(20_000);
  expect(backend.next).toEqual(["down"]);
});

test("a call gives up at backendTimeout as acquire does, and its retry finds the lock after the outage", async () => {
  const { backend, locks } = await setUp();
  const first = await acquireById(locks, "k", "id", minute);
  backend.goDown(15_000);
  await expect(acquireById(locks, "k", "id", minute)).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
  expect(await acquireById(locks, "k", "id", minute)).toEqual({ ...first, isNew: false });
});

test("an unconfirmed acquisition is not cleaned up, so the retry keeps its lock", async () => {
  const { backend, locks } = await setUp();
  await using other = await createLocks(backend.direct);
  backend.next = ["slow", "lost reply"];
  backend.goDown(15_000);
  await expect(acquireById(locks, "k", "id", minute)).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  const { fencingToken } = await acquireById(other, "k", "id", minute);
  await sleep(50_000);
  expect(await inspectById(other, "k", "id")).toMatchObject({ fencingToken });
});

test.for(["succeeds", "finds no lock", "is aborted"])(
  "a late request of a release that %s does not end the id's next lock",
  async (outcome) => {
    const { backend, locks } = await setUp();
    if (outcome !== "finds no lock") await acquireById(locks, "k", "id", minute);
    const controller = new AbortController();
    if (outcome === "is aborted") setTimeout(() => controller.abort(), 1);
    backend.next = ["late"];
    await Promise.allSettled([releaseById(locks, "k", "id", { signal: controller.signal })]);
    const { fencingToken } = await acquireById(locks, "k", "id", minute);
    await sleep(20_000);
    expect(await inspectById(locks, "k", "id")).toMatchObject({ fencingToken });
  },
);

test("a lock that expired before its reply arrived is not reported as acquired", async () => {
  const { backend, locks } = await setUp();
  backend.next = [undefined, "slow"];
  await expect(acquireById(locks, "k", "id", { ttl: 500 })).rejects.toMatchObject({ code: "LOCK_LOST" });
});

test("bad arguments and a backend without tickets are refused before anything is locked", async () => {
  const { locks } = await setUp();
  await using onQuorum = await createLocks(quorum([memoryProvider(), memoryProvider(), memoryProvider()]));
  const results = await Promise.allSettled([
    acquireById(locks, "k", "", minute),
    acquireById(locks, "k", 7 as never, minute),
    acquireById(locks, "k", "id", {} as never),
    acquireById(locks, "k", "id", undefined as never),
    acquireById(locks, "k", "id", { ...minute, mode: "shared" } as never),
    releaseById(locks, "k", "id", minute as never),
    acquireById(onQuorum, "k", "id", minute),
    inspectById(onQuorum, "k", "id"),
    releaseById(onQuorum, "k", "id"),
  ]);
  for (const result of results) expect(result).toMatchObject({ reason: { code: "LOCK_CONFIG" } });
  for (const each of [locks, onQuorum]) expect((await each.inspect("k")).holders).toEqual([]);
});

test.for(["exclusive", "shared"] as const)(
  "a call inside the key's own %s section is refused with advice that applies to it",
  async (mode) => {
    const { locks } = await setUp();
    await expect(locks.withLock("k", { mode }, () => acquireById(locks, "k", "id", minute))).rejects.toMatchObject({
      code: "LOCK_REENTRY",
      message: expect.stringContaining("Call acquireById outside"),
    });
  },
);

test("a migration can release a lock under an id, but not acquire one", async () => {
  const { backend, locks } = await setUp();
  await using moving = await createLocks(
    migrate({ from: backend.direct, to: memoryProvider(), names: { from: "a", to: "b" } }),
  );
  await acquireById(locks, "k", "id", minute);
  await expect(acquireById(moving, "k", "id", minute)).rejects.toMatchObject({ code: "LOCK_CONFIG" });
  expect(await releaseById(moving, "k", "id")).toBe(true);
  expect(await moving.tryAcquire("k")).toBeDefined();
});

test("only the id that holds the lock can see, extend or release it", async () => {
  const { locks } = await setUp();
  await acquireById(locks, "k", "id", { ttl: 1_000, owner: "cart" });
  expect(await inspectById(locks, "k", "other")).toBeUndefined();
  expect([await extendById(locks, "k", "other", minute), await releaseById(locks, "k", "other")]).toEqual([
    false,
    false,
  ]);
  expect(await inspectById(locks, "k", "id")).toMatchObject({
    expiresIn: 1_000,
    owner: expect.stringMatching(/cart$/),
  });
  expect(await extendById(locks, "k", "id", { ttl: 3_600_000, backendTimeout: 100 })).toBe(true);
  expect(await inspectById(locks, "k", "id")).toMatchObject({ expiresIn: 3_600_000 });
  expect(await releaseById(locks, "k", "id")).toBe(true);
  expect((await locks.inspect("k")).holders).toEqual([]);
});

test("inspectById asks only for holders, and is refused by a backend that cannot inspect", async () => {
  const inspect = vi.fn(memoryProvider().inspect);
  await inspectById(await createLocks({ ...memoryProvider(), inspect }), "k", "id");
  expect(inspect).toHaveBeenCalledWith("k", { holdersOnly: true });
  const blind = await createLocks({ ...memoryProvider(), inspect: undefined });
  await expect(inspectById(blind, "k", "id")).rejects.toMatchObject({ field: "backend" });
});

test.for([
  [2_000, 3],
  [2_001, 2],
] as const)("a lock for %i ms whose reply takes a second is extended only if half is used up", async ([ttl, count]) => {
  const { backend, locks } = await setUp();
  await sleep(5_000);
  let requests = 0;
  backend.always = () => (++requests === 2 ? "slow" : undefined);
  expect(await acquireById(locks, "k", "id", { ttl })).toMatchObject({ isNew: true });
  expect(requests).toBe(count);
});

test("a process that crashes before the lock has moved to the id blocks the key only for the default ttl", async () => {
  const { backend, locks } = await setUp();
  backend.next = [undefined, "down"];
  const call = acquireById(locks, "k", "id", { ttl: 3_600_000 });
  await sleep(1);
  expect((await locks.inspect("k")).holders).toMatchObject([{ expiresIn: 29_999 }]);
  await call;
});

test("an outage ends a call at its waitTimeout, if that comes before backendTimeout", async () => {
  const { backend, locks } = await setUp();
  backend.goDown(2_000);
  await expect(acquireById(locks, "k", "id", { ...minute, waitTimeout: 500 })).rejects.toThrow("down");
});

test("a waiter polls for its id less and less often, and survives a poll that fails", async () => {
  const { backend, locks } = await setUp();
  await acquireById(locks, "k", "other", { ttl: 20_000 });
  backend.next = [undefined, "denied"];
  const onRequest = vi.fn(() => undefined);
  backend.always = onRequest;
  expect(await acquireById(locks, "k", "id", minute)).toMatchObject({ isNew: true });
  expect(onRequest.mock.calls.length).toBeLessThan(15);
});

test.for([
  ["no time after a request that had no effect", "down", 0],
  ["two seconds for a request without a reply", "lost reply", 2_000],
] as const)("a release waits %s", async ([, fault, tookMs]) => {
  const { backend, locks } = await setUp();
  await acquireById(locks, "k", "id", minute);
  await sleep(5_000);
  backend.next = [fault, fault];
  const startedAt = performance.now();
  expect(await releaseById(locks, "k", "id")).toBe(true);
  expect(performance.now() - startedAt).toBeCloseTo(tookMs, -2);
});

test("a release succeeds on a backend that takes three seconds for each reply", async () => {
  const { backend, locks } = await setUp();
  await acquireById(locks, "k", "id", minute);
  backend.slowMs = 3_000;
  backend.always = () => "slow";
  await expect(releaseById(locks, "k", "other", { backendTimeout: 500 })).rejects.toMatchObject({
    key: "k",
    retryable: true,
  });
  expect(await releaseById(locks, "k", "id")).toBe(true);
});

test("a release whose late request takes a lock that the id got meanwhile does not leave it blocked", async () => {
  const { backend, locks } = await setUp();
  backend.next = ["late"];
  const releasing = releaseById(locks, "k", "id");
  await sleep(500);
  await acquireById(locks, "k", "id", minute);
  expect(await releasing).toBe(true);
  expect((await locks.inspect("k")).holders).toEqual([]);
});

test("a migration can release a lock under an id although its other backend has no such locks", async () => {
  const { backend, locks } = await setUp();
  const to = quorum([memoryProvider(), memoryProvider(), memoryProvider()]);
  await using moving = await createLocks(migrate({ from: backend.direct, to, names: { from: "a", to: "b" } }));
  await acquireById(locks, "k", "id", minute);
  expect(await releaseById(moving, "k", "id")).toBe(true);
});

test("a call whose lock expired before the reply shares the lock that the id has got since", async () => {
  const { backend, locks } = await setUp();
  backend.next = [undefined, "slow"];
  const slow = acquireById(locks, "k", "id", { ttl: 500 });
  await sleep(600);
  const { fencingToken } = await acquireById(await createLocks(backend.provider), "k", "id", minute);
  expect(await slow).toEqual({ fencingToken, isNew: false });
});

test.for<[string, (locks: Locks, options: RequestOptions) => Promise<unknown>]>([
  ["acquireById", (locks, options) => acquireById(locks, "k", "id", { ...minute, ...options })],
  ["extendById", (locks, options) => extendById(locks, "k", "id", { ...minute, ...options })],
  ["inspectById", (locks, options) => inspectById(locks, "k", "id", options)],
  ["releaseById", (locks, options) => releaseById(locks, "k", "id", options)],
])("in an outage, %s ends with its own signal or backendTimeout", async ([, call]) => {
  const backend = new FaultyTransfers();
  backend.always = () => "down";
  await using locks = await createLocks({ ...backend.provider, inspect: never });
  const startedAt = performance.now();
  await expect(call(locks, { signal: AbortSignal.timeout(100) })).rejects.toMatchObject({ name: "TimeoutError" });
  await expect(call(locks, { backendTimeout: 100 })).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  expect(performance.now() - startedAt).toBeLessThanOrEqual(200);
});

test("an extension whose reply outlasts the lease does not report that the id holds the lock", async () => {
  const { backend, locks } = await setUp();
  await acquireById(locks, "k", "id", { ttl: 500 });
  backend.next = ["slow"];
  const extended = extendById(locks, "k", "id", { ttl: 500 });
  await using _ = await locks.acquire("k");
  expect(await extended).toBe(false);
});

test("a repeated acquisition whose reply outlasts the lease waits for the next holder", async () => {
  const { backend, locks } = await setUp();
  await acquireById(locks, "k", "id", { ttl: 500 });
  backend.next = ["slow"];
  const repeated = acquireById(locks, "k", "id", { ttl: 500, waitTimeout: 3_000 });
  await using _ = await locks.acquire("k");
  await expect(repeated).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
});

test("an extension restarts a lease that a slow reply has mostly used", async () => {
  const { backend, locks } = await setUp();
  await acquireById(locks, "k", "id", { ttl: 1_500 });
  backend.next = ["slow"];
  expect(await extendById(locks, "k", "id", { ttl: 1_500 })).toBe(true);
  expect(await inspectById(locks, "k", "id")).toMatchObject({ expiresIn: 1_500 });
});

test.each([
  [60_000, true],
  [1_500, false],
])("a short extension of a lease of %d ms resolves with %s if every reply is slow", async (ttl, isHeld) => {
  const { backend, locks } = await setUp();
  await acquireById(locks, "k", "id", { ttl });
  backend.always = () => "slow";
  expect(await extendById(locks, "k", "id", { ttl: 100 })).toBe(isHeld);
});

test("during a forced release, the id and no other can release the lock, which ends the operator's wait", async () => {
  await using locks = await createLocks("memory:");
  const { fencingToken } = await acquireById(locks, "k", "id", minute);
  const forced = locks.forceRelease("k", { fencingToken });
  await sleep(1_000);
  expect(await extendById(locks, "k", "id", minute)).toBe(false);
  expect(await releaseById(locks, "k", "other")).toBe(false);
  expect(await releaseById(locks, "k", "id")).toBe(true);
  expect(await Promise.race([forced, sleep(1_000)])).toMatchObject({ certain: true });
  expect((await locks.inspect("k")).holders).toEqual([]);
});

describe.each<[string, () => LockProvider]>([
  ["memory", memoryProvider],
  ["a slow backend", () => slowProvider()],
  ["a backend that polls", () => slowProvider({ waitTurn: undefined })],
])("on %s, concurrent calls with one id", (_, create) => {
  const timeouts = [0, 100, Number.POSITIVE_INFINITY];
  const reserve = (locks: Locks, waitTimeout: number) => acquireById(locks, "seat", "cart", { ...minute, waitTimeout });

  test.each(timeouts.flatMap((first) => timeouts.map((second) => [first, second] as const)))(
    "with a waitTimeout of %d and %d share the lock, however far apart they begin",
    async (first, second) => {
      for (let gapMs = 0; gapMs < 150; gapMs += 7) {
        const locks = await createLocks(create());
        const later = gapMs === 0 ? reserve(locks, second) : sleep(gapMs).then(() => reserve(locks, second));
        const holds = await Promise.all([reserve(locks, first), later]);
        expect(holds.map(({ isNew }) => isNew).toSorted((a, b) => Number(a) - Number(b))).toEqual([false, true]);
        expect(holds[0].fencingToken).toBe(holds[1].fencingToken);
      }
    },
  );

  test("are refused in their own time while a stranger holds the key, and share it once that holder has left", async () => {
    const provider = create();
    const [locks, stranger] = [await createLocks(provider), await createLocks(provider)];
    const held = await stranger.acquire("seat");
    const patient = reserve(locks, Number.POSITIVE_INFINITY);
    const startedAt = performance.now();
    const refusals = await Promise.allSettled([0, 0, 0, 200].map((waitTimeout) => reserve(locks, waitTimeout)));
    expect(refusals).toMatchObject(Array(4).fill({ reason: { code: "LOCK_TIMEOUT" } }));
    expect(performance.now() - startedAt).toBeLessThan(350);
    await held.release();
    const [hasty, first] = await Promise.all([reserve(locks, 0), patient]);
    expect(hasty.fencingToken).toBe(first.fencingToken);
  });
});

/** Each request takes effect after 10 ms, and its reply takes 20 ms more. */
function slowProvider(overrides: object = {}): LockProvider {
  const inner = memoryProvider();
  const slowly = async <Reply>(send: () => Promise<Reply>) => {
    const reply = await sleep(10).then(send);
    return sleep(20).then(() => reply);
  };
  return faulty(
    {
      claim(_, make) {
        const claim = make();
        return {
          tryAcquire: (deadline) => slowly(() => claim.tryAcquire(deadline)),
          transfer: (...args) => slowly(() => claim.transfer!(...args)),
          waitTurn: (signal) => claim.waitTurn!(signal),
          renew: (ttl) => claim.renew!(ttl),
          release: () => claim.release(),
          ...overrides,
        } satisfies LeaseClaim;
      },
    },
    inner,
  );
}
