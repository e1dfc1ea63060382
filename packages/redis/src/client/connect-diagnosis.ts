import type { ConnectionOptions } from "node:tls";
import { LockBackendError, LockConfigError, LockError } from "@dlock/core";
import { type Address, monotonicNow } from "@dlock/core/adapter";
import { isErrorReply } from "./errors/error-reply.js";
import { toLockError } from "./errors/lock-error.js";
import { isCertificateDateError, certificateDateConfigError, tlsLockError } from "./errors/tls-error.js";
import { wrongServerError } from "./errors/wrong-server.js";
import type { SocketObserver } from "./sockets/guarded-socket.js";
import { diagnoseHangUp } from "./sockets/probe.js";

/** Probes open extra connections, so an inconclusive probe is not repeated for this long. */
const probeCooldownMs = 10_000;

/** Shared by all connections to the same servers. */
export interface ConnectionHistory {
  /** True after the first successful connect, which proves that the configuration and the certificate were valid. */
  hasConnected: boolean;
}

/**
 * Collects the errors of one connection attempt and picks the error that best explains its failure. The driver itself
 * only reports "connection closed".
 */
export class ConnectDiagnosis implements SocketObserver {
  #bestError: unknown;
  /** Set when a server closes the connection without a reply. Calling it probes that server for the cause. */
  #probe: (() => Promise<unknown>) | undefined;
  #nextProbeAt = 0;

  /** Starts a new connection attempt. */
  reset(): void {
    this.#bestError = undefined;
    this.#probe = undefined;
  }

  failed(error: unknown): void {
    if (rankError(error) >= rankError(this.#bestError)) this.#bestError = error;
  }

  hungUp(peer: Address, tls: ConnectionOptions | undefined): void {
    this.#probe = () => diagnoseHangUp(peer, tls);
  }

  /** Resolves with the error to show for a connection attempt that failed with `error`. */
  async explain(error: unknown, { hasConnected }: Readonly<ConnectionHistory>): Promise<LockError> {
    // `failed` records transport errors in `#bestError`. Any other `LockError` is about the server itself and needs no
    // diagnosis.
    if (error instanceof LockError && error !== this.#bestError) return error;
    if (hasConnected) return reconnectError(isErrorReply(error) ? error : (this.#bestError ?? error));
    if (isErrorReply(error)) return connectError(error);
    if (rankError(this.#bestError) > 0) return connectError(this.#bestError);
    // Only probe before the first successful connect. A reconnect must be fast, and probing would delay it.
    return connectError((await this.#probeOnce()) ?? this.#bestError ?? error);
  }

  async #probeOnce(): Promise<unknown> {
    if (monotonicNow() < this.#nextProbeAt) return undefined;
    const cause = await this.#probe?.();
    if (cause === undefined && this.#probe) this.#nextProbeAt = monotonicNow() + probeCooldownMs;
    return cause;
  }
}

/**
 * Ranks an error by how informative it is: 2 for a configuration error, 1 for an error reply or a TLS error, and 0 if
 * the server was merely unreachable. Configuration errors rank highest because the wrong kind of server rejects many
 * commands, and only a few of its replies reveal the mistake.
 */
function rankError(error: unknown): number {
  if (findConfigError(error) !== undefined) return 2;
  return isErrorReply(error) || tlsLockError(error) !== undefined ? 1 : 0;
}

/** Returns a `LockConfigError` if no connection is possible until the configuration is changed. */
function findConfigError(error: unknown): LockConfigError | undefined {
  const lockError = error instanceof LockError ? error : (wrongServerError(error) ?? toLockError(error));
  return lockError instanceof LockConfigError ? lockError : undefined;
}

/**
 * Returns the error for a failed reconnect. The configuration has worked before, so even an apparent configuration
 * error is treated as temporary and retryable.
 */
function reconnectError(cause: unknown): LockError {
  const configError = findConfigError(cause);
  if (configError === undefined) return connectError(cause, { hasConnected: true });
  const message = `redis cannot be reached: ${configError.message}`;
  return new LockBackendError(message, { cause: configError, retryable: true, noEffect: true });
}

function connectError(cause: unknown, { hasConnected = false } = {}): LockError {
  if (isCertificateDateError(cause) && !hasConnected) return certificateDateConfigError(cause);
  const error = wrongServerError(cause) ?? toLockError(cause);
  if (!(error instanceof LockBackendError) || error === cause) return error;
  const { message, retryable } = error;
  return new LockBackendError(message.replace("redis failed", "redis cannot be reached"), {
    cause,
    retryable,
    noEffect: true,
  });
}
