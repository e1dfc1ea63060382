/**
 * True if the client may rethrow the error for an unexpected reply in `process.nextTick`, as ioredis 6 does. ioredis 5
 * and iovalkey throw synchronously. They are recognized by their `condition`, which exists once they are connecting and
 * has no `protocol`.
 */
export function rethrowsInTicks(client: object): boolean {
  const { condition } = client as { readonly condition?: object | null };
  return !condition || "protocol" in condition;
}

/**
 * Calls `read`, and passes to `onError` anything that it throws, either synchronously or in a `process.nextTick`
 * callback that it schedules.
 *
 * ioredis throws on an unexpected reply, such as an unsolicited null. Versions 6.0.0 to 6.2.0 catch that error and
 * rethrow it in `process.nextTick`, which crashes the application. This is undocumented, and no option turns it off.
 *
 * The alternatives are worse. In 6.0 we cannot reach the object that rethrows, and patching its class would affect the
 * application's clients. Filtering such replies would need a list of everything that each version chokes on. An
 * `uncaughtException` listener would have to stay installed forever.
 *
 * Other code is not affected, because `process.nextTick` is replaced only during this synchronous call, which reads
 * from our own connection.
 */
export function catchNowAndInTicks(read: () => void, onError: (error: unknown) => void): void {
  // `nextTick` does not use `this`, and it is restored below.
  // oxlint-disable-next-line typescript/unbound-method
  const { nextTick } = process;
  const catching = <Args extends unknown[]>(callback: (...args: Args) => unknown, ...args: Args): void =>
    nextTick(() => {
      try {
        callback(...args);
      } catch (error) {
        onError(error);
      }
    });
  process.nextTick = catching;
  try {
    read();
  } catch (error) {
    onError(error);
  } finally {
    process.nextTick = nextTick;
  }
}
