import type { Admission } from "../admission/admission.js";
import type { Priority, Sender, Turn } from "../admission/backlog.js";
import type { Slot } from "../admission/request-window.js";
import { asLockError } from "../errors/classify.js";
import type { Waiter } from "./waiter.js";

/** A call that waits in the backlog for its first attempt. It has no claim yet, so giving up costs no request. */
export class BackloggedCall implements Sender {
  readonly deadline: number;
  readonly turn: Turn;
  readonly #admission: Admission;
  readonly #waiter: Waiter;
  readonly #start: (slot: Slot) => void;

  /** `start` runs in the caller's async context. */
  constructor(admission: Admission, waiter: Waiter, priority: Priority, start: (slot: Slot) => void) {
    const { request, since } = waiter;
    const { plan, backendTimeout } = request;
    // A job that asks too late could find the lock free although another instance has already run this tick.
    const deadline = plan ? Math.max(plan.retryUntil, plan.recheckUntil, since + backendTimeout) : waiter.deadline;
    this.deadline = Math.min(deadline, plan?.grantUntil ?? deadline);
    this.#admission = admission;
    this.#waiter = waiter;
    this.#start = start;
    this.turn = admission.enqueue(request, priority, this);
    if (waiter.deadline > since + backendTimeout) admission.watch(this.turn);
  }

  send(slot: Slot): void {
    // A job outlasts an outage for as long as its plan says.
    if (this.#waiter.request.plan) this.leave();
    try {
      this.#waiter.runInContext(() => this.#start(slot));
    } catch (error) {
      this.fail(asLockError(error, this.#waiter.request.key));
    }
  }

  fail(error: unknown): void {
    this.#waiter.fail(error);
  }

  leave(): void {
    this.#admission.leave(this.turn);
  }
}
