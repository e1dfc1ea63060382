import { createLocks } from "@dlock/core";
import { expect, test } from "vitest";
import { sleep, useVirtualTime } from "../../support.js";
import { callAtRates, errorsOf, keysOf, LimitedServer } from "./limited-server.js";

useVirtualTime();

/** The round trip in each period of about half a second. */
const links = {
  near: [1, 1, 1, 1, 1, 1],
  distant: [250, 250, 250, 250, 250, 250],
  "very distant": [600, 600, 600, 600, 600, 600],
  "suddenly longer": [50, 350, 350, 350, 350, 350],
  "suddenly much longer": [1, 600, 600, 600, 600, 600],
  "suddenly shorter": [600, 600, 600, 1, 1, 1],
  "gradually longer": [1, 120, 240, 360, 480, 600],
  erratic: [300, 1, 600, 20, 600, 100],
};

/** `spareMs` is what `waitTimeout` leaves beyond the longest round trip, and a ttl is given in such round trips. */
const loads = [
  { rate: 10, burst: 1_000, spareMs: 100, ttlInTrips: 100, slowKeys: 0 },
  { rate: 300, burst: 0, spareMs: 100, ttlInTrips: 100, slowKeys: 3 },
  { rate: 100, burst: 300, spareMs: 650, ttlInTrips: 3, slowKeys: 3 },
];

const slowKeyMs = 1_500;
const cases = Object.entries(links).flatMap(([link, trips]) => loads.map((load) => ({ link, trips, ...load })));

// Each call has time for its round trip on a server that is nearly idle, so none would fail without admission control.
test.each(cases)(
  "no call fails on a link that is $link, at $rate per second and a burst of $burst",
  async (options) => {
    const { trips, rate, burst, spareMs, ttlInTrips, slowKeys } = options;
    // A request crosses the link twice, so one that is under way during a change sees half of it.
    const server: LimitedServer = new LimitedServer(200_000, trips[0]! / 2, {
      async tryAcquire(inner, _, { key }) {
        if (key.startsWith("slow")) await sleep(slowKeyMs);
        return server.serve(() => server.serve(inner));
      },
      release: (inner) => server.serve(() => server.serve(inner)),
    });
    server.maxInFlight = undefined;
    const longestMs = Math.max(...trips);
    await using locks = await createLocks(server.provider, {
      waitTimeout: longestMs + spareMs,
      ttl: Math.max(longestMs, 100) * ttlInTrips,
      on: { warning() {} },
    });
    for (const [index, ms] of trips.entries()) setTimeout(() => (server.roundTripMs = ms / 2), 520 * index);
    const callAll = async (afterMs: number, keys: readonly string[], callOptions = {}) => {
      await sleep(afterMs);
      return errorsOf(keys.map((key) => locks.withLock(key, callOptions, () => {})));
    };

    const [steady, ...others] = await Promise.all([
      callAtRates([rate, rate, rate], (index) => locks.withLock(`${index}`, () => {})),
      callAll(200, keysOf(slowKeys, "slow"), { waitTimeout: longestMs + slowKeyMs + spareMs, ttl: 30_000 }),
      callAll(2_200, keysOf(burst)),
    ]);
    const errors = [...steady.errors, ...others.flat()];
    expect(errors.length, errors[0]?.message).toBe(0);
  },
);

test.each([
  { roundTripMs: 300, rate: 1_300 },
  { roundTripMs: 800, rate: 200 },
])("$rate calls per second over $roundTripMs ms may exceed the declared limit", async ({ roundTripMs, rate }) => {
  const server = new LimitedServer(200_000, roundTripMs);
  server.maxInFlight = 256;
  await using locks = await createLocks(server.provider, { waitTimeout: 2_000, on: { warning() {} } });
  const { errors } = await callAtRates(Array(8).fill(rate), (index) => locks.withLock(`${index}`, () => {}));
  expect(errors.length, errors[0]?.message).toBe(0);
  expect(server.peakInFlight).toBeGreaterThan(256);
});

test.each([
  { rate: 400, fromMs: 100, toMs: 300, ttl: 30_000, maxInFlight: 64 },
  { rate: 30, fromMs: 60, toMs: 800, ttl: 1_200, maxInFlight: 256 },
])("a link that becomes longer builds no lasting backlog: %j", async ({ rate, fromMs, toMs, ttl, maxInFlight }) => {
  const server: LimitedServer = new LimitedServer(200_000, fromMs, {
    // Without jitter, the requests would travel in waves, and the window would be empty between two of them.
    tryAcquire: (inner) => server.serve(inner).then((token) => sleep(Math.random() * 40).then(() => token)),
  });
  server.maxInFlight = maxInFlight;
  await using locks = await createLocks(server.provider, { ttl, on: { warning() {} } });
  setTimeout(() => (server.roundTripMs = toMs), 2_000);
  const since = performance.now();
  const seconds = Math.min(50, 4_800 / rate);
  await callAtRates(Array(seconds).fill(rate), (index) => locks.tryWithLock(`${index}`, () => {}));
  expect(performance.now() - since).toBeLessThan(seconds * 1_000 + 5 * toMs);
});

test("the declared limit applies again when a long link has become short and the server slow", async () => {
  const server = new LimitedServer(200_000, 300);
  await using locks = await createLocks(server.provider, { on: { warning() {} } });
  const callAll = (prefix: string) => errorsOf(keysOf(1_000, prefix).map((key) => locks.withLock(key, () => {})));
  await callAll("far");
  expect(server.peakInFlight).toBeGreaterThan(256);
  Object.assign(server, { roundTripMs: 2, requestsPerSecond: 500 });
  await callAll("near");
  server.peakInFlight = 0;
  expect(await callAll("again")).toEqual([]);
  // Releases have a limit of their own.
  expect(server.peakInFlight).toBeLessThan(2 * 64);
});

test("calls that have less time than the round trip do not make others fail", async () => {
  const server = new LimitedServer(200_000, 250);
  server.maxInFlight = undefined;
  await using locks = await createLocks(server.provider, { waitTimeout: 1_000, on: { warning() {} } });
  const impatient = [500, 1_200, 1_900].map(async (afterMs) => {
    await sleep(afterMs);
    return locks.withLock(`impatient ${afterMs}`, { waitTimeout: 100 }, () => {});
  });
  const [steady, timeouts] = await Promise.all([
    callAtRates([100, 100, 100], (index) => locks.withLock(`${index}`, () => {})),
    errorsOf(impatient),
  ]);
  expect(timeouts).toHaveLength(3);
  expect(steady.errors.length, steady.errors[0]?.message).toBe(0);
});

const mixes = Object.entries(links).flatMap(([link, trips]) => [10, 50].map((rate) => ({ link, trips, rate })));

test.each(mixes)(
  "$rate impatient calls per second do not make 100 others fail on a link that is $link",
  async ({ trips, rate }) => {
    const server = new LimitedServer(200_000, trips[0]);
    server.maxInFlight = undefined;
    await using locks = await createLocks(server.provider, { waitTimeout: 1_500, on: { warning() {} } });
    for (const [index, ms] of trips.entries()) setTimeout(() => (server.roundTripMs = ms), 520 * index);
    // Some of these have less time than the round trip, and some have barely enough.
    const callImpatiently = (index: number) =>
      locks.withLock(`impatient ${index}`, { waitTimeout: 100 + ((index * 70) % 600) }, () => {});

    const [, steady] = await Promise.all([
      callAtRates([rate, rate, rate, rate], callImpatiently),
      callAtRates([100, 100, 100, 100], (index) => locks.withLock(`${index}`, () => {})),
    ]);
    expect(steady.errors.length, steady.errors[0]?.message).toBe(0);
  },
);

test("one slow attempt does not make others fail on a link that has become longer", async () => {
  const server: LimitedServer = new LimitedServer(200_000, 50, {
    async tryAcquire(inner, _, { key }) {
      if (key === "slow") await sleep(300);
      return server.serve(inner);
    },
  });
  server.maxInFlight = undefined;
  await using locks = await createLocks(server.provider, { waitTimeout: 1_200, on: { warning() {} } });
  setTimeout(() => (server.roundTripMs = 500), 520);

  const [steady] = await Promise.all([
    callAtRates([300, 300, 300, 300, 300], (index) => locks.withLock(`${index}`, () => {})),
    sleep(1_500).then(() => locks.withLock("slow", () => {})),
  ]);
  expect(steady.errors.length, steady.errors[0]?.message).toBe(0);
});
