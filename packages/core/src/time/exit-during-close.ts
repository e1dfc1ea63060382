import { sharedByCopies } from "../copies/shared.js";

const listeners = sharedByCopies("exitDuringClose", new Set<() => void>());
let watchCount = 0;

/**
 * Calls the listener if the process exits while `close` keeps a lock for its own caller. An adapter needs this if its
 * locks have no lease to cut, and yet outlive their connection. The listener must send its request synchronously.
 * Returns a function that removes it. @internal
 */
export function onExitDuringClose(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** Makes an exit of the process call those listeners, until `closed` settles. */
export async function watchExitUntil(closed: Promise<unknown> | undefined): Promise<void> {
  if (watchCount === 0) process.on("exit", notifyListeners);
  watchCount += 1;
  await Promise.allSettled([closed]);
  watchCount -= 1;
  if (watchCount === 0) process.off("exit", notifyListeners);
}

function notifyListeners(): void {
  for (const listener of listeners) listener();
}
