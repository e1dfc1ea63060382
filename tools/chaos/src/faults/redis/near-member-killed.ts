import { setTimeout as sleep } from "node:timers/promises";
import type { Link, Server } from "@dlock/testbed";
import { burstTtlMs } from "../../workers/activities/burst.js";
import type { Fault } from "../fault.js";

/** The one-way latency to another region. */
const distanceMs = 35;
/** A worker needs this long to reconnect to the member that the previous fault killed. */
const reconnectMs = 2_500;

/**
 * Moves one of a quorum's three members far away, and kills a near one before new locks are renewed for the first time.
 * Two members remain, so no uncontended lock may be lost.
 */
export function nearMemberKilled(
  servers: readonly Server[],
  clientLinks: readonly { readonly each: readonly Link[] }[],
): Fault {
  return {
    name: "near-member-killed",
    runsAlone: true,
    async inject({ workers, random }) {
      const distant = random.pick(servers);
      const near = random.pick(servers.filter((server) => server !== distant));
      const distantLinks = clientLinks.flatMap(({ each }) => each[servers.indexOf(distant)] ?? []);
      for (const link of distantLinks) link.delay(distanceMs);
      await sleep(reconnectMs);
      const finished = random.pick(workers.processes).runBursts([{ calls: 10, holdMs: 1.5 * burstTtlMs }]);
      await sleep(burstTtlMs / 5);
      await near.kill();
      return async () => {
        const hasFinished = await finished;
        for (const link of distantLinks) link.heal();
        await near.restart({ keepData: true });
        return hasFinished;
      };
    },
  };
}
