import { setTimeout as sleep } from "node:timers/promises";
import type { ServerLinks, ZooKeeperEnsemble } from "@dlock/testbed";
import type { Fault } from "../fault.js";

/** How long the other servers may take to elect a leader. */
const electionTimeoutMs = 5_000;

/**
 * Creates a split brain. The leader and some workers are partitioned from the other servers, which elect a new leader.
 * The old leader keeps replying to its workers for a while. The fault had an effect if both servers were leaders at the
 * same time.
 */
export function twoLeaders(ensemble: ZooKeeperEnsemble, clientLinks: readonly ServerLinks[]): Fault {
  return {
    name: "two-leaders",
    pausesSessionExpiry: true,
    async inject({ random, environment }) {
      const leader = await ensemble.leader();
      const others = ensemble.nodes.filter((node) => node !== leader);
      // Put at least one worker on each side, unless both picks are the same worker.
      const [near, far] = [random.pick(clientLinks), random.pick(clientLinks)];
      const nearLinks = clientLinks.filter((links) => links === near || (links !== far && random.chance(0.5)));
      const toLeader = clientLinks.map(({ each }) => each[ensemble.nodes.indexOf(leader)]);
      for (const links of nearLinks) links.cut();
      for (const link of toLeader) link?.cut();
      ensemble.depose(leader);
      let hasTwoLeaders = false;
      for (
        const end = performance.now() + electionTimeoutMs;
        !hasTwoLeaders && performance.now() < end;
        await sleep(20)
      ) {
        const roles = await Promise.all(others.map((node) => node.role()));
        if (!roles.includes("leader")) continue;
        hasTwoLeaders = (await leader.role()) === "leader";
        break;
      }
      // Let those workers reach the old leader while their sessions are still alive in the majority. A lease that the
      // old leader confirms then would outlast the session.
      await sleep(0.25 * environment.ttl);
      for (const [n, links] of clientLinks.entries()) if (nearLinks.includes(links)) toLeader[n]?.heal();
      await sleep(2 * environment.ttl);
      return async () => {
        for (const links of clientLinks) links.heal();
        ensemble.around(leader).heal();
        await ensemble.settle();
        return hasTwoLeaders;
      };
    },
  };
}
