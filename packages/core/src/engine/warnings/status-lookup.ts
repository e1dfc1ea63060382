import type { LockStatus } from "../../contract/lock-status.js";
import type { LockProvider } from "../../contract/provider.js";

const maxInFlight = 10;

/**
 * Looks up the holders of a lock for warnings. Lookups are best-effort: their concurrency is limited, and errors are
 * ignored.
 */
export class StatusLookup {
  readonly #provider: LockProvider;
  #inFlight = 0;
  #isClosed = false;

  constructor(provider: LockProvider) {
    this.#provider = provider;
  }

  get canInspect(): boolean {
    return this.#provider.inspect !== undefined;
  }

  /**
   * Resolves with the lock's status, or with `undefined` if the lookup fails or too many lookups are in flight. Never
   * rejects.
   */
  async inspect(key: string): Promise<LockStatus | undefined> {
    if (this.#inFlight >= maxInFlight || this.#isClosed) return undefined;
    this.#inFlight += 1;
    // Errors can be ignored, because a waiter learns of a backend failure from its own requests.
    const lookUp = async () => this.#provider.inspect?.(key, { holdersOnly: true });
    const status = await lookUp().catch(() => undefined);
    this.#inFlight -= 1;
    return status;
  }

  /** Makes every later `inspect` resolve with `undefined`. */
  close(): void {
    this.#isClosed = true;
  }
}
