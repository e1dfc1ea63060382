import { isRetryable } from "../../errors/classify.js";
import { LockConfigError } from "../../errors/config-error.js";
import { backoff, delay, settledWithin } from "../../time/delay.js";
import { monotonicNow } from "../../time/clock.js";

/** A client in this process that connects through a `ConnectBackoff`. */
export interface Connectable {
  /** True if the client no longer needs a connection. */
  readonly closed: boolean;
  /** The monotonic time of the client's last connection attempt in milliseconds, or 0 if it has not tried yet. */
  readonly triedAt: number;
  /** Makes one connection attempt immediately. Must reject with a dlock error. */
  connect(): Promise<void>;
}

/** A connection attempt that one client makes on behalf of all waiting clients. */
interface SharedAttempt {
  readonly client: Connectable | undefined;
  readonly connecting: Promise<void>;
}

/** How long the other clients wait for a shared attempt before they try to connect themselves. */
const attemptTimeoutMs = 1_000;

const byAddress = new Map<string, ConnectBackoff>();

/**
 * Limits how often this process tries to connect to one address, with exponential backoff and single-flight attempts.
 * While the server is unreachable, one client tries on behalf of all the others, which share its result. A recovering
 * server therefore sees one attempt at a time, however many calls are waiting.
 */
export class ConnectBackoff {
  readonly #waiting = new Set<Connectable>();
  #failures = 0;
  #failedAt = 0;
  #attempt: Promise<SharedAttempt> | undefined;

  /** Returns the instance that all clients of `address` share. Without an address, returns a new, unshared instance. */
  static to(address: string | undefined): ConnectBackoff {
    const shared = byAddress.get(address ?? "") ?? new ConnectBackoff();
    if (address) byAddress.set(address, shared);
    return shared;
  }

  /**
   * Resolves when the client is connected. Rejects with the error of the next attempt, whichever client makes it. A
   * client's first attempt is never delayed or shared, because it may fail for a reason specific to that client.
   */
  async connect(client: Connectable): Promise<void> {
    if (this.#failures > 0 && client.triedAt > 0) {
      this.#waiting.add(client);
      this.#attempt ??= this.#startSharedAttempt();
      const attempt = await this.#attempt;
      this.#waiting.delete(client);
      if (attempt.client === client) return attempt.connecting;
      await outcomeOf(attempt);
    }
    if (!client.closed) await this.#tryConnect(client);
  }

  /**
   * Waits for the backoff delay, then starts an attempt with one of the waiting clients. Resolves once it has started.
   */
  async #startSharedAttempt(): Promise<SharedAttempt> {
    await delay(this.#failedAt + backoff(this.#failures) - monotonicNow(), { background: true });
    // Rotate through the clients: one may keep failing for its own reason, such as its certificate, while others could
    // connect.
    const [client] = [...this.#waiting].filter(({ closed }) => !closed).toSorted((a, b) => a.triedAt - b.triedAt);
    const attempt = { client, connecting: client ? this.#tryConnect(client) : Promise.resolve() };
    void outcomeOf(attempt)
      .catch(() => {})
      .then(() => {
        this.#attempt = undefined;
      });
    return attempt;
  }

  async #tryConnect(client: Connectable): Promise<void> {
    const failures = this.#failures;
    const startedAt = monotonicNow();
    try {
      await client.connect();
      this.#failures = 0;
    } catch (error) {
      // Concurrent attempts count as one failure, because they all start from the same count. A non-retryable error
      // resets the count, because it proves that the server is reachable. So does a slow failure: it needs no further
      // delay, and a server that is merely slow would serve no client if all of them had to wait for one attempt.
      const isQuick = monotonicNow() - startedAt < attemptTimeoutMs;
      this.#failures = isRetryable(error) && isQuick ? failures + 1 : 0;
      this.#failedAt = monotonicNow();
      throw error;
    }
  }
}

/**
 * Rejects if the attempt shows that no client can connect. Resolves if it succeeds, takes too long, or fails for a
 * reason specific to its client; the other clients should then try for themselves.
 */
async function outcomeOf({ client, connecting }: SharedAttempt): Promise<void> {
  try {
    if (await settledWithin(attemptTimeoutMs, [connecting], { background: true })) await connecting;
  } catch (error) {
    const isClientSpecific = client?.closed || !isRetryable(error) || (error as Error).cause instanceof LockConfigError;
    if (!isClientSpecific) throw error;
  }
}
