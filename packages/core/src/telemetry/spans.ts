import { AsyncResource } from "node:async_hooks";
import type { CallInfo, HoldInfo, LockListeners } from "../api/events.js";
import { type Attributes, errorType, type SpanLike, type TracerLike } from "./open-telemetry.js";

/** OpenTelemetry's `SpanStatusCode.ERROR`. */
const errorStatus = 2;

interface TracedHold {
  readonly span: SpanLike;
  /**
   * The async context of the call that acquired the lock. The release span is started in it, so that it gets the same
   * parent.
   */
  readonly context: AsyncResource;
}

/** Returns listeners that create a span for each wait, hold and release, as children of the caller's active span. */
export function spanListeners(tracer: TracerLike, attributesOf: (call: CallInfo) => Attributes): LockListeners {
  const holds = new Map<string, TracedHold>();
  const idOf = ({ key, fencingToken }: HoldInfo) => `${fencingToken} ${key}`;
  const start = (name: string, call: CallInfo, elapsedMs: number) =>
    tracer.startSpan(name, { startTime: Date.now() - elapsedMs, attributes: attributesOf(call) });

  function take(hold: HoldInfo): TracedHold | undefined {
    const traced = holds.get(idOf(hold));
    holds.delete(idOf(hold));
    return traced;
  }

  function release(hold: HoldInfo & { readonly took: number; readonly error?: unknown }): void {
    const traced = take(hold);
    if (traced === undefined) return;
    traced.span.end(Date.now() - hold.took);
    const span = traced.context.runInAsyncScope(() => start("dlock release", hold, hold.took));
    if (hold.error === undefined) span.end(Date.now());
    else fail(span, hold.error);
  }

  return {
    acquired(hold) {
      start("dlock wait", hold, hold.waited).end(Date.now());
      // A reentrant call shares the existing hold and its span.
      if (holds.has(idOf(hold))) return;
      const span = start("dlock hold", hold, 0);
      if (!span.isRecording()) return;
      span.setAttribute("dlock.fencing_token", String(hold.fencingToken));
      holds.set(idOf(hold), { span, context: new AsyncResource("LOCK_SPAN") });
    },
    abandoned: (call) => fail(start("dlock wait", call, call.waited), call.reason),
    released: release,
    releaseFailed: release,
    lost(hold) {
      const traced = take(hold);
      if (traced !== undefined) fail(traced.span, hold.reason);
    },
  };
}

/** Ends the span with an error status. The error's message is omitted, because it would reveal the key. */
function fail(span: SpanLike, reason: unknown): void {
  span.setAttribute("error.type", errorType(reason));
  span.setStatus({ code: errorStatus });
  span.end(Date.now());
}
