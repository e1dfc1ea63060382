import { setTimeout as sleep } from "node:timers/promises";
import { now } from "../history/event.js";
import type { Fault } from "./fault.js";

/** Longer than the reply timeout of every adapter, so that the client has closed the connection by then. */
const longStallMs = 12_000;
/** New stalls begin for at least this long. */
const minActiveMs = 5_000;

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
      // Several stalls in a row could exhaust the worker's pool, and then no request would overtake them.
      let nextStallAt = 0;
      link.intercept(({ length }) => {
        // Prefer rare kinds of requests, or nearly all stalls would hit polls. The length roughly identifies the kind.
        const count = (countByLength.get(length) ?? 0) + 1;
        countByLength.set(length, count);
        if (now() < nextStallAt || !random.chance(1 / (1 + count))) return undefined;
        nextStallAt = now() + 2 * ttl;
        const stallMs = random.chance(0.5) ? longStallMs : random.between(0.5, 3) * ttl;
        const stall = sleep(stallMs);
        stalls.push(stall);
        return stall;
      });
    }
    await sleep(minActiveMs);
    return async () => {
      for (const link of clientLinks) link.heal();
      await Promise.all(stalls);
      return stalls.length > 0;
    };
  },
};
