import { setTimeout as sleep } from "node:timers/promises";
import type { StartedDatabase } from "@dlock/testbed";
import { poolSize } from "../../workers/application-pool.js";
import type { Fault } from "../fault.js";

/** While a worker holds a lock, its application exhausts the pool that it passed to dlock. No hold may be lost. */
export function poolFilled(database: StartedDatabase): Fault {
  return {
    name: "pool-filled",
    mustKeepHolds: true,
    async inject({ workers, random, environment, durationMs }) {
      const { ttl } = environment;
      if (!(await random.pick(workers.processes).injectFault("holder", { how: "fill", ms: ttl + durationMs }))) {
        return undefined;
      }
      await sleep(ttl / 2);
      const busy = (await database.sessions()).filter(({ statement }) => statement.includes("sleep("));
      await sleep(ttl / 2);
      return async () => busy.filter(({ state }) => state !== "idle").length >= poolSize;
    },
  };
}
