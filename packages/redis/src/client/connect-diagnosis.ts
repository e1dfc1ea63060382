import type { ConnectionOptions } from "node:tls";
import { LockBackendError, LockConfigError, LockError } from "@dlock/core";
import { type Address, monotonicNow } from "@dlock/core/adapter";
import { isErrorReply } from "./errors/error-reply.js";
import { toLockError } from "./errors/lock-error.js";
import { isOutOfDate, neverInDateError, tlsLockError } from "./errors/tls-error.js";
import { wrongServerError } from "./errors/wrong-server.js";
import type { SocketWatch } from "./sockets/guarded-socket.js";
import { hangUpReason } from "./sockets/probe.js";

/** Probes open extra connections, so an inconclusive probe is not repeated for this long. */
const probePause = 10_000;

/** Shared by all connections to the same servers. */
export interface ConnectionHistory {
  /** True after the first successful connect, which proves that the configuration and the certificate were valid. */
  connected: boolean;
}

/**
 * Collects the errors of one connection attempt and picks the error that best explains its failure. The driver itself
 * only reports "connection closed".
 */
export class ConnectDiagnosis implements SocketWatch {
  #strongest: unknown;
  /** Set when a server closes the connection without a reply. It investigates the cause. */
  #probe: (() => Promise<unknown>) | undefined;
  #nextProbeAt = 0;

  /** Starts a new connection attempt. */
  forget(): void {
    this.#strongest = undefined;
    this.#probe = undefined;
  }

  failed(error: unknown): void {
    if (weightOf(error) >= weightOf(this.#strongest)) this.#strongest = error;
  }

  hungUp(peer: Address, tls: ConnectionOptions | undefined): void {
    this.#probe = () => hangUpReason(peer, tls);
  }

  /** Resolves with the error to show for a connection attempt that failed with `error`. */
  async explain(error: unknown, { connected }: Readonly<ConnectionHistory>): Promise<LockError> {
    // Transport errors reach us through `failed`. Any other `LockError` is about the server itself and needs no
    // diagnosis.
    if (error instanceof LockError && error !== this.#strongest) return error;
    if (connected) return transientFailure(isErrorReply(error) ? error : (this.#strongest ?? error));
    if (isErrorReply(error)) return unconnected(error);
    if (weightOf(this.#strongest) > 0) return unconnected(this.#strongest);
    // Only probe before the first successful connect. A reconnect must be fast, and probing would delay it.
    return unconnected((await this.#probeOnce()) ?? this.#strongest ?? error);
  }

  async #probeOnce(): Promise<unknown> {
    if (monotonicNow() < this.#nextProbeAt) return undefined;
    const why = await this.#probe?.();
    if (why === undefined && this.#probe) this.#nextProbeAt = monotonicNow() + probePause;
    return why;
  }
}

/**
 * Ranks an error by how informative it is: 2 for a configuration error, 1 for an error reply or a TLS error, and 0 if
 * the server was merely unreachable. The wrong kind of server rejects many commands, but only a few of those replies
 * reveal the mistake.
 */
function weightOf(error: unknown): number {
  if (mistakeIn(error) !== undefined) return 2;
  return isErrorReply(error) || tlsLockError(error) !== undefined ? 1 : 0;
}

/** Returns a `LockConfigError` if no connection is possible until the configuration is changed. */
function mistakeIn(error: unknown): LockConfigError | undefined {
  const found = error instanceof LockError ? error : (wrongServerError(error) ?? toLockError(error));
  return found instanceof LockConfigError ? found : undefined;
}

/**
 * Returns the error for a failed reconnect. The configuration has worked before, so even an apparent configuration
 * error is treated as temporary and retryable.
 */
function transientFailure(cause: unknown): LockError {
  const mistake = mistakeIn(cause);
  if (mistake === undefined) return unconnected(cause, { connected: true });
  const message = `redis cannot be reached: ${mistake.message}`;
  return new LockBackendError(message, { cause: mistake, retryable: true, noEffect: true });
}

function unconnected(cause: unknown, { connected = false } = {}): LockError {
  if (isOutOfDate(cause) && !connected) return neverInDateError(cause);
  const error = wrongServerError(cause) ?? toLockError(cause);
  if (!(error instanceof LockBackendError) || error === cause) return error;
  const { message, retryable } = error;
  return new LockBackendError(message.replace("redis failed", "redis cannot be reached"), {
    cause,
    retryable,
    noEffect: true,
  });
}
