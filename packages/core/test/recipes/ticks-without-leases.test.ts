import { createLocks, LockBackendError, type LockProvider, type Locks } from "@dlock/core";
import { migrate, prefix, route } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { once, runNow } from "@dlock/core/recipes";
import { telemetry } from "@dlock/core/telemetry";
import { SpanStatusCode } from "@opentelemetry/api";
import { TracerProvider, InMemorySpanExporter, SimpleSpanProcessor } from "@opentelemetry/sdk-trace";
import { expect, onTestFinished, test } from "vitest";
import { faulty, sessionProvider, useVirtualTime } from "../support.js";

useVirtualTime();

const every = 3_600_000;
const mixedRoute = () => route({ routes: { "jobs:*": sessionProvider() }, default: memoryProvider() });

async function open(provider: LockProvider) {
  const exporter = new InMemorySpanExporter();
  const tracer = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }).getTracer("dlock");
  const locks = await createLocks(provider, { on: telemetry({ tracer }) });
  onTestFinished(() => locks.close());
  const [abandoned, warnings]: [unknown[], string[]] = [[], []];
  locks.on("abandoned", ({ reason }) => abandoned.push(reason));
  locks.on("warning", ({ code }) => warnings.push(code));
  const failedSpans = () => exporter.getFinishedSpans().filter(({ status }) => status.code === SpanStatusCode.ERROR);
  return { locks, abandoned, warnings, failedSpans };
}

test.each([
  ["a backend without leases", sessionProvider],
  [
    "a migration to one",
    () => migrate({ from: memoryProvider(), to: sessionProvider(), names: { from: "a", to: "b" } }),
  ],
  ["a route to one", mixedRoute],
  [
    "a prefix before a route to one",
    () => prefix(route({ routes: { "app:jobs:*": sessionProvider() }, default: memoryProvider() }), "app:"),
  ],
])("on %s, a tick that runs or is skipped is not a failed call", async (_, makeProvider) => {
  const { locks, abandoned, warnings, failedSpans } = await open(makeProvider());
  const jobs = locks.prefixed("jobs:");
  expect(await runNow(jobs, "report", {}, () => "now")).toBe("now");
  expect(await once(jobs, "report", { every }, () => "ran")).toEqual({ result: "ran" });
  expect(await once(jobs, "report", { every }, () => "again")).toBeUndefined();
  expect([abandoned, failedSpans(), warnings]).toEqual([[], [], ["ONCE_IN_PROCESS"]]);
});

test("after close, a job rejects without a warning", async () => {
  const { locks, warnings } = await open(sessionProvider());
  await locks.close();
  await expect(once(locks, "report", { every }, () => {})).rejects.toMatchObject({ code: "LOCK_CLOSED" });
  await expect(runNow(locks, "report", {}, () => {})).rejects.toMatchObject({ code: "LOCK_CLOSED" });
  expect(warnings).toEqual([]);
});

test("a try that fails in an outage is still reported", async () => {
  const error = new LockBackendError("down", { retryable: false });
  const provider = sessionProvider();
  const { locks, abandoned } = await open({ ...faulty({ claim: failing }), guarantees: provider.guarantees });
  await expect(once(locks, "report", { every }, () => {})).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  expect(abandoned).toMatchObject([{ code: "LOCK_BACKEND" }]);

  function failing(request: Parameters<LockProvider["claim"]>[0]) {
    return Object.assign(provider.claim(request), { tryAcquire: () => Promise.reject(error) });
  }
});

test("a job keeps its lease behind a provider that hides its route", async () => {
  const { locks, warnings } = await open({ ...mixedRoute() });
  expect(await once(locks, "report", { every }, () => "ran")).toEqual({ result: "ran" });
  expect(warnings).toEqual([]);
});

test.each([
  ["jobs:", "report", ["ONCE_IN_PROCESS"]],
  ["app:", "jobs:report", []],
])("a wrapper that prepends %s to %s gets the lock of the key that it reaches", async (start, key, expected) => {
  const { locks, warnings } = await open(mixedRoute());
  const tryWithLock = (name: string, ...rest: unknown[]) =>
    Reflect.apply(locks.tryWithLock.bind(locks), undefined, [start + name, ...rest]);
  const wrapper = { on: locks.on.bind(locks), tryWithLock } as unknown as Locks;
  expect(await once(wrapper, key, { every }, () => "ran")).toEqual({ result: "ran" });
  expect(await once(wrapper, key, { every }, () => "again")).toBeUndefined();
  expect(warnings).toEqual(expected);
});
