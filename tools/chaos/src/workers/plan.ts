import type { AcquireOptions } from "@dlock/core";
import type { Random } from "@dlock/testbed/random";
import { type WorkerConfig, limit } from "./worker-config.js";

/** Number of ttls after which a request to a silent backend is no longer valid. */
export const requestTtls = 2;

/** The next attempt of a worker. */
export interface AttemptPlan {
  readonly key: string;
  readonly options: AcquireOptions & {
    readonly mode: "exclusive" | "shared";
    readonly limit: number;
    readonly autoRenew: boolean;
    readonly waitTimeout: number;
  };
  /** Time in ms that the hold lasts. */
  readonly holdFor: number;
  /** True if the attempt has a place in the queue of its own, as in a process of its own. */
  readonly alone: boolean;
  /** True if the holder writes to the registers. Only an exclusive holder may. */
  readonly writes: boolean;
}

/** The settings on which attempts depend. */
export type PlanTerms = Pick<WorkerConfig, "keys" | "ttl" | "timeScale" | "localHandoffs">;

/** The share of holds that end around the ttl or after it. The others last a few ms. */
export const longHolds = { few: 0.02, usual: 0.07, many: 0.15 } as const;

/** Chooses the next attempt of a worker at random. `long`: the share of long holds. */
export function planAttempt(random: Random, terms: PlanTerms, long: number = longHolds.usual): AttemptPlan {
  const { keys, ttl, timeScale, localHandoffs } = terms;
  const key = random.pick([...keys.exclusive, ...keys.shared, ...keys.limited]);
  const limited = keys.limited.includes(key);
  const mode = keys.shared.includes(key) && random.chance(0.7) ? "shared" : "exclusive";
  const autoRenew = random.chance(0.93);
  const handsOn = localHandoffs !== undefined && autoRenew && random.chance(0.8);
  const waitTimeout = random.chance(0.1) ? 0 : random.between(0, random.pick([0.3, 5, 5])) * timeScale;
  return {
    key,
    options: {
      mode,
      limit: limited ? limit : 1,
      ttl,
      autoRenew,
      waitTimeout,
      backendTimeout: requestTtls * ttl,
      ...(handsOn && { handoff: { local: localHandoffs } }),
    },
    holdFor: random.chance(1 - long) ? random.between(0, 8) : random.between(0.5, 3.5) * timeScale,
    alone: !handsOn && waitTimeout > 0 && random.chance(0.7),
    writes: mode === "exclusive" && !limited,
  };
}
