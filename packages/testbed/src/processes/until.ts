/** Polls `probe` until it returns true. After `timeoutMs`, rejects with the message that `describe` returns. */
export async function until(
  probe: () => boolean | Promise<boolean>,
  timeout: number,
  describe: () => string,
): Promise<void> {
  const end = performance.now() + timeout;
  while (!(await probe())) {
    if (performance.now() > end) throw new Error(`${describe()} (waited ${timeout} ms)`);
    await new Promise((resolve) => setTimeout(resolve, 15));
  }
}

/** Settles like `promise`, or rejects after `timeoutMs` with an error that names the `operation`. */
export async function settledWithin<Value>(timeout: number, promise: Promise<Value>, what: string): Promise<Value> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`${what} took longer than ${timeout} ms`)), timeout);
  });
  try {
    return await Promise.race([promise, late]);
  } finally {
    clearTimeout(timer);
  }
}
