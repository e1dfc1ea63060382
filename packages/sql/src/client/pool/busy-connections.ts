import { DeadlineTimer, monotonicNow } from "@dlock/core/adapter";
import type { OpenConnection } from "../connector.js";

interface Use {
  readonly since: number;
  readonly overdueTimer: DeadlineTimer | undefined;
}

/**
 * A pool's connections in use. One whose reply is overdue may be dead. It stops counting towards the pool's size, so
 * that a replacement can be opened and other calls do not starve.
 */
export class BusyConnections {
  readonly #uses = new Map<OpenConnection, Use>();
  readonly #overdue = new Set<OpenConnection>();
  readonly #maxOverdue: number;
  readonly #onOverdue: () => void;

  /** `maxOverdue` keeps a server that is merely slow from getting more and more connections. */
  constructor(maxOverdue: number, onOverdue: () => void) {
    this.#maxOverdue = maxOverdue;
    this.#onOverdue = onOverdue;
  }

  get overdueCount(): number {
    return this.#overdue.size;
  }

  get responsiveCount(): number {
    return this.#uses.size - this.#overdue.size;
  }

  /** Without `overdueAt`, the connection counts as responsive however long it is in use. */
  add(opened: OpenConnection, overdueAt: number | undefined, since: number = monotonicNow()): void {
    let overdueTimer: DeadlineTimer | undefined;
    if (overdueAt !== undefined) {
      overdueTimer = new DeadlineTimer(() => this.#markOverdue(opened), { background: true });
      overdueTimer.set(overdueAt);
    }
    this.#uses.set(opened, { since, overdueTimer });
  }

  /** Returns when the use began, or `undefined` if the connection was not in use. */
  remove(opened: OpenConnection): number | undefined {
    const use = this.#uses.get(opened);
    use?.overdueTimer?.clear();
    this.#uses.delete(opened);
    this.#overdue.delete(opened);
    return use?.since;
  }

  #markOverdue(opened: OpenConnection): void {
    if (this.#overdue.size >= this.#maxOverdue) return;
    this.#overdue.add(opened);
    this.#onOverdue();
  }
}
