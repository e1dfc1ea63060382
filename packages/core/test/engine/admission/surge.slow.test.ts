import { createLocks, type LockBackendError } from "@dlock/core";
import { withLocks } from "@dlock/core/recipes";
import { expect, test, vi } from "vitest";
import { sleep, useVirtualTime } from "../../support.js";
import { callAtRates, errorsOf, keysOf, LimitedServer } from "./limited-server.js";

useVirtualTime();

const repeat = (rate: number, seconds: number): number[] => Array<number>(seconds).fill(rate);

test.each([
  { capacity: 20, roundTripMs: 2, waitTimeout: 2_000, instances: 1, keys: 1 },
  { capacity: 60, roundTripMs: 2, waitTimeout: 2_000, instances: 1, keys: 1 },
  { capacity: 60, roundTripMs: 2, waitTimeout: 2_000, instances: 1, keys: 2 },
  { capacity: 100, roundTripMs: 2, waitTimeout: 300, instances: 1, keys: 1 },
  { capacity: 100, roundTripMs: 300, waitTimeout: 2_000, instances: 1, keys: 1 },
  { capacity: 100, roundTripMs: 2, waitTimeout: 2_000, instances: 10, keys: 1 },
  { capacity: 40, roundTripMs: 2, waitTimeout: 2_000, instances: 1, keys: 1, declaresLimit: false },
])("a surge of three times the capacity keeps its throughput and ends: %j", async (options) => {
  const { capacity, roundTripMs, waitTimeout, instances, keys, declaresLimit = true } = options;
  const server = new LimitedServer(2 * keys * capacity, roundTripMs);
  if (!declaresLimit) server.maxInFlight = undefined;
  const contended = vi.fn();
  const fleet = await Promise.all(
    keysOf(instances).map(() => createLocks(server.provider, { waitTimeout, on: { contended } })),
  );
  const rates = [...repeat(capacity / 2, 2), ...repeat(3 * capacity, 10), ...repeat(capacity / 2, 6)];
  const { successes, errors } = await callAtRates(rates, (index) =>
    withLocks(fleet[index % instances]!, keysOf(keys, `${index}`), () => {}),
  );
  for (let second = 4; second < 12; second += 2) {
    expect((successes[second]! + successes[second + 1]!) / 2).toBeGreaterThanOrEqual(0.7 * capacity);
  }
  expect(successes.slice(-2)).toEqual(rates.slice(-2));
  expect(server.attempts.length / keys / successes.reduce((sum, count) => sum + count)).toBeLessThan(1.1);
  expect(new Set(errors.map(({ code }) => code))).toEqual(new Set(["LOCK_BACKEND"]));
  expect(contended).not.toHaveBeenCalled();
});

test("a surge of impatient calls keeps its throughput beside a minority of patient ones", async () => {
  const capacity = 100;
  const server = new LimitedServer(2 * capacity);
  server.maxInFlight = 256;
  await using locks = await createLocks(server.provider);
  const { successes } = await callAtRates([capacity / 2, ...repeat(2 * capacity, 8)], (index) =>
    locks.withLock(`${index}`, { waitTimeout: index % 10 < 3 ? 5_000 : 600 }, () => {}),
  );
  expect(Math.min(...successes.slice(4))).toBeGreaterThanOrEqual(0.7 * capacity);
});

test.each([60, 200])("at a capacity of %i, calls succeed again within three seconds of a freeze", async (capacity) => {
  const server = new LimitedServer(2 * capacity);
  await using locks = await createLocks(server.provider, { waitTimeout: 2_000 });
  setTimeout(() => server.freeze(5_000), 1_000);
  const { successes } = await callAtRates(repeat(capacity / 2, 13), (index) => locks.withLock(`${index}`, () => {}));
  expect(Math.min(...successes.slice(9))).toBeGreaterThanOrEqual(capacity / 2);
});

test("a window that a freeze has shrunk fills the longer link to another region", async () => {
  const server = new LimitedServer(10_000, 50);
  server.maxInFlight = undefined;
  await using locks = await createLocks(server.provider, { waitTimeout: 1_000 });
  setTimeout(() => server.freeze(2_000), 1_000);
  setTimeout(() => (server.roundTripMs = 350), 2_000);
  const { successes } = await callAtRates(repeat(100, 9), (index) => locks.withLock(`${index}`, () => {}));
  expect(Math.min(...successes.slice(6))).toBeGreaterThanOrEqual(100);
  expect(await errorsOf(keysOf(1_000).map((key) => locks.withLock(key, () => {})))).toEqual([]);
});

test.each([1, 2])(
  "with %i calls per key, one that runs out of time names the backlog and sends nothing",
  async (calls) => {
    const server = new LimitedServer(200);
    await using locks = await createLocks(server.provider, { waitTimeout: 2_000 });
    const keys = keysOf(800).flatMap((key) => Array<string>(calls).fill(key));
    const errors = (await errorsOf(keys.map((key) => locks.acquire(key, { mode: "shared" })))) as LockBackendError[];
    for (const error of errors) expect(error).toMatchObject({ code: "LOCK_BACKEND", retryable: true });
    const unsent = errors.filter(({ noEffect }) => noEffect);
    expect(unsent.length).toBeGreaterThan(390);
    expect(unsent[0]?.message).toMatch(/within 2000 ms: this process has a backlog of \d+ calls/);
    expect(server.releases.length).toBeLessThan(10);
    expect(server.attempts.length).toBe(keys.length - unsent.length);
  },
);

test("a key that is really taken still gives LOCK_TIMEOUT during an overload", async () => {
  const server = new LimitedServer(200, 2, { waitTurn: () => sleep(10) });
  await using other = await createLocks(server.direct);
  await using locks = await createLocks(server.provider);
  await Promise.all([other.acquire("remote"), locks.acquire("local")]);
  const remote = locks.acquire("remote", { waitTimeout: 1_000 });
  void errorsOf(keysOf(500).map((key) => locks.acquire(key)));
  const errors = await errorsOf([remote, locks.acquire("local", { waitTimeout: 1_000 })]);
  expect(errors).toMatchObject([{ code: "LOCK_TIMEOUT" }, { code: "LOCK_TIMEOUT" }]);
});

test("a link that gets longer under a steady load is filled", async () => {
  const server = new LimitedServer(100_000, 100);
  server.maxInFlight = undefined;
  await using locks = await createLocks(server.provider);
  setTimeout(() => (server.roundTripMs = 180), 500);
  // With 64 attempts in flight, 320 would succeed per second.
  const { successes } = await callAtRates(repeat(500, 3), (index) => locks.withLock(`${index}`, () => {}));
  expect(successes[2]).toBeGreaterThanOrEqual(450);
});

test("in a lasting surge, surplus calls are refused on arrival, after a turn of the event loop", async () => {
  await using locks = await createLocks(new LimitedServer(100).provider, { waitTimeout: 2_000 });
  const durations: number[] = [];
  await callAtRates(repeat(150, 6), async (index) => {
    const since = performance.now();
    await locks.withLock(`${index}`, () => {}).catch(() => durations.push(performance.now() - since));
  });
  expect(Math.min(...durations)).toBe(1);
  expect(durations.filter((ms) => ms === 1).length).toBeGreaterThan(durations.length / 2);
});

test("a stall that is shorter than waitTimeout fails no call", async () => {
  const server = new LimitedServer(2_000);
  await using locks = await createLocks(server.provider, { waitTimeout: 2_000 });
  server.freeze(1_080);
  const { errors } = await callAtRates(repeat(300, 2), (index) => locks.withLock(`${index}`, () => {}));
  expect(errors).toEqual([]);
});

test("a fixed number of workers, whose waits are long but in time, is not refused for long after a stall", async () => {
  const server = new LimitedServer(400);
  await using locks = await createLocks(server.provider, { waitTimeout: 2_000 });
  const since = performance.now();
  const elapsedMs = (): number => performance.now() - since;
  const failedAt: number[] = [];
  const work = async (key: string): Promise<void> => {
    while (elapsedMs() < 16_000) {
      const errors = await errorsOf([locks.withLock(key, () => {})]);
      if (errors.length === 0) continue;
      failedAt.push(elapsedMs());
      await sleep(200);
    }
  };
  setTimeout(() => server.freeze(3_000), 4_000);
  await Promise.all(keysOf(280).map(work));
  expect(failedAt[0]).toBeGreaterThan(4_000);
  // These waits are so near the timeout that a few of the 1,200 later calls are dropped in any case.
  expect(failedAt.filter((ms) => ms > 10_000).length).toBeLessThan(24);
});
