import { LockBackendError } from "@dlock/core";
import { messageOf } from "@dlock/core/adapter";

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
