import { isLockError } from "../errors/classify.js";

/** The attributes of a measurement or a span. */
export type Attributes = Record<string, string>;

interface InstrumentOptions {
  readonly description: string;
  readonly unit?: string;
  readonly advice?: { readonly explicitBucketBoundaries: number[] };
}

/** The subset of `Meter` from `@opentelemetry/api` 1.9 or later that dlock uses. */
export interface MeterLike {
  /** Creates an instrument that counts events. */
  createCounter(name: string, options: InstrumentOptions): { add(value: number, attributes: Attributes): void };
  /** Creates an instrument that records a distribution, such as that of waiting times. */
  createHistogram(name: string, options: InstrumentOptions): { record(value: number, attributes: Attributes): void };
  /** Creates an instrument that keeps the last value. `@opentelemetry/api` added it in 1.9. */
  createGauge(name: string, options: InstrumentOptions): { record(value: number, attributes: Attributes): void };
  /** Creates an instrument that is read on each collection. Without it, the backlog and the held locks are not reported. */
  createObservableGauge?(
    name: string,
    options: InstrumentOptions,
  ): { addCallback(callback: (result: { observe(value: number, attributes?: Attributes): void }) => void): void };
}

/** The subset of `Tracer` from `@opentelemetry/api` that dlock uses. */
export interface TracerLike {
  /** Starts a span at `startTime`, which may be in the past. */
  startSpan(name: string, options: { readonly startTime: number; readonly attributes: Attributes }): SpanLike;
}

/** The subset of `Span` from `@opentelemetry/api` that dlock uses. */
export interface SpanLike {
  /** Returns false if the span is not sampled or has ended. */
  isRecording(): boolean;
  /** Adds an attribute that was not known when the span started. */
  setAttribute(name: string, value: string): unknown;
  /** Sets OpenTelemetry's `SpanStatusCode`, in which 2 means an error. */
  setStatus(status: { readonly code: number }): unknown;
  /** Ends the span at `endTime`, on the same clock as its `startTime`. */
  end(endTime: number): void;
}

/**
 * Returns the `error.type` attribute for a failed call or hold. A reason that is not a dlock error comes from the
 * caller's abort signal.
 */
export function errorType(reason: unknown): string {
  return isLockError(reason) ? reason.code : "ABORTED";
}
