import { createLocks, LockBackendError, type LockProvider } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { telemetry, type TelemetryOptions } from "@dlock/core/telemetry";
import { context, SpanStatusCode } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import { TracerProvider, InMemorySpanExporter, SimpleSpanProcessor } from "@opentelemetry/sdk-trace";
import { expect, onTestFinished, test } from "vitest";
import { faulty, sleep, useVirtualTime } from "../support.js";

useVirtualTime();

async function traced(options: TelemetryOptions = {}, provider: LockProvider = memoryProvider()) {
  context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
  const exporter = new InMemorySpanExporter();
  const tracer = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }).getTracer("dlock");
  const locks = await createLocks(provider, { on: telemetry({ tracer, ...options }) });
  onTestFinished(() => locks.close().finally(() => context.disable()));
  return { locks, tracer, spans: () => exporter.getFinishedSpans() };
}
const ms = ([seconds, nanoseconds]: [number, number]) => seconds * 1_000 + nanoseconds / 1e6;

test("wait, hold and release spans are timed, and are children of the span that was active at acquire", async () => {
  const slow = faulty({
    tryAcquire: (send) => sleep(30).then(send),
    release: (send) => sleep(30).then(send),
  });
  const { locks, tracer, spans } = await traced({}, slow);
  const { request, lock } = await tracer.startActiveSpan("request", async (request) => ({
    request,
    lock: await locks.acquire("stock:42"),
  }));
  await sleep(30);
  await lock.release();
  expect(spans().map(({ name }) => name)).toEqual(["dlock wait", "dlock hold", "dlock release"]);
  for (const span of spans()) {
    expect(span.parentSpanContext?.spanId).toBe(request.spanContext().spanId);
    expect(ms(span.duration)).toBeGreaterThan(25);
    expect(span.status.code).toBe(SpanStatusCode.UNSET);
  }
  expect(spans()[1]!.attributes).toEqual({
    "dlock.pattern": "stock:*",
    "dlock.mode": "exclusive",
    "dlock.fencing_token": String(lock.fencingToken),
  });
});

test("a wait that times out, a release that fails and a lost hold are errors, and do not name the key", async () => {
  const refusal = new LockBackendError("refused for secret", { retryable: false });
  const { locks, spans } = await traced({}, faulty({ release: () => Promise.reject(refusal) }));
  const lock = await locks.acquire("user:secret", { backendTimeout: 500 });
  await locks.acquire("user:secret", { waitTimeout: 0 }).catch(() => {});
  await lock.release();
  await locks.acquire("user:secret2", { backendTimeout: 500 });
  await locks.close();
  const failed = spans().filter(({ status }) => status.code === SpanStatusCode.ERROR);
  expect(failed.map(({ name, attributes }) => `${name}: ${String(attributes["error.type"])}`)).toEqual([
    "dlock wait: LOCK_TIMEOUT",
    "dlock release: LOCK_BACKEND",
    "dlock hold: LOCK_LOST",
  ]);
  expect(JSON.stringify(spans().map(({ attributes, status }) => [attributes, status]))).not.toContain("secret");
});

test("each hold has one span: readers their own, and a reentrant call none", async () => {
  const { locks, spans } = await traced({ keysInSpans: true });
  await locks.withLock("nested", () => locks.withLock("nested", { reentrant: true }, () => {}));
  await Promise.all([1, 2].map(() => locks.withLock("read", { mode: "shared" }, () => sleep(5))));
  const holds = spans().filter(({ name }) => name === "dlock hold");
  expect(holds.map(({ attributes }) => attributes["dlock.key"])).toEqual(["nested", "read", "read"]);
});
