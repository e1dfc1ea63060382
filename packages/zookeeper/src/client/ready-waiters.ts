import { withDeadline } from "@dlock/core/adapter";

/** The callers that are waiting for a session to connect. */
export class ReadyWaiters {
  readonly #settlers = new Set<(error?: Error) => void>();

  /** Settles with the next call of `settle`, or rejects with `timeoutError()` at the monotonic time `until`. */
  async wait(until: number, timeoutError: () => Error): Promise<void> {
    let settle: ((error?: Error) => void) | undefined;
    const settled = new Promise<void>((resolve, reject) => {
      settle = (error) => (error ? reject(error) : resolve());
      this.#settlers.add(settle);
    });
    try {
      await withDeadline(() => settled, until, timeoutError, { background: true });
    } finally {
      if (settle) this.#settlers.delete(settle);
    }
  }

  /** Resolves all pending waits, or rejects them if an error is given. */
  settle(error?: Error): void {
    for (const settle of this.#settlers) settle(error);
  }
}
