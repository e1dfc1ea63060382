import { LockBackendError, LockConfigError, LockError } from "@dlock/core";
import { isError, messageOf } from "@dlock/core/adapter";
import { type Failure, failedWith, ZooKeeperError } from "./protocol/zookeeper-error.js";
import { SetupMismatch } from "./transport/connection-error.js";

const remedies: Partial<Record<Failure, string>> = {
  NO_AUTH: "grant this client the permissions cdrw in the ACL of that node or of its parent",
  QUOTA_EXCEEDED:
    "raise the quota of that node or of its ancestor (setquota) to allow one node for each holder and waiter",
  TOO_MANY_NODES: "release some locks, use shorter keys, or let one lock cover several keys (striped)",
  THROTTLED: "the server is overloaded and is throttling requests (throttledOpWaitTime)",
  NOT_READ_ONLY: "the server is partitioned from the ensemble and is in read-only mode",
  LOCAL_SESSION:
    "the servers use local sessions (localSessionsEnabled), which cannot hold locks. Set localSessionsUpgradingEnabled=true on the servers",
  INVALID_ACL:
    'acl: "creator" needs an authenticated client. Send a client certificate and let the servers request it (ssl.clientAuth), or put user:password@ in the URL. With sasl, the servers also need the SASLAuthenticationProvider',
};

/** Converts a session's error to a `LockError`. An existing `LockError` is returned unchanged. */
export function toLockError(error: unknown, key?: string): LockError {
  if (error instanceof LockError) return error;
  // A password or a certificate could not be read before connecting.
  if (error instanceof ZooKeeperError && error.cause instanceof LockConfigError) return error.cause;
  if (failedWith(error, "TLS_FAILED") && isSetupMismatch(error)) {
    const { field, actual, expected, detail } = error.cause;
    const message = field === "tls" ? error.cause.message : undefined;
    return new LockConfigError(field, actual, `${expected}; ${detail}`, key, error, message);
  }
  const forKey = key === undefined ? "" : ` for "${key}"`;
  const zooKeeperError = error instanceof ZooKeeperError ? error : undefined;
  const remedy = zooKeeperError && (zooKeeperError.remedy ?? remedies[zooKeeperError.reason]);
  const message = (isError(error) ? error.message : String(error)) + (remedy === undefined ? "" : `; ${remedy}`);
  const text = failedWith(error, "AUTH_FAILED")
    ? `The login to ZooKeeper failed with ${message}.`
    : `zookeeper failed${forKey}: ${message}`;
  return new LockBackendError(text, {
    key,
    cause: error,
    retryable: zooKeeperError?.retryable ?? false,
    noEffect: zooKeeperError?.noEffect,
  });
}

/** True if the connection failed because the client's and the server's configurations do not match. */
export function isSetupMismatch(error: unknown): error is ZooKeeperError & { readonly cause: SetupMismatch } {
  return error instanceof ZooKeeperError && error.cause instanceof SetupMismatch;
}

interface ClaimErrorOptions {
  /** True if the claim has certainly changed nothing. */
  readonly noEffect?: boolean;
  readonly cause?: Error | undefined;
}

/** Creates a retryable `LockBackendError`. `problem` completes a sentence that starts with "zookeeper". */
export function claimError(key: string, problem: string, options: ClaimErrorOptions = {}): LockBackendError {
  const causeSuffix = options.cause ? `: ${messageOf(options.cause)}` : "";
  return new LockBackendError(`zookeeper ${problem} for "${key}"${causeSuffix}`, { ...options, key, retryable: true });
}
