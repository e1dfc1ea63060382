import { setTimeout as sleep } from "node:timers/promises";

/** Tracks unsettled calls by name, so that a timeout error can list the calls that hang. */
export class PendingCalls {
  readonly #pending = new Map<string, number>();

  /** Settles like `call`, or rejects with a `HangError` after `timeoutMs`. */
  async within<Value>(limit: number, name: string, call: Promise<Value>): Promise<Value> {
    const since = performance.now();
    const key = `${name} #${Math.round(since * 1_000)}`;
    this.#pending.set(key, since);
    const over = new AbortController();
    try {
      return await Promise.race([call, this.#tooLate(limit, name, over.signal)]);
    } finally {
      over.abort();
      this.#pending.delete(key);
    }
  }

  /** The names of the pending calls, each with its age. */
  get pending(): string {
    const now = performance.now();
    return [...this.#pending].map(([name, since]) => `${name} (${Math.round(now - since)} ms)`).join(", ");
  }

  async #tooLate(limit: number, name: string, over: AbortSignal): Promise<never> {
    await sleep(limit, undefined, { signal: over }).catch(() => {});
    if (over.aborted) return new Promise(() => {});
    throw new HangError(`${name} did not settle within ${limit} ms; pending: ${this.pending}`);
  }
}

/** Thrown when a call does not settle in time. */
export class HangError extends Error {
  override readonly name = "HangError";
}
