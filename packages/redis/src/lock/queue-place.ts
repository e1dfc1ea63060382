import { WakeUp } from "@dlock/core/adapter";
import type { Deployment } from "./deployment.js";
import type { Standing } from "./names/claim-name.js";
import { retryDelay } from "./retry-delay.js";
import type { TryRefusal } from "./scripts/try-reply.js";
import type { TryArgs } from "./scripts/try.js";

/** The place of one claim in the queue. It knows when the claim has to ask again: by a message, or by the time that a refusal names. */
export class QueuePlace {
  readonly wakeUp: WakeUp = new WakeUp();
  /**
   * µs of the server's clock at which the claim first joined the queue; `undefined`: it never did. With it the claim gets its old place again,
   * also after the queue was lost.
   */
  ticket: string | undefined;
  /** True if this process cannot be notified. */
  polls = false;
  readonly #deployment: Deployment;
  readonly #key: string;

  constructor(deployment: Deployment, key: string) {
    this.#deployment = deployment;
    this.#key = key;
  }

  /** True if the claim has a place, and was not told to ask again. */
  get waitsUncalled(): boolean {
    return this.ticket !== undefined && !this.wakeUp.called;
  }

  /** The claim is about to ask. */
  asking({ layout, claimName, keys }: Standing, mode: TryArgs["mode"]): void {
    const channel = this.#deployment.channelIn(layout);
    if (mode === "join") channel.join(claimName, keys, this.wakeUp);
    this.polls = mode === "barge" || channel.isDeafTo(this.#deployment.connections.serverOf(keys.slot));
    this.wakeUp.asking();
  }

  /** The first request got the lock: the claim was never in the queue. */
  notNeeded({ layout, claimName }: Standing): void {
    this.#deployment.channelIn(layout).forget(claimName);
  }

  /** The lock was not free at `askedAt` (monotonic ms). `wasUncalled`: `waitsUncalled` before that request. */
  refused({ layout, keys }: Standing, refusal: TryRefusal, askedAt: number, wasUncalled: boolean): void {
    const deployment = this.#deployment;
    if (wasUncalled && refusal.rejoined) deployment.channelIn(layout).verify();
    if (refusal.polling && !this.polls) {
      deployment.channelIn(layout).notCounted(deployment.connections.serverOf(keys.slot), askedAt);
    }
    if (refusal.rank >= 0) this.ticket = refusal.ticket;
    if (refusal.otherLayout) {
      const message =
        "a lock is held by a version of dlock with another layout: it is excluded, but waits in a queue of its own";
      deployment.notice("OTHER_LAYOUT", message, this.#key);
    } else if (refusal.foreign && refusal.rank >= 0 && deployment.settings.order === "fifo") {
      const message = `another library holds "${this.#key}". It has no place in the queue of dlock, and gets no turn while the queue is in use: give every process of dlock order: "none"`;
      deployment.notice("OTHER_LIBRARY", message, this.#key);
    }
    if (refusal.silence !== "") deployment.silent(refusal.silence);
    this.wakeUp.in(retryDelay(refusal));
  }

  /** The claim gives up, in every layout in which it has asked. */
  leave(standings: readonly Standing[]): void {
    for (const { layout, claimName, keys } of standings) this.#deployment.channelIn(layout).leave(claimName, keys);
    this.wakeUp.now();
  }
}
