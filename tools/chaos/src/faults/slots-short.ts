import type { Random } from "@dlock/testbed/random";
import type { Fault } from "./fault.js";

/**
 * Closes some of the workers' connections at random, and limits new ones. Resolves with the number of closed
 * connections, and a function that lifts the limit.
 */
export type LimitConnections = (random: Random) => Promise<{
  readonly ended: number;
  readonly open: () => Promise<unknown>;
}>;

/** Closes some connections while the server accepts few new ones, so that the workers must manage with the rest. */
export function slotsShort(limitConnections: LimitConnections): Fault {
  return {
    name: "slots-short",
    endsConnections: true,
    async inject({ random }) {
      const { ended, open } = await limitConnections(random);
      return async () => {
        await open();
        return ended > 0;
      };
    },
  };
}
