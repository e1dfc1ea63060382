import { LockConfigError } from "../errors/errors.js";
import { maskedName } from "../errors/masked-text.js";
import { acceptedInstead } from "./misplaced-option.js";
import type { Signal } from "./signal.js";

/** ms */
export const longestTimer: number = 2 ** 31 - 1;
/** ms of the shortest lease. */
export const shortestTtl = 10;

/** Checks a ttl: whole ms, which every backend can keep, and long enough to be renewed. Throws `LockConfigError`. */
export function checkTtl(ttl: unknown, key?: string): number {
  if (Number.isInteger(ttl) && (ttl as number) >= shortestTtl && (ttl as number) <= longestTimer) return ttl as number;
  throw new LockConfigError("ttl", ttl, `a whole number of milliseconds from ${shortestTtl} to ${longestTimer}`, key);
}

/** Checks a time: ms from `least` up to 24 days, or `Infinity`. Throws `LockConfigError`. */
export function checkDuration(field: string, value: unknown, least: number, key?: string): number {
  if (value === Number.POSITIVE_INFINITY) return value;
  if (typeof value === "number" && value >= least && value <= longestTimer) return value;
  throw new LockConfigError(field, value, `milliseconds from ${least} to ${longestTimer}, or Infinity`, key);
}

/** Checks the ms after which a lease ends by itself: no lease is for ever. Throws `LockConfigError`. */
export function checkEnd(field: string, value: unknown, key?: string): number {
  if (typeof value === "number" && value >= 0 && value <= longestTimer) return value;
  throw new LockConfigError(field, value, `milliseconds from 0 to ${longestTimer}`, key);
}

/** Returns the value if it is one of those that are accepted. Throws `LockConfigError` otherwise. */
export function checkOneOf<Value>(field: string, value: unknown, accepted: readonly Value[], key?: string): Value {
  for (const one of accepted) if (one === value) return one;
  throw new LockConfigError(field, value, accepted.map((one) => JSON.stringify(one)).join(" or "), key);
}

/** Returns the signal if it is one, or `undefined`. Throws `LockConfigError` otherwise. */
export function checkSignal(signal: Signal | undefined, key?: string): Signal | undefined {
  if (signal === undefined) return signal;
  const { aborted, addEventListener, removeEventListener } = (signal ?? {}) as Partial<Signal>;
  const isSignal =
    [typeof addEventListener, typeof removeEventListener, typeof aborted].join() === "function,function,boolean";
  if (isSignal) return signal;
  throw new LockConfigError("signal", signal, "an AbortSignal", key);
}

/** Throws `LockConfigError` for more of something than anybody needs: a mistake must not keep the process busy for minutes. */
export function checkCount(field: string, count: number, most: number): void {
  if (count > most) throw new LockConfigError(field, count, `${most} at most`);
}

/**
 * Throws `LockConfigError` for a value without fields of its own: it would have no effect, although the caller meant
 * something by it.
 */
export function checkObject(what: string, value: unknown, accepted = "an object"): asserts value is object {
  if (typeof value !== "object" || value === null || Symbol.iterator in value) {
    throw new LockConfigError(what, value, accepted);
  }
  if ("then" in value) throw new LockConfigError(what, "a promise", "what it resolves with: await it first");
  if ("addEventListener" in value) throw new LockConfigError(what, "a signal", "{ signal }");
}

/**
 * Throws `LockConfigError` for an object whose class has getters for any of these fields, by default for whatever: they are no fields of its
 * own, and would be left out where options are copied.
 */
export function checkPlain(what: string, value: object, fields?: readonly string[]): void {
  // The last prototype is that of all objects, which may be of another realm.
  for (let prototype = parentOf(value); prototype && parentOf(prototype); prototype = parentOf(prototype)) {
    const members = Object.entries(Object.getOwnPropertyDescriptors(prototype));
    const [getter] = members.find(([name, member]) => member.get && (fields?.includes(name) ?? true)) ?? [];
    if (getter !== undefined) {
      throw new LockConfigError(what, `an object whose class has the getter ${getter}`, "a plain object");
    }
  }
}

function parentOf(value: object): object | null {
  return Object.getPrototypeOf(value) as object | null;
}

/**
 * Throws `LockConfigError` unless the options are an object with these fields only: a misspelt option must not silently
 * have its default.
 */
export function checkFields(what: string, options: unknown, fields: readonly string[]): void {
  checkObject(what, options);
  checkPlain(what, options, fields);
  for (const [field, value] of Object.entries(options)) {
    if (fields.includes(field)) continue;
    // A name without a value may be the rest of a password with & in it, in a URL.
    const shown = value === "" ? "…" : maskedName(field);
    throw new LockConfigError(what, shown, acceptedInstead(field, fields));
  }
}
