import type { LockMode } from "@dlock/core";

/** The options of a claim that affect other claims. */
export interface ClaimTerms {
  readonly mode: LockMode;
  readonly limit: number;
}

type ExpectedAnswer = "granted" | "refused" | "either";

/** Specifies how the shared, exclusive and semaphore claims on one key interact. It has no notion of time. */
export class ReferenceModel {
  readonly #fifo: boolean;
  readonly #holds = new Map<number, ClaimTerms>();
  readonly #waiting = new Map<number, ClaimTerms>();

  constructor(fifo: boolean) {
    this.#fifo = fifo;
  }

  holds(claim: number): boolean {
    return this.#holds.has(claim);
  }

  /**
   * Returns the result that the claim's next attempt must have. A backend without FIFO order may let the claim overtake
   * waiters, so the result can be `either`.
   */
  expect(claim: number, terms: ClaimTerms): ExpectedAnswer {
    if (this.#holds.has(claim)) return "granted";
    const holders = [...this.#holds.values()];
    const before = this.#before(claim);
    if (!fits(terms, holders)) return "refused";
    if (fits(terms, [...holders, ...before])) return "granted";
    return this.#fifo ? "refused" : "either";
  }

  answered(claim: number, terms: ClaimTerms, granted: boolean, join: boolean): void {
    if (granted) {
      this.#waiting.delete(claim);
      if (!this.#holds.has(claim)) this.#holds.set(claim, terms);
    } else if (join && !this.#waiting.has(claim)) {
      this.#waiting.set(claim, terms);
    }
  }

  released(claim: number): void {
    this.#holds.delete(claim);
    this.#waiting.delete(claim);
  }

  downgraded(claim: number): void {
    this.#holds.set(claim, { mode: "shared", limit: 1 });
  }

  #before(claim: number): ClaimTerms[] {
    const before: ClaimTerms[] = [];
    for (const [other, terms] of this.#waiting) {
      if (other === claim) break;
      before.push(terms);
    }
    return before;
  }
}

function fits({ mode, limit }: ClaimTerms, others: readonly ClaimTerms[]): boolean {
  return mode === "shared" ? others.every((other) => other.mode === "shared") : others.length < limit;
}
