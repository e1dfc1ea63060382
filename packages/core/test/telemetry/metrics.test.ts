import { createLocks } from "@dlock/core";
import { acquirePermits, once } from "@dlock/core/recipes";
import { telemetry, type TelemetryOptions } from "@dlock/core/telemetry";
import { MeterProvider, MetricReader } from "@opentelemetry/sdk-metrics";
import { expect, onTestFinished, test } from "vitest";
import { faulty, sleep, useVirtualTime } from "../support.js";

useVirtualTime();

class Reader extends MetricReader {
  protected async onForceFlush() {}
  protected async onShutdown() {}
}

async function measured(options: TelemetryOptions = {}) {
  const reader = new Reader();
  const meter = new MeterProvider({ readers: [reader] }).getMeter("dlock");
  const locks = await createLocks("memory:", { on: telemetry({ meter, ...options }) });
  onTestFinished(() => locks.close());
  /** The values of a metric, by the values of their attributes. */
  async function read(name: string) {
    const { metrics } = (await reader.collect()).resourceMetrics.scopeMetrics[0]!;
    const points = metrics.find(({ descriptor }) => descriptor.name === name)?.dataPoints ?? [];
    return Object.fromEntries(points.map(({ attributes, value }) => [Object.values(attributes).join(" "), value]));
  }
  return { locks, read };
}

test("waits, holds, refusals and losses are counted by the pattern of their key, in seconds", async () => {
  const { locks, read } = await measured();
  await Promise.all([1, 2].map(() => locks.withLock("stock:1", () => sleep(30))));
  await locks.acquire("stock:2");
  await locks.acquire("stock:2", { waitTimeout: 0 }).catch(() => {});
  await locks.acquire("stock:2", { signal: AbortSignal.abort() }).catch(() => {});
  await locks.close();
  const seconds = expect.toSatisfy((sum: number) => sum > 0.02 && sum < 20);
  expect(await read("dlock.wait.duration")).toMatchObject({ "stock:*": { count: 3, sum: seconds } });
  expect(await read("dlock.hold.duration")).toMatchObject({ "stock:*": { count: 3, sum: seconds } });
  expect(await read("dlock.contended")).toEqual({ "stock:*": 2 });
  expect(await read("dlock.abandoned")).toEqual({ "stock:* LOCK_TIMEOUT": 1, "stock:* ABORTED": 1 });
  expect(await read("dlock.lost")).toEqual({ "stock:*": 1 });
  expect(await read("dlock.backend.failures")).toEqual({ acquire: 0, renew: 0, release: 0 });
});

test("the number of key patterns is bounded, and a full key is used as a pattern only on request", async () => {
  const { locks, read } = await measured({ patterns: ["*:invoice", "report"], keysInSpans: true });
  const customers = Array.from({ length: 300 }, (_, index) => `customer${index}:cart`);
  for (const key of ["ada@example.com", ...customers, "ada:invoice", "report"]) await locks.withLock(key, () => {});
  const patterns = Object.keys(await read("dlock.wait.duration"));
  expect(patterns).toHaveLength(102);
  expect(patterns.filter((pattern) => !/^customer\d+:\*$/.test(pattern))).toEqual(["*", "*:invoice", "report"]);
});

test("a job has its outcomes, and the time of its last success", async () => {
  const { locks, read } = await measured({ patterns: ["good", "bad"] });
  const before = Date.now() / 1_000;
  for (const _ of [1, 2, 3]) await once(locks, "good", { every: 60_000 }, () => {});
  await once(locks, "bad", { every: 60_000 }, () => Promise.reject(new Error("boom"))).catch(() => {});
  expect(await read("dlock.job.ticks")).toMatchObject({ "good ran": 1, "good skipped": 2, "bad failed": 1 });
  const isNow = (time: number) => time >= before && time <= Date.now() / 1_000;
  expect(await read("dlock.job.last_success")).toEqual({ good: expect.toSatisfy(isNow) });
});

const meter = new MeterProvider().getMeter("dlock");
test.each([
  ["meter", {}],
  ["meter", { meter: new MeterProvider() }],
  ["tracer", { meter, tracer: null }],
  ["patterns", { meter, patterns: "stock:*" }],
  ["keysInSpans", { meter, keysInSpans: "no" }],
  ["options", { meter, keys: true }],
])("a wrong %s is refused", (field, options) => {
  expect(() => telemetry(options as never)).toThrow(expect.objectContaining({ code: "LOCK_CONFIG", field }));
});

test("the gate of a semaphore is reported under the pattern of that semaphore", async () => {
  const { locks, read } = await measured({ patterns: ["gpu"] });
  for (const key of ["ada@example.com", "gpu"]) await acquirePermits(locks, key, { permits: 2, limit: 2 });
  expect(Object.keys(await read("dlock.wait.duration"))).toEqual(["*", "gpu"]);
});

test("the backlog counts the requests that wait to be sent", async () => {
  const { read } = await measured();
  const slow = faulty({ tryAcquire: (inner) => sleep(1_000).then(inner) });
  await using locks = await createLocks({ ...slow, maxInFlightFor: () => 64 });
  // Other tests in this process may have left calls behind.
  const before = (await read("dlock.backlog"))[""] as number;
  const calls = Array.from({ length: 100 }, (_, index) => locks.withLock(`stock:${index}`, () => {}));
  expect(await read("dlock.backlog")).toEqual({ "": before + 36 });
  await Promise.all(calls);
  expect(await read("dlock.backlog")).toEqual({ "": before });
});
