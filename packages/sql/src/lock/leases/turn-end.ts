import { nextTick } from "node:process";

// Bound at load: fake timers replace it, and CommonJS looks for it at each call.
const afterStep = nextTick;

/** Resolves when the callers that were answered together have run as far as they can without another answer. */
export function turnEnd(): Promise<void> {
  return new Promise((resolve) => afterStep(resolve));
}
