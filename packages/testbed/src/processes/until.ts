import { TimingError } from "@dlock/conformance";

/** Polls `probe` until it returns true. After `timeoutMs`, rejects with the message that `describe` returns. */
export async function until(
  probe: () => boolean | Promise<boolean>,
  timeoutMs: number,
  describe: () => string,
): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  while (!(await probe())) {
    if (performance.now() > deadline) throw new TimingError(`${describe()} (waited ${timeoutMs} ms)`);
    await new Promise((resolve) => setTimeout(resolve, 15));
  }
}

/** Settles like `promise`, or rejects after `timeoutMs` with an error that names the `operation`. */
export async function settledWithin<Value>(
  timeoutMs: number,
  promise: Promise<Value>,
  operation: string,
): Promise<Value> {
  let timer: NodeJS.Timeout | undefined;
  const timedOut = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new TimingError(`${operation} took longer than ${timeoutMs} ms`)), timeoutMs);
  });
  try {
    return await Promise.race([promise, timedOut]);
  } finally {
    clearTimeout(timer);
  }
}
