import { LockBackendError, LockConfigError, LockError } from "@dlock/core";
import { isError } from "@dlock/core/adapter";
import type { FailureCodes } from "../families/contract/failure-codes.js";
import { rowRights } from "../families/tables/row-rights.js";
import { codeOf, textOf } from "../families/transport/error-code.js";
import { ProtocolError } from "../families/transport/protocol-error.js";
import { families } from "./families.js";

const forbiddenByOption = 1290;

interface Known {
  readonly code?: unknown;
  readonly sqlState?: unknown;
  readonly severity?: unknown;
}

/** Returns the error of dlock for one that a driver rejected with. `what` names the server; `connecting`: no statement was sent. */
export function serverFailure(error: unknown, what: string, connecting = false): LockError {
  if (error instanceof LockError) return error;
  const said = isError(error) ? textOf(error) || String((error as Known).code) : String(error);
  if (wasRefusedAs("misconfigured", error)) {
    return new LockConfigError("database", what, `one that lets us in: ${said}`, undefined, error);
  }
  if (wasRefusedAs("forbidden", error)) {
    return new LockConfigError("database", what, missingRight(said), undefined, error);
  }
  return new LockBackendError(`${what} ${isReadOnly(error) ? "takes no writes" : "failed"}: ${said}`, {
    cause: error,
    retryable: !isNonsense(error) && (!wasRefused(error) || wasRefusedAs("passing", error)),
    noEffect: connecting || (wasRefused(error) && !wasEnded(error)),
  });
}

/** As `serverFailure`, for a statement on dlock's own tables. The server does not say what a lock timeout waited for, so this names the usual cause. */
export function statementFailure(error: unknown, server: string): LockError {
  const failure = serverFailure(error, server);
  if (!wasRefusedAs("lockTimeout", error)) return failure;
  const cause =
    "Another session has locked dlock's table or a row of it: a backup (give mysqldump --single-transaction), a restore, a migration or LOCK TABLES";
  return new LockBackendError(`${failure.message}. ${cause}`, { cause: error, retryable: true, noEffect: true });
}

/** Returns true if the driver could not make sense of an answer: no server that works sends that. */
function isNonsense(error: unknown): boolean {
  if (error instanceof ProtocolError || error instanceof TypeError || error instanceof RangeError) return true;
  return isError(error) && error.message.startsWith("SASL: ");
}

/** Returns true if the server has no room for another connection. */
export function isFull(error: unknown): boolean {
  return isCode("full", error);
}

/** Returns true if the connection is of no use after this error. */
export function endsConnection(error: unknown): boolean {
  return !(error instanceof LockError) && (!wasRefused(error) || wasEnded(error));
}

/** Returns true if the server takes no writes. */
export function isReadOnly(error: unknown): boolean {
  // MySQL and MariaDB say the same for any option that does not let a statement through, and name it.
  const isOther = isError(error) && codeOf(error) === forbiddenByOption && !/read.only/i.test(textOf(error));
  return wasRefusedAs("readOnly", error) && !isOther;
}

/** Returns true if the server answered with an error, so that an autocommit statement did nothing. */
function wasRefused(error: unknown): boolean {
  const { severity, sqlState } = (error ?? {}) as Known;
  return typeof severity === "string" || typeof sqlState === "string";
}

/** Returns true if the server ended the session with this error. A commit that waited for a standby may have taken effect all the same. */
function wasEnded(error: unknown): boolean {
  const { severity } = error as Known;
  return severity === "FATAL" || severity === "PANIC" || isCode("endsSession", error);
}

function wasRefusedAs(kind: keyof FailureCodes, error: unknown): boolean {
  return wasRefused(error) && isCode(kind, error);
}

/** No two families have a code in common: which one it was need not be known. */
function isCode(kind: keyof FailureCodes, error: unknown): boolean {
  const code = codeOf(error);
  const isKnown = (known: string | number) =>
    typeof known === "number" ? known === code : typeof code === "string" && code.startsWith(known);
  return Object.values(families).some(({ codes }) => codes[kind].some(isKnown));
}

/**
 * Returns what would let a statement through that a server refused for want of a right, by what it said. Servers that speak another
 * language than English name the table in it.
 */
export function missingRight(said: string): string {
  const [grant] = Object.values(families).flatMap((family) => family.missingGrant(said) ?? []);
  return `a role that has the rights it needs (${grant ?? `GRANT ${rowRights} ON each table of these locks TO …`}): ${said}`;
}
