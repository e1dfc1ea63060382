import type { LockStatus } from "../contract/lock-status.js";
import type { LockProvider } from "../contract/provider.js";

/** The most lookups at a time. */
const most = 10;

/** Asks the backend who holds a lock, for warnings only: few at a time, and without errors. */
export class StatusLookup {
  readonly #provider: LockProvider;
  #running = 0;
  #closed = false;

  constructor(provider: LockProvider) {
    this.#provider = provider;
  }

  /**
   * Resolves with the holders; with `undefined` when they are not known, or when too many lookups run already. Never
   * rejects.
   */
  async inspect(key: string): Promise<LockStatus | undefined> {
    if (this.#running >= most || this.#closed) return undefined;
    this.#running++;
    // Nothing depends on it: a caller who waits learns of a failure by its own calls.
    const ask = async () => this.#provider.inspect?.(key, { holdersOnly: true });
    const status = await ask().catch(() => undefined);
    this.#running--;
    return status;
  }

  /** Makes every later `inspect` resolve with `undefined`. */
  close(): void {
    this.#closed = true;
  }
}
