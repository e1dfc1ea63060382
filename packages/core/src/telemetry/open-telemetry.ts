import { isLockError } from "../errors/errors.js";

/** The attributes of a measurement or a span. */
export type Attributes = Record<string, string>;

interface InstrumentOptions {
  readonly description: string;
  readonly unit?: string;
  readonly advice?: { readonly explicitBucketBoundaries: number[] };
}

/** The subset of `Meter` from `@opentelemetry/api` 1.9 or later that dlock uses. */
export interface MeterLike {
  createCounter(name: string, options: InstrumentOptions): { add(value: number, attributes: Attributes): void };
  createHistogram(name: string, options: InstrumentOptions): { record(value: number, attributes: Attributes): void };
  createGauge(name: string, options: InstrumentOptions): { record(value: number, attributes: Attributes): void };
}

/** The subset of `Tracer` from `@opentelemetry/api` that dlock uses. */
export interface TracerLike {
  startSpan(name: string, options: { readonly startTime: number; readonly attributes: Attributes }): SpanLike;
}

/** The subset of `Span` from `@opentelemetry/api` that dlock uses. */
export interface SpanLike {
  isRecording(): boolean;
  setAttribute(name: string, value: string): unknown;
  setStatus(status: { readonly code: number }): unknown;
  end(endTime: number): void;
}

/**
 * Returns the `error.type` attribute for a failed call or hold. A reason that is not a dlock error comes from the
 * caller's abort signal.
 */
export function errorType(reason: unknown): string {
  return isLockError(reason) ? reason.code : "ABORTED";
}
