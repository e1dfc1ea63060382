/**
 * Calls `read`, and passes to `failed` what it throws: at once, or in a tick that it begins.
 *
 * Why: ioredis throws at an answer that it does not expect, for example a null that nobody asked for. Version 6 catches that error and
 * throws it again in `process.nextTick`, where it ends the application. No option turns that off. Undocumented. Seen in 6.0.0 to 6.2.0.
 *
 * Why this way: in 6.0 the object that does it cannot be reached, and its class also serves the clients of the application. To refuse such
 * answers before would need a list of all that each version stumbles over. A listener of `uncaughtException` would stay for good.
 *
 * Why nobody else notices: `process.nextTick` is replaced only during this one synchronous call, on a connection that is our own.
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
