/** Returns the monotonic time in milliseconds, on the same clock as core's deadlines. */
export function now(): number {
  return performance.now();
}

/** Waits for `ms`, or until the signal aborts. Use it to let time pass. To wait for something to happen, use `until`. */
export function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  if (signal?.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const wake = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", wake);
      resolve();
    };
    const timer = setTimeout(wake, Math.max(0, ms));
    signal?.addEventListener("abort", wake);
  });
}

/** Blocks the event loop for `ms`. */
export function blockEventLoop(ms: number): void {
  const end = now() + ms;
  while (now() < end);
}
