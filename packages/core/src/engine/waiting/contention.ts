import type { LockRequest } from "../../api/lock-request.js";
import type { HoldRegistry } from "../holds/hold-registry.js";
import { LongWaitWarning } from "../warnings/long-wait-warning.js";
import type { StatusLookup } from "../warnings/status-lookup.js";
import { HolderLookup } from "./holder-lookup.js";
import type { Waiter } from "./waiter.js";

/** Tracks the holder that blocks the waiters for one key, for timeout errors and for the warning about a long wait. */
export class Contention {
  readonly #holds: HoldRegistry;
  readonly #lookup: StatusLookup;
  readonly #waiters: () => Iterable<Waiter>;
  #warning: LongWaitWarning | undefined;
  #isContended = false;
  #wasTaken = false;
  #holder: string | undefined;
  #holderLookup: HolderLookup | undefined;

  constructor(holds: HoldRegistry, lookup: StatusLookup, waiters: () => Iterable<Waiter>) {
    this.#waiters = waiters;
    this.#holds = holds;
    this.#lookup = lookup;
  }

  /** The owner of a current holder, if the last refusal reported one or a lookup has found one. */
  get holder(): string | undefined {
    return this.#holder ?? this.#holderLookup?.holder;
  }

  /** True if an attempt has found the lock held, or has taken it ahead of the remaining waiters. */
  get wasTaken(): boolean {
    return this.#wasTaken;
  }

  /** Records that an attempt found the lock held. The first refusal after a grant starts the warning's timers. */
  recordRefusal(request: LockRequest, holder: string | undefined): void {
    this.#holder = holder;
    this.#wasTaken = true;
    const isHolderUnknown = holder === undefined && this.#holds.provider.inspect !== undefined;
    if (isHolderUnknown) this.#holderLookup ??= new HolderLookup(request.key, this.#lookup, this.#waiters);
    if (this.#isContended) return;
    this.#isContended = true;
    this.#warning ??= new LongWaitWarning(this.#holds, this.#lookup, request);
    this.#warning.start();
  }

  recordWaiter(waiter: Waiter): void {
    this.#holderLookup?.add(waiter);
  }

  recordGrant(): void {
    this.#holderLookup?.forgetHolder();
    this.#isContended = false;
  }

  recordLocalHolder(): void {
    this.#wasTaken = true;
  }

  stop(): void {
    this.#warning?.stop();
    this.#holderLookup?.stop();
  }
}
