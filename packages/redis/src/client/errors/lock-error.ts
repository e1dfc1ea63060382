import { LockBackendError, LockConfigError, LockError } from "@dlock/core";
import { messageOf } from "@dlock/core/adapter";
import {
  isProxyError,
  isErrorReply,
  isAuthFailure,
  isNotPermitted,
  isTransient,
  failedMidScript,
} from "./error-reply.js";
import { tlsLockError } from "./tls-error.js";

const permissionsAdvice = "grant the permissions listed in the README of @dlock/redis";
const notConnectedMessage = "redis is not connected";
const failoverMessage = "redis started a failover before it replied";
/** What ioredis and node-redis say when a connection ends, which reads as if the application had closed it. */
const closedMessages = ["Connection is closed.", "Socket closed unexpectedly", "Disconnects client"];

/** Converts a driver error to a `LockError`. With `namespace`, the advice about permissions names its keys. */
export function toLockError(error: unknown, key?: string, namespace?: string): LockError {
  if (error instanceof LockError) return error;
  const tlsError = tlsLockError(error, key);
  if (tlsError) return tlsError;
  const subject = key === undefined ? "" : ` for "${key}"`;
  if (isAuthFailure(error)) return authError(error, "password", key);
  // Redis does not roll back a failed script. Its earlier writes remain, unless the error (such as OOM or READONLY)
  // prevented all writes.
  const isPartlyApplied = failedMidScript(error) && !isTransient(error);
  const noEffect = isErrorReply(error) && !isPartlyApplied && !isProxyError(error);
  return new LockBackendError(`redis failed${subject}: ${explain(error, namespace)}`, {
    key,
    cause: redactCommand(error),
    retryable: isTransient(error),
    noEffect,
  });
}

function explain(error: unknown, namespace: string | undefined): string {
  const message = shortMessageOf(error);
  if (isNotPermitted(error)) return `${message}; ${permissionsAdvice}${keyPatternsOf(namespace)}`;
  if (!closedMessages.includes(message)) return message;
  return `the connection ended before the server replied (${message}). Check the server, the network and any proxy between them.`;
}

function keyPatternsOf(namespace: string | undefined): string {
  if (namespace === undefined) return "";
  return `, including ~${namespace.replaceAll(/[*?[\]\\]/g, "\\$&")}* ~{*}?dlock:* &dlock2.*`;
}

/** Returns the error for a failed login. `field` is the option that holds the password. */
export function authError(error: unknown, field: "password" | "sentinelPassword", key?: string): LockConfigError {
  const reply = shortMessageOf(error);
  const accepted = `valid credentials; the server replied: ${reply}`;
  const [server, settings] = field === "password" ? ["Redis", "the user and the password"] : ["Redis Sentinel", field];
  const message = `The login to ${server} failed (${reply.replace(/\.$/, "")}). Check ${settings}.`;
  // `null` stands in for the password, which must not appear in the error.
  return new LockConfigError({ field, value: null, accepted, key, cause: redactCommand(error), message });
}

/** Returns the error for a command that was not sent because there is no connection. */
export function notConnectedError(): LockBackendError {
  return new LockBackendError(notConnectedMessage, { retryable: true, noEffect: true });
}

export function isNotConnected(error: unknown): boolean {
  return error instanceof LockBackendError && error.message === notConnectedMessage;
}

/** Returns the error for a command that was in flight when a failover started. It may or may not have taken effect. */
export function failoverError(): LockBackendError {
  return new LockBackendError(failoverMessage, { retryable: true });
}

export function isInterruptedByFailover(error: unknown): boolean {
  return error instanceof LockBackendError && error.message === failoverMessage;
}

/** Returns the error for a call that runs out of time while it waits for the end of a failover. */
export function failoverPauseError(): LockBackendError {
  const message =
    "the sentinels are running a failover, during which calls wait for up to five seconds. Retry, and check SENTINEL MASTER if it does not end.";
  return new LockBackendError(message, { retryable: true, noEffect: true });
}

/** Returns the error for a call whose deadline passed while it waited for a connection. */
export function connectTimeoutError(): LockBackendError {
  return new LockBackendError("redis did not answer in time", { retryable: true, noEffect: true });
}

/**
 * Returns the error for a server that is unreachable at its announced address, such as a container-internal one. If the
 * failure has another cause, returns `reason` unchanged.
 */
export function announcedAddressError(
  address: string,
  announcedBy: "the cluster announces" | "the sentinels name",
  reason: unknown,
): unknown {
  if (reason instanceof LockError || isErrorReply(reason) || tlsLockError(reason)) return reason;
  const message = `redis cannot be reached: ${address}, which ${announcedBy}, does not answer this process: ${messageOf(reason)}`;
  return new LockBackendError(message, { cause: reason, retryable: true, noEffect: true });
}

/**
 * Returns the error's message. NOAUTH is shortened, because the rest varies with the command and is advice for driver
 * authors.
 */
function shortMessageOf(error: unknown): string {
  const serverMessage = messageOf(error);
  return isErrorReply(error) && serverMessage.startsWith("NOAUTH") ? "NOAUTH Authentication required." : serverMessage;
}

/**
 * Strips command arguments from a driver error and its causes, in place. The driver attaches the failed command to its
 * errors, and a handshake command contains the password.
 */
export function redactCommand(error: unknown): unknown {
  if (typeof error !== "object" || error === null) return error;
  if ("command" in error) {
    const { name } = error.command as { readonly name?: unknown };
    error.command = { name };
  }
  if ("lastNodeError" in error) redactCommand(error.lastNodeError);
  if ("cause" in error) redactCommand(error.cause);
  return error;
}
