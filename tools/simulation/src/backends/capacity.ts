import type { LinkFault } from "./link.js";
import type { Server } from "./server.js";

/** Makes each server work off its requests in order at a fixed rate, even those whose senders have given up. */
export class Capacity {
  readonly #serviceMs: number;
  readonly #busyUntil = new Map<Server, number>();
  #requestCount = 0;

  constructor(requestsPerSecond: number) {
    this.#serviceMs = 1_000 / requestsPerSecond;
  }

  get requestCount(): number {
    return this.#requestCount;
  }

  /** Add this to the faults of the links. */
  readonly fault: LinkFault = ({ server }, operation) => {
    if (operation === "notify") return undefined;
    const { now } = server.machine;
    const doneAt = Math.max(now, this.#busyUntil.get(server) ?? now) + this.#serviceMs;
    this.#busyUntil.set(server, doneAt);
    this.#requestCount += 1;
    return { requestDelayMs: doneAt - now };
  };
}
