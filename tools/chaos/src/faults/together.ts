import type { Fault } from "./fault.js";

/** Combines two faults so that both are active at the same time. */
export function together(one: Fault, other: Fault): Fault {
  const name = `${one.name}+${other.name}`;
  return {
    name,
    ...traitsOf([one, other]),
    async strike(scene) {
      const healOne = await one.strike(scene);
      if (!healOne) return undefined;
      const healOther = await other.strike(scene).catch(async (error: unknown) => {
        await healOne();
        throw error;
      });
      let missed = !healOther;
      const left = new Set([...(healOther ? [healOther] : []), healOne]);
      // The nemesis retries this function if it fails. Each fault is healed only once, and a failure to heal one does
      // not leave the other active.
      const heal = async (): Promise<boolean> => {
        const failures: unknown[] = [];
        for (const healPart of left) {
          try {
            if ((await healPart()) === false) missed = true;
            left.delete(healPart);
          } catch (error) {
            failures.push(error);
          }
        }
        if (failures.length > 0) throw failures[0];
        return !missed;
      };
      return Object.assign(heal, { what: name });
    },
  };
}

const traits = [
  "forgets",
  "losesTokens",
  "movesClock",
  "endsConnections",
  "endsConnectionsLast",
  "keepsSessions",
  "outlasts",
] as const;

/** Returns the union of the faults' traits, and their largest `deadWaiterDelayMs`. */
function traitsOf(faults: readonly Fault[]): Omit<Fault, "name" | "strike"> {
  const had = traits.filter((trait) => faults.some((fault) => fault[trait]));
  const deadWaiter = Math.max(...faults.map((fault) => fault.deadWaiter ?? 0));
  return { ...Object.fromEntries(had.map((trait) => [trait, true])), ...(deadWaiter > 0 && { deadWaiter }) };
}

/** A fault with one of these traits makes the checkers allow some violations. */
const excused = ["forgets", "losesTokens", "endsConnections"] as const;

/**
 * Combines a random process or link fault with a random server fault. Server faults that excuse violations are left
 * out, because they would hide real ones.
 */
export function twoAtOnce(near: readonly Fault[], far: readonly Fault[]): readonly Fault[] {
  const pool = far.filter((fault) => !excused.some((trait) => fault[trait]));
  if (pool.length === 0) return [];
  return [
    {
      name: "two-at-once",
      ...traitsOf([...near, ...pool]),
      strike: (scene) => together(scene.random.pick(near), scene.random.pick(pool)).strike(scene),
    },
  ];
}
