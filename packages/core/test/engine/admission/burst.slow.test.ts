import { AsyncLocalStorage } from "node:async_hooks";
import { createLocks, type LockProvider, type Locks } from "@dlock/core";
import { migrate, quorum } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { isFinished, leader, once, runNow, withLocks, withPermits } from "@dlock/core/recipes";
import { expect, test, vi } from "vitest";
import { faulty, sleep, useVirtualTime } from "../../support.js";
import { errorsOf, keysOf, LimitedServer } from "./limited-server.js";

useVirtualTime();

const task = (): void => {};
const narrowMemory = () => Object.assign(memoryProvider(), { maxInFlightFor: () => 64 });
const burst = (locks: Locks, count: number) => errorsOf(keysOf(count).map((key) => locks.withLock(key, task)));

test.each<[string, (locks: Locks, key: string, task: () => void) => Promise<unknown>]>([
  ["withLock", (locks, key, run) => locks.withLock(key, run)],
  ["tryWithLock", (locks, key, run) => locks.tryWithLock(key, run)],
  ["two calls per key", (locks, key, run) => Promise.all([locks.withLock(key, task), locks.withLock(key, run)])],
  ["readers of one key", (locks, _, run) => locks.withLock("key", { mode: "shared" }, run)],
  ["sets", (locks, key, run) => withLocks(locks, [`${key}:a`, `${key}:b`], run)],
  ["permits", (locks, key, run) => withPermits(locks, key, { permits: 2, limit: 2 }, run)],
  ["jobs", (locks, key, run) => once(locks, key, { every: 3_600_000 }, run)],
])("a burst of %s outlasts backendTimeout without a failed request or a lost lock", async (_, call) => {
  const server = new LimitedServer(200);
  const [backendFailed, run] = [vi.fn(), vi.fn()];
  await using locks = await createLocks(server.provider, { backendTimeout: 2_000, on: { backendFailed } });
  const held = await locks.acquire("held", { ttl: 3_000 });
  expect(await errorsOf(keysOf(600).map((key) => call(locks, key, run)))).toEqual([]);
  expect(run).toHaveBeenCalledTimes(600);
  expect(backendFailed).not.toHaveBeenCalled();
  expect(server.peakInFlight).toBeLessThan(300);
  expect(await held.release()).toBe(true);
});

test.each<[string, (members: LockProvider[]) => LockProvider]>([
  ["quorum", (members) => quorum(members)],
  ["migration", ([from, to]) => migrate({ from: from!, to: to!, names: { from: "a", to: "b" } })],
])("a burst on a %s makes no member time out, and loses no lock", async (_, combine) => {
  const servers = keysOf(3).map(() => Object.assign(new LimitedServer(700), { maxInFlight: undefined }));
  const backendFailed = vi.fn();
  await using locks = await createLocks(combine(servers.map(({ provider }) => provider)), {
    ttl: 2_000,
    backendTimeout: 2_000,
    on: { backendFailed, warning() {} },
  });
  const held = await locks.acquire("held");
  expect(await burst(locks, 1_500)).toEqual([]);
  expect(backendFailed).not.toHaveBeenCalled();
  expect(await held.release()).toBe(true);
});

test.each([
  { capacity: 300, roundTripMs: 150, connectMs: 0 },
  { capacity: 500, roundTripMs: 2, connectMs: 400 },
  { capacity: 400, roundTripMs: 2, connectMs: 700 },
])("a burst on a quorum does not mistake a slow first reply for spare capacity: %o", async (link) => {
  const servers = keysOf(3).map(() => new LimitedServer(link.capacity, link.roundTripMs));
  for (const server of servers) server.maxInFlight = undefined;
  const options = { ttl: 2_000, backendTimeout: 2_000, on: { warning() {} } };
  await using locks = await createLocks(quorum(servers.map(({ provider }) => provider)), options);
  for (const server of servers) server.freeze(link.connectMs);
  const calls = keysOf(1_500).map((key, index) => locks.withLock(key, () => (index < 5 ? sleep(5_000) : undefined)));
  const errors = await errorsOf(calls);
  expect(errors.length, errors[0]?.message).toBe(0);
});

test("a long link is filled, even if it was short before", async () => {
  const server = new LimitedServer(100_000);
  server.maxInFlight = undefined;
  await using locks = await createLocks(server.provider);
  await burst(locks, 10);
  server.roundTripMs = 400;
  const since = performance.now();
  expect(await burst(locks, 700)).toEqual([]);
  // With 64 attempts in flight, this would take 12 round trips.
  expect((performance.now() - since) / 400).toBeLessThan(8);
});

test("a slow first connection does not make the rest of a burst look doomed", async () => {
  const server = new LimitedServer(10_000);
  await using locks = await createLocks(server.provider, { waitTimeout: 2_000 });
  server.freeze(1_500);
  expect(await burst(locks, 500)).toEqual([]);
});

test("a set whose release outlasts backendTimeout and its leases is released completely", async () => {
  const server = new LimitedServer(100, 2, { tryAcquire: (inner) => inner(), renew: (inner) => inner() });
  await using locks = await createLocks(server.provider, { backendTimeout: 2_000, ttl: 3_000 });
  const set = await locks.acquireAll(keysOf(500));
  const released = set.release();
  await locks.acquire("new");
  // New work has waited for the releases.
  expect(server.releases).toHaveLength(500);
  expect(await released).toBe(true);
});

test("holding locks and waiting for held keys take no slot", async () => {
  const server = new LimitedServer(1_000);
  await using locks = await createLocks(server.provider, { on: { warning() {} } });
  await Promise.all(keysOf(300).map((key) => locks.acquire(key)));
  void burst(locks, 300);
  await sleep(1_000);
  expect(await errorsOf([locks.acquire("free", { waitTimeout: 50 })])).toEqual([]);
});

test("the polls for many held keys neither flood the backend nor starve a free key", async () => {
  const server = new LimitedServer(50, 2, { waitTurn: () => sleep(10) });
  await using other = await createLocks(server.direct);
  await using locks = await createLocks(server.provider, { backendTimeout: 2_000, on: { warning() {} } });
  const set = await other.acquireAll(keysOf(200));
  const waits = burst(locks, 200);
  await sleep(9_000);
  await locks.acquire("free", { waitTimeout: 1_000 });
  await set.release();
  expect(await waits).toEqual([]);
});

test("calls for one key keep their order, and the first keeps its place in the backlog", async () => {
  const server = new LimitedServer(200);
  await using locks = await createLocks(server.provider);
  const order: string[] = [];
  const call = (owner: string) => locks.withLock("hot", { owner }, () => order.push(owner));
  await Promise.all([burst(locks, 200), call("a"), locks.acquire("later"), call("b"), call("c")]);
  expect(order).toEqual(["a", "b", "c"]);
  expect(server.attempts.slice(200, 202)).toEqual(["hot", "later"]);
});

test("calls from a critical section go first, and take the earlier waiters for their key along", async () => {
  const server = new LimitedServer(200);
  await using locks = await createLocks(server.provider);
  const order: string[] = [];
  const section = locks.withLock("outer", async () => {
    await locks.withLock("inner", task);
    await locks.withLock("wanted", () => order.push("inside"));
  });
  const others = [burst(locks, 800), locks.withLock("wanted", () => order.push("outside"))];
  await section;
  expect(server.attempts.length).toBeLessThan(600);
  expect(order).toEqual(["outside", "inside"]);
  await Promise.all(others);
});

test("a batch that runs under a lock leaves a share for new calls, tries and a leader's campaign", async () => {
  await using locks = await createLocks(new LimitedServer(400).provider, { waitTimeout: 2_000 });
  const end = performance.now() + 4_000;
  const work = async (key: string): Promise<void> => {
    while (performance.now() < end) await locks.withLock(key, task);
  };
  const batch = locks.withLock("batch", () => Promise.all(keysOf(250, "item").map(work)));
  await sleep(500);
  const terms = leader(locks, "leader").terms()[Symbol.asyncIterator]();
  expect(await errorsOf([locks.withLock("new", task), locks.tryWithLock("try", task), terms.next()])).toEqual([]);
  expect(performance.now()).toBeLessThan(end - 2_000);
  await Promise.all([terms.return?.(), batch]);
});

test("a job, the rest of a set and a waiter whose key becomes free do not wait for a burst", async () => {
  const server = new LimitedServer(200);
  await using other = await createLocks(server.direct);
  await using locks = await createLocks(server.provider);
  const held = await other.acquire("held");
  const early = [locks.acquire("held"), locks.acquireAll(["a", "b"])];
  const others = burst(locks, 800);
  await sleep(100);
  await Promise.all([...early, held.release(), once(locks, "job", { every: 60_000 }, task)]);
  expect(server.attempts.length).toBeLessThan(500);
  await others;
});

test("a job that the backlog has delayed beyond its tick does not run", async () => {
  const server = new LimitedServer(200);
  await using locks = await createLocks(server.provider, { backendTimeout: 2_000 });
  const ranAt: number[] = [];
  const since = performance.now();
  await errorsOf(keysOf(600).map((key) => once(locks, key, { every: 4_000 }, () => ranAt.push(performance.now()))));
  expect(ranAt.length).toBeGreaterThan(100);
  expect(Math.max(...ranAt) - since).toBeLessThan(4_000);
});

test.each(["abort", "close"])("calls that leave the backlog on %s cost no request", async (end) => {
  const server = new LimitedServer(200);
  await using locks = await createLocks(server.provider);
  const aborter = new AbortController();
  const { signal } = aborter;
  const first = burst(locks, 64);
  const waits = ["single", "twice", "twice"].map((key) => locks.acquire(key, { signal }));
  const errors = errorsOf([...waits, locks.tryAcquire("try", { signal })]);
  if (end === "abort") aborter.abort();
  else await locks.close();
  expect(await errors).toHaveLength(4);
  await first;
  expect([...server.attempts, ...server.releases].filter((key) => !key.startsWith("key"))).toEqual([]);
});

test("calls that fail before their request return their slots", async () => {
  await using locks = await createLocks(new LimitedServer(200).provider);
  const options = { handoff: { local: 1 } };
  const first = burst(locks, 64);
  const calls = keysOf(200, "bad").flatMap((key) => [locks.acquire(key, options), locks.tryAcquire(key, options)]);
  const errors = await errorsOf([...calls, locks.acquire("bad:0", options), locks.acquire("good")]);
  expect(errors.map(({ code }) => code)).toEqual(Array(401).fill("LOCK_CONFIG"));
  expect(await first).toEqual([]);
});

test("the events of a queued call run in its caller's async context", async () => {
  const server = new LimitedServer(200);
  const caller = new AsyncLocalStorage<string>();
  const seen: unknown[] = [];
  await using locks = await createLocks(server.provider, { on: { contended: () => seen.push(caller.getStore()) } });
  await locks.acquire("held");
  await Promise.all([burst(locks, 100), caller.run("mine", () => locks.tryAcquire("held"))]);
  expect(seen).toEqual(["mine"]);
});

test("an attempt does not overtake the queued release of its key", async () => {
  await using locks = await createLocks(narrowMemory());
  const held = await Promise.all(keysOf(65).map((key) => locks.acquire(key)));
  for (const lock of held) void lock.release();
  expect(await locks.tryAcquire("key:64")).toBeDefined();
});

test("a queued release is sent in its caller's async context", async () => {
  const caller = new AsyncLocalStorage<string>();
  const seen: unknown[] = [];
  await using locks = await createLocks(narrowMemory(), { on: { released: () => seen.push(caller.getStore()) } });
  const held = await Promise.all(keysOf(70).map((key) => locks.acquire(key)));
  await Promise.all(held.map((lock) => caller.run(lock.key, () => lock.release())));
  expect(seen).toEqual(keysOf(70));
});

test("a burst on a short link keeps only a few hundred requests in flight", async () => {
  const direct = memoryProvider();
  let [inFlight, peak] = [0, 0];
  const tryAcquire = async <Reply>(inner: () => Promise<Reply>) => {
    inFlight += 1;
    peak = Math.max(peak, inFlight);
    await sleep(1);
    inFlight -= 1;
    return inner();
  };
  await using locks = await createLocks(faulty({ tryAcquire }, direct));
  expect(await errorsOf(keysOf(1_000).map((key) => locks.withLock(key, () => {})))).toEqual([]);
  expect(peak).toBeLessThanOrEqual(320);
});

test("bursts of runNow and isFinished outlast backendTimeout", async () => {
  const server = new LimitedServer(50);
  const inspect = (key: string) => server.serve(() => server.direct.inspect!(key));
  await using locks = await createLocks({ ...server.provider, inspect }, { on: { warning() {} } });
  expect(await errorsOf(keysOf(300).map((key) => runNow(locks, key, () => {})))).toEqual([]);
  await locks.acquire("job");
  const status = await locks.inspect("job");
  expect(await errorsOf(keysOf(700).map(() => isFinished(locks, status)))).toEqual([]);
});

test("the first burst on a long link takes little more than one round trip", async () => {
  const server = new LimitedServer(200_000, 150);
  server.maxInFlight = undefined;
  await using locks = await createLocks(server.provider, { waitTimeout: 200 });
  expect(await errorsOf(keysOf(800).map((key) => locks.acquire(key)))).toHaveLength(0);
});
