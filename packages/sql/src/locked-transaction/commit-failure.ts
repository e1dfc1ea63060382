import { LockBackendError, LockError } from "@dlock/core";
import { messageOf } from "@dlock/core/adapter";
import type { CommitProgress } from "./libraries/commit-hooks.js";
import { serverErrorOf } from "../executors/prisma.js";
import { families } from "../client/families.js";
import { endsConnection, toServerError } from "../client/server-failure.js";
import { driverErrorOf, hasCode } from "../families/transport/error-code.js";
import { isPrismaTimeout, rolledBackError } from "./commit-check.js";
import { withOutcome } from "./transaction-outcome.js";

/**
 * Chooses the error for a failed COMMIT. If the driver's error proves that nothing was committed, as with a constraint
 * violation, it is returned as is. If the outcome is unknown, or a hook failed after the COMMIT, the result is a
 * `LockBackendError`. `onNoReply` is called if the COMMIT may still take effect.
 */
export function commitFailure(
  reason: unknown,
  key: string,
  state: ReturnType<CommitProgress["state"]> | undefined,
  onNoReply: () => void,
): unknown {
  if (state === "unsent") return reason;
  if (state === "committed") {
    const message = `the transaction under "${key}" was committed, but a hook failed after that: ${messageOf(reason)}`;
    return withOutcome("committed", new LockBackendError(message, { key, cause: reason }));
  }
  const error = driverErrorOf(serverErrorOf(reason));
  if (isPrismaTimeout(reason)) return rolledBackError(key, error);
  const { noEffect } = toServerError(error, "the database") as Partial<LockBackendError>;
  const { code, fatal } = Object(error) as { readonly code?: unknown; readonly fatal?: unknown };
  // A missing privilege, as in a deferred trigger, becomes a `LockConfigError`, which has no `noEffect`.
  const isForbidden = Object.values(families).some(({ codes }) => hasCode(error, codes.forbidden));
  const isRefused = noEffect || (isForbidden && !(error instanceof LockError) && !endsConnection(error));
  // The mariadb driver also sets a SQLSTATE when the connection breaks, so that error looks like a rejected COMMIT.
  // Only `fatal` distinguishes the two cases.
  if ((isRefused && fatal !== true) || String(code).startsWith("SQLITE_")) return error;
  onNoReply();
  const message = `the COMMIT under "${key}" got no reply: whether it took effect is not known`;
  return new LockBackendError(message, { key, cause: error });
}
