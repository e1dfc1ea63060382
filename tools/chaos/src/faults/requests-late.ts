import { setTimeout as sleep } from "node:timers/promises";
import type { Fault } from "./fault.js";

/** Longer than the reply timeouts of Redis and ZooKeeper, so that the client has closed the connection by then. */
const longStallMs = 5_000;
/** More stalls would exhaust a worker's pool, and then no later request could overtake the stalled ones. */
const maxStallsPerLink = 3;
const stallChance = 0.05;

/**
 * Stalls single connections with a request in them, as a lost TCP segment does. The worker continues on other
 * connections, and the request arrives later, even if the worker has closed its connection.
 */
export const requestsLate: Fault = {
  name: "requests-late",
  async inject({ environment: { clientLinks, ttl }, random }) {
    const stalls: Promise<unknown>[] = [];
    for (const link of clientLinks) {
      let stalled = 0;
      link.intercept(() => {
        if (stalled === maxStallsPerLink || !random.chance(stallChance)) return undefined;
        stalled += 1;
        const stallMs = random.chance(0.15) ? longStallMs : random.between(0.2, 3) * ttl;
        const stall = sleep(stallMs).then(() => (stalled -= 1));
        stalls.push(stall);
        return stall;
      });
    }
    await sleep(longStallMs);
    return async () => {
      for (const link of clientLinks) link.heal();
      await Promise.all(stalls);
      return stalls.length > 0;
    };
  },
};
