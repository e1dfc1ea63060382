import type { LockRequest } from "../api/lock-request.js";
import type { HoldRegistry } from "../holds/hold-registry.js";
import { LongWaitWarning } from "../warnings/long-wait-warning.js";
import type { StatusLookup } from "../warnings/status-lookup.js";

/** Tracks the holder that blocks the waiters for one key, for timeout errors and for the warning about a long wait. */
export class Contention {
  readonly #holds: HoldRegistry;
  readonly #lookup: StatusLookup;
  #warning: LongWaitWarning | undefined;
  #isContended = false;
  #wasTaken = false;
  #holder: string | undefined;

  constructor(holds: HoldRegistry, lookup: StatusLookup) {
    this.#holds = holds;
    this.#lookup = lookup;
  }

  /** The owner of a current holder, if the last refusal reported one. */
  get holder(): string | undefined {
    return this.#holder;
  }

  /** True if an attempt has found the lock held, or has taken it ahead of the remaining waiters. */
  get wasTaken(): boolean {
    return this.#wasTaken;
  }

  /** Records that an attempt found the lock held. The first refusal after a grant starts the warning's timers. */
  recordRefusal(request: LockRequest, holder: string | undefined): void {
    this.#holder = holder;
    this.#wasTaken = true;
    if (this.#isContended) return;
    this.#isContended = true;
    this.#warning ??= new LongWaitWarning(this.#holds, this.#lookup, request);
    this.#warning.start();
  }

  recordGrant(): void {
    this.#isContended = false;
  }

  recordLocalHolder(): void {
    this.#wasTaken = true;
  }

  stop(): void {
    this.#warning?.stop();
  }
}
