import type { Fault } from "./fault.js";

/** Combines two faults that are in effect at the same time. */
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
      // This function is called again if it fails. Each fault is healed once, and none stays because another one cannot be healed.
      const heal = async (): Promise<boolean> => {
        const failures: unknown[] = [];
        for (const one of left) {
          try {
            if ((await one()) === false) missed = true;
            left.delete(one);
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

/** Returns the traits that any of the faults has, and the longest delay. */
function traitsOf(faults: readonly Fault[]): Omit<Fault, "name" | "strike"> {
  const had = traits.filter((trait) => faults.some((fault) => fault[trait]));
  const deadWaiter = Math.max(...faults.map((fault) => fault.deadWaiter ?? 0));
  return { ...Object.fromEntries(had.map((trait) => [trait, true])), ...(deadWaiter > 0 && { deadWaiter }) };
}

/** With these traits the guarantees announce what happens to holds and tokens. */
const excused = ["forgets", "losesTokens", "endsConnections"] as const;

/**
 * Combines a fault of processes or links with a fault of servers, both chosen at random. Server faults whose effects are announced are left
 * out, because they would excuse violations.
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
