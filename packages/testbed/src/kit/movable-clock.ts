import type { Server } from "../engine/server.js";
import type { Clock } from "../machine/clock.js";

/** Returns the clock of a server that was started with `clock: true`, or skips the test if that server has none. */
export function clockOrSkip({ clock }: Server, context: { skip(note: string): never }): Clock {
  return clock ?? context.skip("a movable clock needs libfaketime, and a local server that does not crash with it");
}
