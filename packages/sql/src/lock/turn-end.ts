// Not `process.nextTick`, which fake timers replace.
import { nextTick } from "node:process";

/** Resolves when the callers that were answered together have run as far as they can without another answer. */
export function turnEnd(): Promise<void> {
  return new Promise((resolve) => nextTick(resolve));
}
