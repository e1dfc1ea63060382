import type { LockMode } from "@dlock/core";

/** The options of a claim that affect other claims. */
export interface ClaimOptions {
  readonly mode: LockMode;
  readonly limit: number;
}

type ExpectedResult = "granted" | "refused" | "either";

/** Specifies how the shared, exclusive and semaphore claims on one key interact. It has no notion of time. */
export class ReferenceModel {
  readonly #isFifo: boolean;
  readonly #holds = new Map<number, ClaimOptions>();
  readonly #waiting = new Map<number, ClaimOptions>();

  constructor(isFifo: boolean) {
    this.#isFifo = isFifo;
  }

  holds(claim: number): boolean {
    return this.#holds.has(claim);
  }

  /**
   * Returns the result that the claim's next attempt must have. A backend without FIFO order may let the claim overtake
   * waiters, so the result can be `either`.
   */
  expect(claim: number, options: ClaimOptions): ExpectedResult {
    if (this.#holds.has(claim)) return "granted";
    const holders = [...this.#holds.values()];
    const ahead = this.#waitersAhead(claim);
    if (!isCompatible(options, holders)) return "refused";
    if (isCompatible(options, [...holders, ...ahead])) return "granted";
    return this.#isFifo ? "refused" : "either";
  }

  recordAttempt(claim: number, options: ClaimOptions, isGranted: boolean, join: boolean): void {
    if (isGranted) {
      this.#waiting.delete(claim);
      if (!this.#holds.has(claim)) this.#holds.set(claim, options);
    } else if (join && !this.#waiting.has(claim)) {
      this.#waiting.set(claim, options);
    }
  }

  recordRelease(claim: number): void {
    this.#holds.delete(claim);
    this.#waiting.delete(claim);
  }

  recordDowngrade(claim: number): void {
    this.#holds.set(claim, { mode: "shared", limit: 1 });
  }

  #waitersAhead(claim: number): ClaimOptions[] {
    const ahead: ClaimOptions[] = [];
    for (const [other, options] of this.#waiting) {
      if (other === claim) break;
      ahead.push(options);
    }
    return ahead;
  }
}

function isCompatible({ mode, limit }: ClaimOptions, others: readonly ClaimOptions[]): boolean {
  return mode === "shared" ? others.every((other) => other.mode === "shared") : others.length < limit;
}
