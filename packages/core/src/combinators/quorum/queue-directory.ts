import type { LockProvider } from "../../contract/provider.js";
import { monotonicNow } from "../../time/clock.js";
import type { QuorumMember } from "./quorum-members.js";

/** How long the waiters of this process avoid a member after a request to its queue has failed. */
const avoidMs = 10_000;
/** For this long after the release of a contended lock, its queue is assumed to have waiters. */
const contentionMemoryMs = 1_000;
const maxContendedKeys = 1_000;

/** True if the member can keep the queues. It needs leases, because the turn of a crashed waiter has to expire. */
export function canHostQueues({ provider: { guarantees, capacityFor } }: QuorumMember): boolean {
  const { order, waiting, alive, modes } = guarantees;
  return order === "fifo" && waiting === "push" && alive === "lease" && modes.includes("shared") && !capacityFor;
}

/** What this process knows about a quorum's queues: which member keeps them, and which keys probably have one. */
export class QueueDirectory {
  readonly #hosts: readonly LockProvider[];
  readonly #avoidedUntil = new Map<LockProvider, number>();
  readonly #contendedUntil = new Map<string, number>();

  constructor(hosts: readonly QuorumMember[]) {
    // Processes that list the members in different orders must still choose the same one.
    this.#hosts = hosts.toSorted((a, b) => (a.name < b.name ? -1 : 1)).map(({ provider }) => provider);
  }

  /** The member on which to queue, or `undefined` if all of them have failed recently. */
  get host(): LockProvider | undefined {
    const now = monotonicNow();
    return this.#hosts.find((host) => (this.#avoidedUntil.get(host) ?? now) <= now);
  }

  recordFailure(host: LockProvider): void {
    this.#avoidedUntil.set(host, monotonicNow() + avoidMs);
  }

  recordContention(key: string): void {
    if (this.#contendedUntil.size === maxContendedKeys) this.#contendedUntil.clear();
    this.#contendedUntil.set(key, monotonicNow() + contentionMemoryMs);
  }

  forgetContention(key: string): void {
    this.#contendedUntil.delete(key);
  }

  isContended(key: string): boolean {
    const until = this.#contendedUntil.get(key);
    return until !== undefined && monotonicNow() < until;
  }
}
