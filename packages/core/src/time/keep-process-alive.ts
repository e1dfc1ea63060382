import { setInterval } from "node:timers";

// Capture the real function at load time. The process must stay alive while fake timers are installed and after they
// are removed.
const startInterval = setInterval;
const longest = 2 ** 31 - 1;
let calls = 0;
let anchor: { ref(): unknown; unref(): unknown } | undefined;

/**
 * Keeps the process alive until the matching `endCall`. Open connections and held locks do not do that on their own.
 */
export function beginCall(): void {
  anchor ??= startInterval(() => {}, longest);
  if (calls === 0) anchor.ref();
  calls += 1;
}

/** Lets the process exit once every `beginCall` has been matched. */
export function endCall(): void {
  calls -= 1;
  if (calls === 0) anchor?.unref();
}

/** Keeps the process alive until the promise settles, and passes its result through. */
export async function keepProcessAlive<Value>(call: Promise<Value>): Promise<Value> {
  beginCall();
  try {
    return await call;
  } finally {
    endCall();
  }
}
