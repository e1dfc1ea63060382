/**
 * Calls `read`, and passes to `failed` what it throws: at once, or in a tick that it begins.
 *
 * ioredis 5 and iovalkey throw at once when they cannot handle an answer, for example a null that nobody asked for. ioredis 6 catches that error
 * and throws it again with `process.nextTick`, which ends the process. It has no option for this, and in 6.0 the object that does it cannot
 * be reached. So `process.nextTick` is replaced for the time of this one synchronous call. The connection is our own: no code of the
 * application runs in that time. Undocumented. Seen in ioredis 6.0.0 to 6.2.0.
 */
export function catchNowAndInTicks(read: () => void, failed: (error: unknown) => void): void {
  // `nextTick` needs no `this`, and is put back below.
  // oxlint-disable-next-line typescript/unbound-method
  const { nextTick } = process;
  const catching = <Args extends unknown[]>(callback: (...args: Args) => unknown, ...args: Args): void =>
    nextTick(() => {
      try {
        callback(...args);
      } catch (error) {
        failed(error);
      }
    });
  process.nextTick = catching;
  try {
    read();
  } catch (error) {
    failed(error);
  } finally {
    process.nextTick = nextTick;
  }
}
