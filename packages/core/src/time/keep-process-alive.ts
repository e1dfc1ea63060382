import { setInterval } from "node:timers";

// Capture the real function at load time. The process must stay alive while fake timers are installed and after they
// are removed.
const startInterval = setInterval;
const maxIntervalMs = 2 ** 31 - 1;
let pendingCalls = 0;
let keepAliveTimer: { ref(): unknown; unref(): unknown } | undefined;

/**
 * Keeps the process alive until the matching `endCall`. Open connections and held locks do not keep it alive on their
 * own.
 */
export function beginCall(): void {
  keepAliveTimer ??= startInterval(() => {}, maxIntervalMs);
  if (pendingCalls === 0) keepAliveTimer.ref();
  pendingCalls += 1;
}

/** Lets the process exit once every `beginCall` has been matched. */
export function endCall(): void {
  pendingCalls -= 1;
  if (pendingCalls === 0) keepAliveTimer?.unref();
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
