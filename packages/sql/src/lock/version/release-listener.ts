import { LockConfigError } from "@dlock/core";
import { backoff, monotonicNow, delay, withAnySignal } from "@dlock/core/adapter";
import type { Connection } from "../../client/connection.js";
import type { Connector } from "../../client/connector.js";
import { storedKeyLength } from "../../families/tables/stored-key.js";

/** Receives the events of a `ReleaseListener`. */
export interface ReleaseHandler {
  /** Reports that the lease of this stored key was released. Any database user can send this, so it may be false. */
  onRelease(key: string): void;
  /** Reports whether every release from now on will be delivered. */
  onListeningChange(isListening: boolean): void;
}

/** The timeout for connecting and for each statement. */
const listenTimeoutMs = 10_000;
/**
 * How often the connection is checked. Without a check, a dead connection looks the same as one with no notifications.
 */
const healthCheckIntervalMs = 5_000;
/** The health checks would keep a database from suspending, so they end this long after the last poll of a waiter. */
const maxIdleMs = 20_000;

/**
 * Receives release notifications from PostgreSQL with `LISTEN`. It connects when the first claim waits, reconnects
 * after a failure, and disconnects when no claim has waited for a while.
 */
export class ReleaseListener {
  readonly #connector: Connector;
  readonly #channel: string;
  #isStarted = false;
  #neededUntil = 0;
  #isPaused = false;
  /** Aborts when `isPaused` changes. */
  #changed = new AbortController();
  #configError: LockConfigError | undefined;

  constructor(connector: Connector, channel: string) {
    this.#connector = connector;
    this.#channel = channel;
  }

  /**
   * Listens in the background for `maxIdleMs`, so every poll has to call this. It throws `LockConfigError`
   * once it is known that notifications cannot be received.
   */
  start(handler: ReleaseHandler): void {
    if (this.#configError) throw this.#configError;
    this.#neededUntil = monotonicNow() + maxIdleMs;
    if (this.#isStarted) return;
    this.#isStarted = true;
    void this.#keepListening(handler);
  }

  /** Unsubscribes while it is true. The connection stays open, so resuming takes one round trip. */
  set isPaused(isPaused: boolean) {
    if (isPaused !== this.#isPaused) this.#changed.abort();
    this.#isPaused = isPaused;
  }

  /** Checks that a connection can be opened that is able to receive notifications. */
  async check(): Promise<void> {
    const opened = await this.#open();
    await opened.connection.close();
  }

  get #isNeeded(): boolean {
    return !this.#connector.isClosed && !this.#configError && monotonicNow() < this.#neededUntil;
  }

  async #keepListening(handler: ReleaseHandler): Promise<void> {
    for (let failures = 0; this.#isNeeded; failures++) {
      let isListening = false;
      let connection: Connection | undefined;
      try {
        ({ connection } = await this.#open());
        connection.onNotification((_, key) => {
          if (key.length <= storedKeyLength) handler.onRelease(key);
        });
        // Repeat the command as the health check until it fails. Repeating LISTEN loses no notifications.
        while (this.#isNeeded) {
          this.#changed = new AbortController();
          const shouldListen = !this.#isPaused;
          const command = shouldListen ? "LISTEN" : "UNLISTEN";
          await connection.run(`${command} "${this.#channel}"`, [], monotonicNow() + listenTimeoutMs);
          if (isListening !== shouldListen) handler.onListeningChange(shouldListen);
          isListening = shouldListen;
          failures = 0;
          await withAnySignal([connection.lost, this.#changed.signal], (signal) =>
            delay(healthCheckIntervalMs, { background: true, signal }),
          );
        }
        void connection.close();
      } catch {
        // Waiters fall back to polling. Destroy the connection, because a server that rejects LISTEN (a replica) would
        // leave it open.
        void connection?.destroy();
      }
      if (isListening) handler.onListeningChange(false);
      await delay(backoff(failures), { background: true });
    }
    this.#isStarted = false;
  }

  async #open() {
    const opened = await this.#connector.open(monotonicNow() + listenTimeoutMs, { needsOwnSession: true });
    if (opened.isDirect) return opened;
    await opened.connection.close();
    const accepted = "a direct connection to PostgreSQL, because LISTEN receives nothing through a transaction pooler";
    this.#configError = new LockConfigError("notify", true, accepted);
    throw this.#configError;
  }
}
