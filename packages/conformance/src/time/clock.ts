/** Returns the monotonic time in milliseconds, on the same clock as core's deadlines. */
export function now(): number {
  return performance.now();
}

/** Waits for `ms`. Use it to let time pass. To wait for something to happen, use `until`. */
export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, Math.max(0, ms)));
}

/** Blocks the event loop for `ms`. */
export function blockEventLoop(ms: number): void {
  const end = now() + ms;
  while (now() < end);
}
