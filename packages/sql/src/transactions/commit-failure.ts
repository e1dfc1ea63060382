import { LockBackendError } from "@dlock/core";
import { messageOf } from "@dlock/core/adapter";
import type { CommitProgress } from "./commit-hooks.js";
import { serverErrorOf } from "./executors/prisma.js";
import { serverFailure } from "../client/server-failure.js";
import { driverErrorOf } from "../families/transport/error-code.js";
import { isExpired, rolledBack } from "./commit-check.js";

/**
 * Returns the error for a COMMIT that failed: the driver's own if it says that nothing was committed, as for a constraint; else a
 * `LockBackendError`, since the outcome is not known, or since a hook failed after the COMMIT.
 */
export function commitFailure(reason: unknown, key: string, state?: ReturnType<CommitProgress["state"]>): unknown {
  if (state === "unsent") return reason;
  if (state === "committed") {
    const message = `the transaction under "${key}" was committed, but a hook failed after that: ${messageOf(reason)}`;
    return new LockBackendError(message, { key, cause: reason });
  }
  const error = driverErrorOf(serverErrorOf(reason));
  if (isExpired(reason)) return rolledBack(key, error);
  const { noEffect } = serverFailure(error, "the database") as Partial<LockBackendError>;
  const { code, fatal } = Object(error) as { readonly code?: unknown; readonly fatal?: unknown };
  // The driver mariadb gives a SQLSTATE to a broken connection too, as if the server had refused the COMMIT.
  if ((noEffect && fatal !== true) || String(code).startsWith("SQLITE_")) return error;
  const message = `no answer to the COMMIT under "${key}": whether it took effect is not known`;
  return new LockBackendError(message, { key, cause: error });
}
