import type { Fault } from "./fault.js";

/** Combines two faults so that both are active at the same time. */
export function together(first: Fault, second: Fault): Fault {
  const name = `${first.name}+${second.name}`;
  return {
    name,
    ...traitsOf([first, second]),
    async inject(context) {
      const healFirst = await first.inject(context);
      if (!healFirst) return undefined;
      const healSecond = await second.inject(context).catch(async (error: unknown) => {
        await healFirst();
        throw error;
      });
      let missed = !healSecond;
      const unhealed = new Set([...(healSecond ? [healSecond] : []), healFirst]);
      // The nemesis retries this function if it fails. Each fault is healed only once, and a failure to heal one does
      // not leave the other active.
      const heal = async (): Promise<boolean> => {
        const failures: unknown[] = [];
        for (const healPart of unhealed) {
          try {
            if ((await healPart()) === false) missed = true;
            unhealed.delete(healPart);
          } catch (error) {
            failures.push(error);
          }
        }
        if (failures.length > 0) throw failures[0];
        return !missed;
      };
      return Object.assign(heal, { variant: name });
    },
  };
}

const traits = [
  "mayForgetHolds",
  "losesTokens",
  "movesClock",
  "endsConnections",
  "endsConnectionsOnHeal",
  "pausesSessionExpiry",
  "scalesWithTtl",
] as const;

/** Returns the union of the faults' traits, and their largest `deadWaiterDelayMs`. */
function traitsOf(faults: readonly Fault[]): Omit<Fault, "name" | "inject"> {
  const present = traits.filter((trait) => faults.some((fault) => fault[trait]));
  const deadWaiterDelayMs = Math.max(...faults.map((fault) => fault.deadWaiterDelayMs ?? 0));
  return {
    ...Object.fromEntries(present.map((trait) => [trait, true])),
    ...(deadWaiterDelayMs > 0 && { deadWaiterDelayMs }),
  };
}

/** A fault with one of these traits makes the checkers allow some violations. */
const excusingTraits = ["mayForgetHolds", "losesTokens", "endsConnections"] as const;

/**
 * Combines a random process or link fault with a random server fault. Server faults that excuse violations are left
 * out, because they would hide real ones.
 */
export function twoAtOnce(clientFaults: readonly Fault[], serverFaults: readonly Fault[]): readonly Fault[] {
  const pool = serverFaults.filter((fault) => !fault.runsAlone && !excusingTraits.some((trait) => fault[trait]));
  if (pool.length === 0) return [];
  return [
    {
      name: "two-at-once",
      ...traitsOf([...clientFaults, ...pool]),
      inject: (context) => together(context.random.pick(clientFaults), context.random.pick(pool)).inject(context),
    },
  ];
}
