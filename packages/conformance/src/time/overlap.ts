import { AssertionError } from "node:assert/strict";

/** A violation of mutual exclusion. With long leases, no machine stall can explain it, so the test is not retried. */
export class Overlap extends AssertionError {
  override readonly name = "Overlap";

  constructor(message: string) {
    super({ message });
  }
}

/** Throws an `Overlap` with the message unless `isAlone` is true. */
export function assertExclusive(isAlone: boolean, message: string): void {
  if (!isAlone) throw new Overlap(message);
}
