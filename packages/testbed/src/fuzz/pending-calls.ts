import { setTimeout as sleep } from "node:timers/promises";

/** Tracks unsettled calls by name, so that a timeout error can list the calls that hang. */
export class PendingCalls {
  readonly #pending = new Map<string, number>();

  /** Settles like `call`, or rejects with a `HangError` after `timeoutMs`. */
  async within<Value>(timeoutMs: number, name: string, call: Promise<Value>): Promise<Value> {
    const since = performance.now();
    const key = `${name} #${Math.round(since * 1_000)}`;
    this.#pending.set(key, since);
    const settled = new AbortController();
    try {
      return await Promise.race([call, this.#rejectAfter(timeoutMs, name, settled.signal)]);
    } finally {
      settled.abort();
      this.#pending.delete(key);
    }
  }

  /** The names of the pending calls, each with its age. */
  get pending(): string {
    const now = performance.now();
    return [...this.#pending].map(([name, since]) => `${name} (${Math.round(now - since)} ms)`).join(", ");
  }

  async #rejectAfter(timeoutMs: number, name: string, settled: AbortSignal): Promise<never> {
    await sleep(timeoutMs, undefined, { signal: settled }).catch(() => {});
    if (settled.aborted) return new Promise(() => {});
    throw new HangError(`${name} did not settle within ${timeoutMs} ms; pending: ${this.pending}`);
  }
}

/** Thrown when a call does not settle in time. */
export class HangError extends Error {
  override readonly name = "HangError";
}
