import type { CheckedLock } from "../certainty.js";
import { maxExtensionInTtls } from "../plan.js";
import { hasCode, type WorkerContext } from "../worker-context.js";

interface Section {
  readonly hold: string;
  readonly key: string;
  /** The ttl that the lock was acquired with. */
  readonly ttl: number;
  readonly writes: boolean;
}

/** Extends and downgrades one lock. It awaits neither, so they race with each other, with renewals and the release. */
export class LockChanges {
  readonly #context: WorkerContext;
  readonly #lock: CheckedLock;
  readonly #section: Section;
  #pendingExtensions = 0;
  #hasDowngraded = false;

  constructor(context: WorkerContext, lock: CheckedLock, section: Section) {
    this.#context = context;
    this.#lock = lock;
    this.#section = section;
  }

  /** While this is true, a check of the lock holds only for the moment, because the lease may be about to get shorter. */
  get isExtending(): boolean {
    return this.#pendingExtensions > 0;
  }

  get hasDowngraded(): boolean {
    return this.#hasDowngraded;
  }

  maybeChange(): void {
    const { config, random, record } = this.#context;
    const { hold, key, writes } = this.#section;
    if (this.#lock.extend && random.chance(0.1)) {
      const ttl = random.pick([1, maxExtensionInTtls]) * this.#section.ttl;
      record({ op: "extend", hold, key, ttl });
      this.#pendingExtensions += 1;
      void this.#settle(this.#lock.extend(ttl)).then(() => (this.#pendingExtensions -= 1));
    }
    const mayDowngrade = writes && !this.#hasDowngraded && config.keys.shared.includes(key);
    if (this.#lock.downgrade && mayDowngrade && random.chance(0.3)) {
      record({ op: "downgrade", hold, key });
      this.#hasDowngraded = true;
      void this.#settle(this.#lock.downgrade());
    }
  }

  #settle(change: Promise<void>): Promise<void> {
    return change.catch((error: unknown) => {
      // The other errors say that the lock has ended, or that the backend does not support the call.
      if (hasCode(error, "LOCK_BACKEND")) this.#context.record({ op: "trouble", what: String(error) });
    });
  }
}
