import { messageOf } from "@dlock/core/adapter";

/** ZooKeeper's error codes. Any other code is reported as `OTHER`, with the number in the message. */
const failures = {
  [-1]: "SYSTEM_ERROR",
  [-2]: "RUNTIME_INCONSISTENCY",
  [-3]: "DATA_INCONSISTENCY",
  [-4]: "CONNECTION_LOSS",
  [-5]: "MARSHALLING_ERROR",
  [-6]: "UNIMPLEMENTED",
  [-7]: "OPERATION_TIMEOUT",
  [-8]: "BAD_ARGUMENTS",
  [-12]: "UNKNOWN_SESSION",
  [-13]: "NEW_CONFIG_NO_QUORUM",
  [-14]: "RECONFIG_IN_PROGRESS",
  [-101]: "NO_NODE",
  [-102]: "NO_AUTH",
  [-103]: "BAD_VERSION",
  [-108]: "NO_CHILDREN_FOR_EPHEMERALS",
  [-110]: "NODE_EXISTS",
  [-111]: "NOT_EMPTY",
  [-112]: "SESSION_LOST",
  [-113]: "INVALID_CALLBACK",
  [-114]: "INVALID_ACL",
  [-115]: "AUTH_FAILED",
  [-118]: "SESSION_MOVED",
  [-119]: "NOT_READ_ONLY",
  [-120]: "LOCAL_SESSION",
  [-121]: "NO_WATCHER",
  [-122]: "REQUEST_TIMEOUT",
  [-123]: "RECONFIG_DISABLED",
  [-124]: "AUTH_FAILED",
  [-125]: "QUOTA_EXCEEDED",
  [-127]: "THROTTLED",
} as const;

/** The reason why a call failed. */
export type Failure = (typeof failures)[keyof typeof failures] | "TLS_FAILED" | "TOO_MANY_NODES" | "CLOSED" | "OTHER";

const nonRetryableFailures: readonly Failure[] = [
  "NO_AUTH",
  "AUTH_FAILED",
  "TLS_FAILED",
  "INVALID_ACL",
  "BAD_ARGUMENTS",
  "UNIMPLEMENTED",
  "LOCAL_SESSION",
  "RECONFIG_DISABLED",
  "TOO_MANY_NODES",
  "CLOSED",
];
/** A server may return these errors even though it has applied the change. */
const uncertainFailures: readonly Failure[] = [
  "SYSTEM_ERROR",
  "RUNTIME_INCONSISTENCY",
  "DATA_INCONSISTENCY",
  "CONNECTION_LOSS",
  "MARSHALLING_ERROR",
  "OPERATION_TIMEOUT",
  "REQUEST_TIMEOUT",
];

/** The error with which a session's requests reject. */
export class ZooKeeperError extends Error {
  static {
    this.prototype.name = "ZooKeeperError";
  }
  readonly reason: Failure;
  /** True if the request certainly changed nothing, because it was never sent or the server rejected it. */
  readonly noEffect: boolean;
  /** Replaces the general advice for `reason`. */
  readonly remedy: string | undefined;

  constructor(
    reason: Failure,
    message: string,
    options: { readonly noEffect?: boolean | undefined; readonly cause?: unknown; readonly remedy?: string } = {},
  ) {
    super(`${reason}: ${message}`, options.cause === undefined ? undefined : { cause: options.cause });
    this.reason = reason;
    this.noEffect = options.noEffect ?? false;
    this.remedy = options.remedy;
  }

  get retryable(): boolean {
    return !nonRetryableFailures.includes(this.reason);
  }
}

/** True if the error is a `ZooKeeperError` with one of the reasons. */
export function failedWith(error: unknown, ...reasons: readonly Failure[]): boolean {
  return error instanceof ZooKeeperError && reasons.includes(error.reason);
}

/** Returns a `catch` handler that turns errors with the given reasons into `undefined` and rethrows all others. */
export function ignoring(...reasons: readonly Failure[]): (error: unknown) => undefined {
  return (error) => {
    if (!failedWith(error, ...reasons)) throw error;
  };
}

/** Creates the error for an error reply. `description` names the operation and its path. */
export function replyError(code: number, description: string): ZooKeeperError {
  const reason = Object.hasOwn(failures, code) ? failures[code as keyof typeof failures] : "OTHER";
  const noEffect = !uncertainFailures.includes(reason);
  return new ZooKeeperError(reason, reason === "OTHER" ? `${description} (${code})` : description, { noEffect });
}

/** Creates the error for a session that is unreachable or has ended. The cause's message is appended. */
export function unavailable(reason: Failure, message: string, cause?: Error): ZooKeeperError {
  return new ZooKeeperError(reason, cause ? `${message}: ${messageOf(cause)}` : message, { noEffect: true, cause });
}
