import type { HolderStatus } from "../../contract/lock-status.js";
import { monotonicNow } from "../../time/clock.js";
import type { Settings } from "../leader/leader-options.js";

/** The probation, in `ttl`. It must outlast the read lock of a crashed process, which by default takes two on ZooKeeper. */
const probationTtls = 4;

/** What the polls have shown of one holder of the fleet's read lock. The times are monotonic. */
interface Member {
  readonly firstSeenAt: number;
  /** When its lock expires without a renewal, or `undefined` if the backend does not tell. */
  readonly expiresAt: number | undefined;
  readonly isAdmitted: boolean;
}

/**
 * Decides which holders of the fleet's read lock get keys.
 *
 * A process that keeps crashing at its start leaves a read lock behind each time. If these all counted, most keys would
 * move from one dead home to the next, and never have a worker. So after a newcomer has crashed, the next ones must
 * first last for a probation.
 */
export class Roster {
  readonly #retryMs: number;
  readonly #probationMs: number;
  #members: ReadonlyMap<string, Member> | undefined;
  #newcomerCrashedAt = Number.NEGATIVE_INFINITY;

  constructor({ lease, retry }: Settings) {
    this.#retryMs = retry;
    this.#probationMs = probationTtls * lease;
  }

  /** Records a poll, and returns the labels of the fleet. */
  update(holders: readonly HolderStatus[]): ReadonlySet<string> {
    const now = monotonicNow();
    const members = new Map(holders.map((holder) => [holder.owner, this.#memberOf(holder, now)]));
    for (const [label, { firstSeenAt, expiresAt = now }] of this.#members ?? []) {
      // A process that shuts down releases its lock long before the expiry. If that is unknown, assume a crash.
      const hasCrashed = !members.has(label) && expiresAt < now + this.#retryMs;
      if (hasCrashed && now - firstSeenAt < this.#probationMs) this.#newcomerCrashedAt = now;
    }
    this.#members = members;
    return new Set(members.keys().filter((label) => members.get(label)?.isAdmitted));
  }

  #memberOf({ owner, expiresIn }: HolderStatus, now: number): Member {
    const expiresAt = expiresIn === undefined ? undefined : now + expiresIn;
    // The first poll cannot tell the newcomers from the others.
    if (this.#members === undefined) return { firstSeenAt: Number.NEGATIVE_INFINITY, expiresAt, isAdmitted: true };
    const known = this.#members.get(owner);
    // A newcomer counts from the second poll that shows it. By then it waits for its keys, so they move without a gap.
    if (known === undefined) return { firstSeenAt: now, expiresAt, isAdmitted: false };
    const { firstSeenAt, isAdmitted } = known;
    const probationEndsAt = Math.min(firstSeenAt, this.#newcomerCrashedAt) + this.#probationMs;
    return { firstSeenAt, expiresAt, isAdmitted: isAdmitted || now >= probationEndsAt };
  }
}
