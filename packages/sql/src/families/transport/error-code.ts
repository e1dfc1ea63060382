import { LockError } from "@dlock/core";
import { isError } from "@dlock/core/adapter";
import type { Codes } from "../contract/failure-codes.js";

/**
 * Returns the server's code for an error: a SQLSTATE on PostgreSQL, a number on MySQL and MariaDB. Looks into the cause of an error of
 * dlock.
 */
export function codeOf(error: unknown): string | number | undefined {
  const { cause, code, errno } = (error ?? {}) as {
    readonly cause?: unknown;
    readonly code?: unknown;
    readonly errno?: unknown;
  };
  if (error instanceof LockError) return cause === undefined ? undefined : codeOf(cause);
  return typeof errno === "number" && errno > 0 ? errno : typeof code === "string" ? code : undefined;
}

/** Characters of what a server says that anybody reads. */
const longestText = 1_000;

/**
 * Returns the text of an error, or its beginning: a server may send any text, and some patterns need the square of the time. It ends between two words:
 * half a secret would not be recognized.
 */
export function textOf({ message }: Error): string {
  return message.length <= longestText ? message : `${message.slice(0, message.lastIndexOf(" ", longestText) + 1)}…`;
}

/** Returns true if the server's code for an error is one of `codes`. */
export function hasCode(error: unknown, codes: Codes): boolean {
  const code = codeOf(error);
  return code !== undefined && codes.includes(code);
}

/** As `hasCode`, for the error of any driver: those of SQLite have a name, a number or both. */
export function hasAnyCode(error: unknown, codes: readonly unknown[]): boolean {
  const { code, errno, rawCode } = Object(error) as { readonly [field: string]: unknown };
  return [code, errno, rawCode].some((one) => codes.includes(one));
}

/** Returns the error of the driver, if a library has put one of its own around it. */
export function driverErrorOf(error: unknown): unknown {
  const isWrapper = isError(error) && !(error instanceof LockError) && codeOf(error) === undefined;
  // Sequelize has it as `original`.
  const inner = isWrapper && (error.cause ?? (error as { readonly original?: unknown }).original);
  return isError(inner) ? inner : error;
}
