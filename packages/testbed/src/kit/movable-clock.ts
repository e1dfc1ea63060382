/** Returns the clock of a server that was started with `clock: true`, or skips the test if that server has none. */
export function clockOrSkip<Clock>(
  server: { readonly clock: Clock | undefined },
  context: { skip(note: string): never },
): Clock {
  return (
    server.clock ?? context.skip("a movable clock needs libfaketime, and a local server that does not crash with it")
  );
}
