import type { Signal } from "@dlock/core";
import { onAbort, withAnySignal } from "@dlock/core/adapter";

interface PinnedClaim {
  readonly claim: string;
  /** The calls that are pinning the claim again. */
  readonly repins: Set<Promise<boolean>>;
  /** The release of its lease after a rollback, once that has begun. */
  release?: Promise<void>;
}

/**
 * Remembers, for each lease, the claim with which one transaction has pinned it or is about to. This is only a hint for
 * the transaction's other calls: `TransactionPin` checks it against the database.
 */
export class PinnedClaims {
  readonly #byLease = new Map<string, PinnedClaim>();
  /** Aborts, and is replaced, whenever a claim is added. */
  #added = new AbortController();

  get size(): number {
    return this.#byLease.size;
  }

  get(leaseId: string): string | undefined {
    return this.#byLease.get(leaseId)?.claim;
  }

  add(leaseId: string, claim: string): void {
    this.#byLease.set(leaseId, { claim, repins: new Set() });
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

  /**
   * Keeps `repin` from overlapping with the release after a rollback. Otherwise the next holder could get the lease
   * between the check and the statement of `repin`, and InnoDB would lock that holder's row.
   */
  async whileRepinning(leaseId: string, repin: () => Promise<boolean>): Promise<boolean> {
    const pinned = this.#byLease.get(leaseId);
    if (pinned === undefined) return false;
    const result = pinned.release?.then(repin) ?? repin();
    pinned.repins.add(result);
    return result.finally(() => pinned.repins.delete(result));
  }

  /** If a call is pinning the lease again, this waits for it instead of calling `release`, and resolves with false. */
  async releaseUnlessRepinning(leaseId: string, release: () => Promise<void>): Promise<boolean> {
    const pinned = this.#byLease.get(leaseId);
    if (pinned !== undefined && pinned.repins.size > 0) {
      await Promise.allSettled(pinned.repins);
      return false;
    }
    const released = release();
    if (pinned !== undefined) pinned.release = released;
    await released;
    return true;
  }

  /** Resolves when a claim is added, or when the signal aborts. */
  nextAddition(signal: Signal): Promise<void> {
    return withAnySignal([signal, this.#added.signal], (either) => new Promise((resolve) => onAbort(either, resolve)));
  }
}
