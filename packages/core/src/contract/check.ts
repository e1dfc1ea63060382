import { LockConfigError } from "../errors/config-error.js";
import { maskedName } from "../errors/masked-text.js";
import { durationHint } from "./duration-text.js";
import { acceptedInstead } from "./misplaced-option.js";
import type { Signal } from "./signal.js";

/** The maximum delay that `setTimeout` accepts, about 24 days. */
export const maxTimerMs: number = 2 ** 31 - 1;
export const minTtlMs = 10;

/**
 * Validates a ttl. It must be a whole number of milliseconds, so that every backend can store it, and long enough to be
 * renewed. Throws `LockConfigError`.
 */
export function checkTtl(ttl: unknown, key?: string): number {
  if (Number.isInteger(ttl) && (ttl as number) >= minTtlMs && (ttl as number) <= maxTimerMs) return ttl as number;
  const accepted = `a whole number of milliseconds from ${minTtlMs} to ${maxTimerMs}`;
  throw new LockConfigError("ttl", ttl, accepted + durationHint(ttl), key);
}

/**
 * Returns the value if it is `Infinity` or a number of milliseconds from `minMs` up to about 24 days. Otherwise throws
 * `LockConfigError`.
 */
export function checkDuration(field: string, value: unknown, minMs: number, key?: string): number {
  if (value === Number.POSITIVE_INFINITY) return value;
  if (typeof value === "number" && value >= minMs && value <= maxTimerMs) return value;
  const accepted = `milliseconds from ${minMs} to ${maxTimerMs}, or Infinity`;
  throw new LockConfigError(field, value, accepted + durationHint(value), key);
}

/**
 * Validates the time until a lease expires. Unlike `checkDuration`, it rejects `Infinity`, because every lease must
 * expire.
 */
export function checkExpiry(field: string, value: unknown, key?: string): number {
  if (typeof value === "number" && value >= 0 && value <= maxTimerMs) return value;
  throw new LockConfigError(field, value, `milliseconds from 0 to ${maxTimerMs}${durationHint(value)}`, key);
}

/** Returns the value if it is one of `accepted`. Otherwise throws `LockConfigError`. */
export function checkOneOf<Value>(field: string, value: unknown, accepted: readonly Value[], key?: string): Value {
  for (const candidate of accepted) {
    if (candidate === value) return candidate;
  }
  throw new LockConfigError(field, value, accepted.map((candidate) => JSON.stringify(candidate)).join(" or "), key);
}

/** Returns the value if it is `undefined` or has the shape of an `AbortSignal`. Otherwise throws `LockConfigError`. */
export function checkSignal(signal: Signal | undefined, key?: string): Signal | undefined {
  if (signal === undefined) return signal;
  const { aborted, addEventListener, removeEventListener } = (signal ?? {}) as Partial<Signal>;
  const isSignal =
    [typeof addEventListener, typeof removeEventListener, typeof aborted].join() === "function,function,boolean";
  if (isSignal) return signal;
  throw new LockConfigError("signal", signal, "an AbortSignal", key);
}

/**
 * Throws `LockConfigError` if a count is implausibly large, so that a mistake cannot keep the process busy for minutes.
 */
export function checkCount(field: string, count: number, max: number): void {
  if (count > max) throw new LockConfigError(field, count, `${max} at most`);
}

/**
 * Throws `LockConfigError` unless the value can be an options object. An iterable, a promise or a signal has no option
 * fields, so it would be silently ignored even though the caller meant something by it.
 */
export function checkObject(name: string, value: unknown, accepted = "an object"): asserts value is object {
  if (typeof value !== "object" || value === null || Symbol.iterator in value) {
    throw new LockConfigError(name, value, accepted);
  }
  if ("then" in value) throw new LockConfigError(name, "a promise", "what it resolves with: await it first");
  if ("addEventListener" in value) throw new LockConfigError(name, "a signal", "{ signal }");
}

/**
 * Throws `LockConfigError` if the object's class defines a getter for one of `fields`, or any getter if `fields` is
 * omitted. Such getters are not own properties, so they would be lost when the options are copied.
 */
export function checkPlain(name: string, value: object, fields?: readonly string[]): void {
  // Skip the last prototype. It is `Object.prototype`, possibly from another realm, so it cannot be compared by
  // identity.
  for (let prototype = prototypeOf(value); prototype && prototypeOf(prototype); prototype = prototypeOf(prototype)) {
    const members = Object.entries(Object.getOwnPropertyDescriptors(prototype));
    const [getter] = members.find(([name, member]) => member.get && (fields?.includes(name) ?? true)) ?? [];
    if (getter !== undefined) {
      throw new LockConfigError(name, `an object whose class has the getter ${getter}`, "a plain object");
    }
  }
}

function prototypeOf(value: object): object | null {
  return Object.getPrototypeOf(value) as object | null;
}

/**
 * Throws `LockConfigError` unless `options` is an object with no fields other than `fields`. This prevents a misspelled
 * option from silently falling back to its default.
 */
export function checkFields(name: string, options: unknown, fields: readonly string[]): void {
  checkObject(name, options);
  checkPlain(name, options, fields);
  for (const [field, value] of Object.entries(options)) {
    if (fields.includes(field)) continue;
    // In a URL, a name may be part of a password that contains `&` or `?`, if it has no value or an `@` follows.
    const mayBePassword = value === "" || (name === "url" && Object.entries(options).join().includes("@"));
    const shown = mayBePassword ? "…" : maskedName(field);
    const error = new LockConfigError(name, shown, acceptedInstead(field, fields));
    // The generator of the configuration reference compares this list with the schema.
    throw Object.defineProperty(error, Symbol.for("@dlock/core/knownFields"), { value: fields });
  }
}
