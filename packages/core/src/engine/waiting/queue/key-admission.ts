import type { Admission } from "../../admission/admission.js";
import type { Sender, BacklogEntry } from "../../admission/backlog.js";
import type { Slot } from "../../admission/slot.js";
import type { Priority } from "../../../api/internal-options.js";
import type { QueuedClaim } from "./queued-claim.js";
import type { WaiterGroup } from "./waiter-group.js";

/** Queues the attempts for one key in the backlog. They all have the same priority, so they keep their order. */
export class KeyAdmission {
  readonly #admission: Admission;
  readonly #entries = new Map<QueuedClaim, BacklogEntry>();
  /** The place of an adopted call, which goes to the first claim. */
  #adoptedEntry: BacklogEntry | undefined;
  #priority: Priority = "new";
  #wasBacklogged = false;

  constructor(admission: Admission) {
    this.#admission = admission;
  }

  adopt(entry: BacklogEntry): void {
    this.#wasBacklogged = true;
    this.#admission.unwatch(entry);
    if (entry.isSent) return;
    this.#adoptedEntry = entry;
    this.#priority = entry.priority;
  }

  /** A caller that has a lock cannot overtake the earlier waiters for this key, so they inherit its priority. */
  recordHolder(): void {
    if (this.#priority === "new") this.#promote("holder");
  }

  /** The attempt has only reached a queue in the adapter. */
  recordOverCapacity(): void {
    this.#wasBacklogged = true;
  }

  /** From now on, the backend may keep the lock for one of these claims, and other processes then wait for it. */
  recordReply(): void {
    if (this.#priority !== "due") this.#promote("due");
  }

  /** Calls `send` when the claim has a slot, unless the claim leaves first. */
  enqueue(group: WaiterGroup, claim: QueuedClaim, send: (slot: Slot) => void): void {
    // A claim that has asked before needs a release anyway, and its waiters should learn that the key was taken.
    const mayBeShed = (): boolean => this.#priority !== "due" && !group.hasAttempted;
    const sender: Sender = {
      get deadline() {
        return mayBeShed() ? group.lastDeadline : Number.POSITIVE_INFINITY;
      },
      send: (slot) => {
        this.leave(claim);
        send(slot);
      },
      fail: (error) => group.failAll(error),
    };
    const entry = this.#adoptedEntry ?? this.#admission.enqueue(group.request, this.#priority, sender);
    entry.sender = sender;
    this.#adoptedEntry = undefined;
    this.#wasBacklogged = true;
    this.#entries.set(claim, entry);
    // An adopted call has been waiting since before its claim was opened.
    if (claim.unansweredSince !== undefined) claim.unansweredSince = Math.min(claim.unansweredSince, entry.since);
  }

  /** Returns how long the claim has been in the backlog while the backend answered. That time is not an outage. */
  excusedMs(claim: QueuedClaim): number {
    const entry = this.#entries.get(claim);
    return entry === undefined ? 0 : this.#admission.silentSince(entry.since) - entry.since;
  }

  has(claim: QueuedClaim): boolean {
    return this.#entries.has(claim);
  }

  leave(claim: QueuedClaim): void {
    const entry = this.#entries.get(claim);
    if (entry === undefined) return;
    if (claim.unansweredSince !== undefined) claim.unansweredSince += this.excusedMs(claim);
    this.#entries.delete(claim);
    this.#admission.leave(entry);
  }

  /** Gives up the place of an adopted call if no claim has taken it. */
  dropAdopted(): void {
    if (this.#adoptedEntry !== undefined) this.#admission.leave(this.#adoptedEntry);
    this.#adoptedEntry = undefined;
  }

  /** True if the number of calls in this process explains why an attempt for this key has had no reply. */
  get wasCrowdedOut(): boolean {
    return this.#wasBacklogged || this.#admission.isOverloaded;
  }

  #promote(priority: Priority): void {
    this.#priority = priority;
    for (const entry of this.#entries.values()) this.#admission.promote(entry, priority);
  }
}
