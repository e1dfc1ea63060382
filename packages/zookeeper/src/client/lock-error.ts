import { LockBackendError, LockConfigError, LockError } from "@dlock/core";
import { isError } from "@dlock/core/adapter";
import { type Failure, failedWith, ZooKeeperError } from "./protocol/zookeeper-error.js";
import { SetupMismatch } from "./transport/connection-error.js";

const remedies: Partial<Record<Failure, string>> = {
  NO_AUTH: "the ACL of that node, or of its parent, has to give us cdrw",
  QUOTA_EXCEEDED:
    "the quota of that node, or of one above it, has to leave room for one node for each holder and waiter (setquota)",
  TOO_MANY_NODES: "release some locks, use shorter keys, or let one lock cover several keys (striped)",
  THROTTLED: "the server has more requests than it can serve (throttledOpWaitTime)",
  NOT_READ_ONLY: "that server is cut off from the others and serves reads only",
  LOCAL_SESSION:
    "the servers keep sessions to themselves (localSessionsEnabled), and locks need more: localSessionsUpgradingEnabled=true lets them have it",
  INVALID_ACL:
    'acl: "creator" needs a user that the server knows: it did not ask for the certificate (ssl.clientAuth), or there is none; user:password@ in the URL names one, and with sasl the servers need the SASLAuthenticationProvider',
};

/** Turns an error of a session into an error of dlock. An error of dlock stays as it is. */
export function toLockError(error: unknown, key?: string): LockError {
  if (error instanceof LockError) return error;
  // A password or a certificate that could not be read before the connect.
  if (error instanceof ZooKeeperError && error.cause instanceof LockConfigError) return error.cause;
  if (failedWith(error, "TLS_FAILED") && isSetupMismatch(error)) {
    const { field, actual, expected, detail } = error.cause;
    return new LockConfigError(field, actual, `${expected}; ${detail}`, key, error);
  }
  const about = key === undefined ? "" : ` about "${key}"`;
  const known = error instanceof ZooKeeperError ? error : undefined;
  const remedy = known && remedies[known.reason];
  const message = (isError(error) ? error.message : String(error)) + (remedy === undefined ? "" : `; ${remedy}`);
  return new LockBackendError(`zookeeper failed${about}: ${message}`, {
    key,
    cause: error,
    retryable: known?.retryable ?? false,
    noEffect: known?.noEffect,
  });
}

/** True if no server could be reached because of how the two sides are configured. */
export function isSetupMismatch(error: unknown): error is ZooKeeperError & { readonly cause: SetupMismatch } {
  return error instanceof ZooKeeperError && error.cause instanceof SetupMismatch;
}
