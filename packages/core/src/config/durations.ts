import { maxTimerMs } from "../contract/check.js";
import { parseDuration } from "../contract/duration-text.js";
import { LockConfigError } from "../errors/config-error.js";

const withUnit = 'a duration with a unit, such as "500ms", "30s" or "5m"';

interface DurationRange {
  readonly minMs?: number;
  readonly maxMs?: number;
  readonly allowsInfinity?: boolean;
}

/**
 * Converts a duration in a configuration to milliseconds. A string needs a unit, because "30" means seconds on the
 * command line and milliseconds in a URL. Throws `LockConfigError` with the value as it was written.
 */
export function readDuration(field: string, value: unknown, range: DurationRange = {}): number {
  const { minMs = 1, maxMs = maxTimerMs, allowsInfinity = false } = range;
  const text = typeof value === "string" ? value.trim() : undefined;
  if (allowsInfinity && (text === "Infinity" || value === Number.POSITIVE_INFINITY)) return Number.POSITIVE_INFINITY;
  if (text !== undefined && isNumeric(text) && Number.isFinite(Number(text))) {
    throw new LockConfigError(field, value, `${withUnit}: the unit is missing`);
  }
  const ms = text === undefined ? value : parseDuration(text);
  if (typeof ms === "number" && Number.isInteger(ms) && ms >= minMs && ms <= maxMs) return ms;
  const forms = text === undefined ? `${withUnit}, or a whole number of milliseconds` : withUnit;
  const limits = `from ${minMs} ms to ${maxMs === maxTimerMs ? "24 days" : `${maxMs} ms`}`;
  throw new LockConfigError(field, value, `${forms}, ${limits}${allowsInfinity ? ', or "Infinity"' : ""}`);
}

/**
 * Returns the duration option `name` of an entry, or else of its URL's query, with text such as `30s` converted to
 * milliseconds. In the query, a number without a unit means milliseconds. Throws `LockConfigError` for text that is no
 * duration from 1 to `maxMs`. The caller validates every other value.
 */
export function durationOption(
  name: string,
  query: Readonly<Record<string, unknown>>,
  entry: Readonly<Record<string, unknown>>,
  maxMs: number = maxTimerMs,
): unknown {
  const isFromQuery = entry[name] === undefined;
  const value = isFromQuery ? query[name] : entry[name];
  if (typeof value !== "string") return value;
  return isFromQuery && isNumeric(value) ? Number(value) : readDuration(name, value, { maxMs });
}

/** Returns the milliseconds of a backend's option if it is a duration with a unit. A namespace may look like one. */
export function durationIn(name: string, text: string): number | undefined {
  return /time(?:out)?$/i.test(name) ? parseDuration(text) : undefined;
}

function isNumeric(text: string): boolean {
  return text.trim() !== "" && !Number.isNaN(Number(text));
}
