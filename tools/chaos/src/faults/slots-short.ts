import type { Random } from "@dlock/testbed/random";
import type { Fault } from "./fault.js";

/**
 * Ends some connections of the workers at random, and limits the number of new ones. Resolves with the number of ended connections, and a
 * function that removes the limit.
 */
export type LimitConnections = (random: Random) => Promise<{
  readonly ended: number;
  readonly open: () => Promise<unknown>;
}>;

/** Ends some connections while the server accepts only a few new ones. The workers must manage with the rest. */
export function slotsShort(close: LimitConnections): Fault {
  return {
    name: "slots-short",
    endsConnections: true,
    async strike({ random }) {
      const { ended, open } = await close(random);
      return async () => {
        await open();
        return ended > 0;
      };
    },
  };
}
