import { setTimeout as sleep } from "node:timers/promises";
import type { Fault } from "./fault.js";

/** Longer than the reply timeouts of Redis and ZooKeeper, so that the client has closed the connection by then. */
const longStallMs = 5_000;

/**
 * Stalls single connections with a request in them, as a lost TCP segment does. The worker continues on other
 * connections, and the request arrives later, even if the worker has closed its connection.
 */
export const requestsLate: Fault = {
  name: "requests-late",
  async inject({ environment: { clientLinks, ttl }, random }) {
    const stalls: Promise<unknown>[] = [];
    const countByLength = new Map<number, number>();
    for (const link of clientLinks) {
      // A second stall could exhaust the worker's pool, and then no request would overtake the first.
      let isStalled = false;
      link.intercept(({ length }) => {
        // Prefer rare kinds of requests, or nearly all stalls would hit polls. The length roughly identifies the kind.
        const count = (countByLength.get(length) ?? 0) + 1;
        countByLength.set(length, count);
        if (isStalled || !random.chance(1 / (1 + count))) return undefined;
        isStalled = true;
        const stallMs = random.chance(0.1) ? longStallMs : random.between(0.5, 3) * ttl;
        const stall = sleep(stallMs).then(() => (isStalled = false));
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
