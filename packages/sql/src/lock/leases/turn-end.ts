import { nextTick } from "node:process";

// Capture it at load time: fake timers replace `nextTick`, and the CommonJS build would look it up on every call.
const realNextTick = nextTick;

/**
 * Resolves when the pending promise callbacks have run, so callers that got their replies together have sent their next
 * requests.
 */
export function afterPendingCallbacks(): Promise<void> {
  return new Promise((resolve) => realNextTick(resolve));
}
