import type { Signal } from "@dlock/core";
import { onAbort, withAnySignal } from "@dlock/core/adapter";

/**
 * Remembers, for each lease, the claim with which one transaction has pinned it or is about to. This is only a hint for
 * the transaction's other calls: `TransactionPin` checks it against the database.
 */
export class PinnedClaims {
  readonly #byLease = new Map<string, string>();
  /** Aborts, and is replaced, whenever a claim is added. */
  #added = new AbortController();

  get size(): number {
    return this.#byLease.size;
  }

  get(leaseId: string): string | undefined {
    return this.#byLease.get(leaseId);
  }

  add(leaseId: string, claim: string): void {
    this.#byLease.set(leaseId, claim);
    const added = this.#added;
    this.#added = new AbortController();
    added.abort();
  }

  delete(leaseId: string): void {
    this.#byLease.delete(leaseId);
  }

  clear(): void {
    this.#byLease.clear();
  }

  /** Resolves when a claim is added, or when the signal aborts. */
  nextAddition(signal: Signal): Promise<void> {
    return withAnySignal([signal, this.#added.signal], (either) => new Promise((resolve) => onAbort(either, resolve)));
  }
}
