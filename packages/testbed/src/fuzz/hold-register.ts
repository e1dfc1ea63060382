import type { Lock } from "@dlock/core";

/**
 * Detects invalid grants. A grant is invalid if another hold on the key is provably still valid, or if its fencing
 * token does not exceed all earlier ones.
 */
export class HoldRegister {
  readonly #live = new Map<string, Set<Lock>>();
  readonly #largest = new Map<string, bigint>();
  readonly wrong: string[] = [];

  enter(lock: Lock): void {
    const { key, fencingToken } = lock;
    const live = this.#live.get(key) ?? new Set();
    this.#live.set(key, live);
    if (isCertain(lock)) {
      for (const other of live) {
        if (isCertain(other)) {
          this.wrong.push(`${key}: ${fencingToken} was granted while ${other.fencingToken} was still held`);
        }
      }
      const largest = this.#largest.get(key) ?? 0n;
      if (fencingToken <= largest) this.wrong.push(`${key}: ${fencingToken} was granted after ${largest}`);
      else this.#largest.set(key, fencingToken);
    }
    live.add(lock);
  }

  leave(lock: Lock): void {
    this.#live.get(lock.key)?.delete(lock);
  }
}

function isCertain(lock: Lock): boolean {
  try {
    lock.throwIfLost();
    return true;
  } catch {
    return false;
  }
}
