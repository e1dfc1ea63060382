import { LockBackendError, LockError } from "@dlock/core";
import { hadNoEffect, isError } from "@dlock/core/adapter";
import type { Codes } from "../contract/failure-codes.js";

/** The peer violated the database protocol: it is broken, malicious, or not a database server at all. */
export class ProtocolError extends Error {
  static {
    this.prototype.name = "ProtocolError";
  }
}

/**
 * Returns an error's server code: a SQLSTATE on PostgreSQL, or a number on MySQL and MariaDB. For a `LockError`, it
 * returns the code of the cause.
 */
export function codeOf(error: unknown): string | number | undefined {
  const { cause, code, errno } = (error ?? {}) as {
    readonly cause?: unknown;
    readonly code?: unknown;
    readonly errno?: unknown;
  };
  if (error instanceof LockError) return cause === undefined ? undefined : codeOf(cause);
  if (typeof errno === "number" && errno > 0) return errno;
  return typeof code === "string" ? code : undefined;
}

const maxMessageLength = 1_000;

/**
 * Returns an error's message, truncated if it is long. A server can send a message of any length, and some patterns
 * that are matched against it take quadratic time. The cut falls between words, because secret masking would not
 * recognize half of a secret.
 */
export function truncatedMessage({ message }: Error): string {
  return message.length <= maxMessageLength
    ? message
    : `${message.slice(0, message.lastIndexOf(" ", maxMessageLength) + 1)}…`;
}

export function hasCode(error: unknown, codes: Codes): boolean {
  const code = codeOf(error);
  return code !== undefined && codes.includes(code);
}

/** Like `hasCode`, but also works for SQLite drivers, whose errors have a code name, a code number, or both. */
export function hasAnyCode(error: unknown, codes: readonly unknown[]): boolean {
  const { code, errno, rawCode } = Object(error) as { readonly [field: string]: unknown };
  return [code, errno, rawCode].some((candidate) => codes.includes(candidate));
}

/** Unwraps the driver's error if a library has wrapped it in an error of its own. */
export function driverErrorOf(error: unknown): unknown {
  const isWrapper = isError(error) && !(error instanceof LockError) && codeOf(error) === undefined;
  if (!isWrapper) return error;
  // Sequelize uses `original` instead of `cause`.
  const inner = error.cause ?? (error as { readonly original?: unknown }).original;
  return isError(inner) ? inner : error;
}

/**
 * Rethrows an error without `noEffect`, for a statement that follows one that may have granted a lease. With that flag,
 * the claim would not release the lease.
 */
export function throwAsUnknown(error: unknown): never {
  if (!(error instanceof LockBackendError && error.noEffect)) throw error;
  const unknown = new LockBackendError(error.message, { cause: error.cause, retryable: error.retryable });
  answeredErrors.add(unknown);
  throw unknown;
}

/** The errors of `throwAsUnknown`. Every statement that was sent before such an error has got its reply. */
const answeredErrors: WeakSet<Error> = new WeakSet();

/** True if a statement of the failed operation can still take effect. */
export function mayArriveLate(error: unknown): boolean {
  return !hadNoEffect(error) && !(isError(error) && answeredErrors.has(error));
}

/** The pool adds the errors for which `wasCrowdedOut` is true. */
export const crowdedOutErrors: WeakSet<Error> = new WeakSet();

/** True if a statement failed only because others used all connections, while the server kept answering them. */
export function wasCrowdedOut(error: unknown): boolean {
  return isError(error) && crowdedOutErrors.has(error);
}
