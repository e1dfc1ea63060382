import type { AcquireOptions, Lock, LockMode } from "@dlock/core";
import type { Random } from "@dlock/testbed/random";
import { sleep } from "../time/globals.js";
import type { WatchedLock } from "./monitor.js";
import { ignore } from "./scenario.js";
import type { Client, Simulation } from "./simulation.js";

const scaleMs = 1_000;

export type Step = "work" | "extend" | "downgrade" | "reenter";

/** A critical section that makes random calls on its lock. It does not wait for all of them, so they overlap. */
export class RandomSection {
  readonly #simulation: Simulation;
  readonly #client: Client;
  readonly #random: Random;
  readonly #lock: Lock;
  readonly #limit: number;
  readonly #requestedMode: LockMode;
  /** Until then, the lock's own `mode` would hide a defect that changes it. */
  #hasCalledDowngrade = false;
  /** The locks of the nested writers whose tasks are running. */
  readonly #nestedWriters = new Set<Lock>();

  constructor(simulation: Simulation, client: Client, random: Random, lock: Lock, options: AcquireOptions) {
    this.#simulation = simulation;
    this.#client = client;
    this.#random = random;
    this.#lock = lock;
    this.#limit = options.limit ?? 1;
    this.#requestedMode = options.mode ?? "exclusive";
  }

  async run(steps: readonly Step[]): Promise<void> {
    const modeOf = (): LockMode => (this.#hasCalledDowngrade ? this.#lock.mode : this.#requestedMode);
    const leave = this.#enter(this.#lock, modeOf, false);
    for (let left = this.#random.pick([1, 1, 3]); left > 0; left--) {
      const step = this.#takeStep(this.#random.pick(steps));
      if (this.#random.chance(0.5)) await step;
      await sleep(this.#random.next() ** 4 * scaleMs);
    }
    leave();
    // On a quorum, the cleanup check could not tell such a lease from the client's other holds.
    const mayExpire =
      this.#client.locks.guarantees.alive === "lease" && this.#client.needed === this.#client.servers.length;
    if (mayExpire && this.#random.chance(0.1)) await this.#lock.expireIn(this.#random.pick([50, 500]));
  }

  async #takeStep(step: Step): Promise<void> {
    if (step === "extend") {
      await this.#lock.extend(this.#random.pick([300, scaleMs, 3_000])).catch(ignore("LOCK_LOST", "LOCK_BACKEND"));
    } else if (step === "downgrade") {
      this.#hasCalledDowngrade = true;
      // Semaphores, quorums and re-entered holds refuse it.
      await this.#lock.downgrade().catch(ignore("LOCK_LOST", "LOCK_BACKEND", "LOCK_CONFIG"));
    } else if (step === "reenter") {
      await Promise.all(Array.from({ length: this.#random.pick([1, 2]) }, () => this.#reenter()));
    }
  }

  /** The call may begin after the section has ended, and may ask for another mode. */
  async #reenter(): Promise<void> {
    const random = this.#random;
    if (random.chance(0.3)) await sleep(random.next() * 100);
    const mode = this.#limit === 1 && random.chance(0.3) ? "shared" : "exclusive";
    const options = { reentrant: true, mode, limit: this.#limit, waitTimeout: scaleMs } as const;
    const call = this.#client.locks.withLock(this.#lock.key, options, async (lock) => {
      const leave = this.#enter(lock, () => mode, true);
      if (mode === "exclusive" && this.#limit === 1) this.#addNestedWriter(lock);
      await sleep(random.next() * 100);
      this.#nestedWriters.delete(lock);
      leave();
    });
    await call.catch(ignore("LOCK_LOST", "LOCK_BACKEND", "LOCK_TIMEOUT", "LOCK_REENTRY", "LOCK_CLOSED"));
  }

  #addNestedWriter(lock: Lock): void {
    if ([...this.#nestedWriters].some((other) => other.certainFor() > 0)) {
      this.#simulation.fail("exclusion", `two nested writers of ${this.#client.name} run together`, lock.key);
    }
    this.#nestedWriters.add(lock);
  }

  #enter(lock: Lock, modeOf: () => LockMode, isNested: boolean): () => void {
    const watched: WatchedLock = {
      key: lock.key,
      fencingToken: lock.fencingToken,
      signal: lock.signal,
      get mode() {
        return modeOf();
      },
      throwIfLost: () => lock.throwIfLost(),
      certainFor: () => lock.certainFor(),
    };
    const holder = this.#client;
    return this.#simulation.monitor.enter({ holder, lock: watched, owner: holder.name, limit: this.#limit, isNested });
  }
}
