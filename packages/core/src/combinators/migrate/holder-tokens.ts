import type { FencingToken } from "../../contract/fencing-token.js";
import type { LockProvider } from "../../contract/provider.js";
import { monotonicNow } from "../../time/clock.js";
import { noReplyError, withDeadline } from "../../time/with-deadline.js";

type Tokens = ReadonlySet<FencingToken>;

/** A read that takes longer must not hold up the next one. */
const maxReadMs = 1_000;

/**
 * Reads the tokens of a key's holders on one backend. Concurrent callers share a read, because a burst of readers would
 * otherwise list each other a quadratic number of times.
 */
export class HolderTokens {
  readonly #provider: LockProvider;
  readonly #running = new Map<string, Promise<Tokens>>();
  readonly #queued = new Map<string, Promise<Tokens>>();

  constructor(provider: LockProvider) {
    this.#provider = provider;
  }

  /** Resolves with the result of a read that starts after this call, or with no tokens if that read fails. */
  read(key: string): Promise<Tokens> {
    const running = this.#running.get(key);
    if (running === undefined) return this.#start(key);
    const queued = this.#queued.get(key) ?? running.then(() => this.#start(key));
    this.#queued.set(key, queued);
    return queued;
  }

  #start(key: string): Promise<Tokens> {
    const running = this.#send(key).finally(() => {
      if (!this.#queued.has(key)) this.#running.delete(key);
    });
    this.#queued.delete(key);
    this.#running.set(key, running);
    return running;
  }

  async #send(key: string): Promise<Tokens> {
    const sentAt = monotonicNow();
    const inspect = async () => this.#provider.inspect?.(key, { holdersOnly: true });
    try {
      const timeoutError = () => noReplyError(key, sentAt);
      const status = await withDeadline(inspect, sentAt + maxReadMs, timeoutError, { background: false });
      return new Set(status?.holders.map(({ fencingToken }) => fencingToken));
    } catch {
      return new Set();
    }
  }
}
