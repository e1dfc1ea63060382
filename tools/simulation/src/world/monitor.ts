import type { FencingToken, Lock, LockEvents } from "@dlock/core";
import type { Change, Claimant, Hold } from "../backends/key-state.js";
import type { Server } from "../backends/server.js";
import type { Machine } from "../time/scheduler.js";
import type { Trace } from "../time/trace.js";

/** The part of a `Lock` that the monitor reads. A leader's term has it too. */
export type WatchedLock = Pick<Lock, "key" | "mode" | "fencingToken" | "signal" | "throwIfLost"> &
  Partial<Pick<Lock, "certainFor">>;

/** A client, and the servers on which its locks rest. */
export interface Holder {
  readonly machine: Machine;
  readonly servers: readonly Server[];
  /** The number of servers that have to give it a lock. */
  readonly needed: number;
}

/** The time in which a client relies on a lock. */
export interface Section {
  readonly holder: Holder;
  readonly lock: WatchedLock;
  readonly owner: string;
  readonly limit: number;
  /** True if the call may have re-entered another section, whose hold and token it then shares. */
  readonly isNested?: boolean;
}

/** Ends the run. `check` names the kind of violation. */
export type Fail = (check: string, message: string, key?: string) => void;

/**
 * Checks the safety of every section. A lost lock never becomes certain again, so it is enough to check when a section
 * begins, when a server ends a hold, and when a paused client resumes.
 */
export class Monitor {
  /** The latest `limit` of each key that has had a section. */
  readonly limits: Map<string, number> = new Map();
  readonly #trace: Trace;
  readonly #fail: Fail;
  readonly #sections = new Set<Section>();
  /** The largest tokens that clients have seen for each key: of any lock, and of an exclusive one. */
  readonly #tokens = new Map<string, { any: FencingToken; exclusive: FencingToken }>();
  /** The holds that were evicted or forgotten, and whose owners need not know that yet. */
  readonly #exemptHolds = new Set<Hold>();
  /** The claims whose holds were evicted or forgotten. Only their releases may report a loss. */
  readonly #ousted = new Set<Claimant>();
  readonly #releaseListeners = new Map<string, () => void>();
  readonly #changeListeners = new Set<() => void>();
  /** Whether the scenario causes such losses. It then has to give each call an owner of its own. */
  #allowsForcedLosses = false;
  #sectionCount = 0;

  constructor(trace: Trace, fail: Fail) {
    this.#trace = trace;
    this.#fail = fail;
  }

  get sectionCount(): number {
    return this.#sectionCount;
  }

  /** From now on, the owner of a hold that is evicted or forgotten may learn of it late, as the manual says. */
  allowForcedLosses(): void {
    this.#allowsForcedLosses = true;
  }

  /** Calls back when a server gets the release of a hold of this owner. Returns the function that stops that. */
  onRelease(owner: string, listener: () => void): () => void {
    this.#releaseListeners.set(owner, listener);
    return () => this.#releaseListeners.delete(owner);
  }

  /** Calls back whenever a server ends or downgrades a hold. Returns the function that stops that. */
  onChange(listener: () => void): () => void {
    this.#changeListeners.add(listener);
    return () => this.#changeListeners.delete(listener);
  }

  /** Begins a section, and returns the function that ends it. Call that before the lock is given up. */
  enter(section: Section): () => void {
    const { holder, lock, owner, limit } = section;
    this.#trace.add(`${owner} enters, ${lock.mode}, token ${lock.fencingToken}`, lock.key);
    this.#sectionCount += 1;
    this.limits.set(lock.key, limit);
    // Right after a pause, the timer of the signal may not have run yet. Only `throwIfLost` is exact then.
    const isKnownAsLost = holder.machine.isResuming && !isCertain(lock);
    if (!isKnownAsLost && this.#reliesOnLock(section)) {
      this.#checkBacking(section);
      if (!section.isNested) {
        this.#checkExclusion(section);
        this.#checkToken(section);
      }
      this.#checkPromisedTime(section);
    }
    this.#sections.add(section);
    lock.signal.addEventListener("abort", () => {
      if (this.#sections.has(section)) this.#trace.add(`${owner} is told: ${lock.signal.reason}`, lock.key);
    });
    return () => {
      if (!this.#sections.delete(section)) return;
      if (this.#reliesOnLock(section)) this.#checkPromisedTime(section);
      this.#trace.add(`${owner} leaves`, lock.key);
    };
  }

  holdChanged(server: Machine, hold: Hold, change: Change): void {
    const { key, owner } = hold.claimant.request;
    if (change === "evicted" || change === "forgotten") {
      this.#ousted.add(hold.claimant);
      if (this.#allowsForcedLosses) this.#exempt(server, hold);
    }
    if (change === "released") this.#releaseListeners.get(owner)?.();
    for (const listener of this.#changeListeners) listener();
    this.#checkSectionsOf(key);
  }

  /** Returns the owner's claims whose holds were evicted or forgotten. */
  oustedClaims(key: string, owner: string): readonly Claimant[] {
    return [...this.#ousted].filter(({ request }) => request.key === key && request.owner === owner);
  }

  /** No network fault, pause or expiry excuses a loss that a release reports. */
  checkReportedLoss({ key, owner, reason }: LockEvents["lost"]): void {
    if (!reason.message.endsWith("when it was released") || this.oustedClaims(key, owner).length > 0) return;
    this.#fail("false alarm", `${owner} is told at its release of a loss that did not happen`, key);
  }

  /** No timer has run yet, so the signal may be late. But `throwIfLost` has to be exact. */
  resumed(machine: Machine): void {
    for (const section of this.#sections) {
      const { holder, lock, owner } = section;
      if (holder.machine !== machine || !this.#reliesOnLock(section) || isBacked(section)) continue;
      if (isCertain(lock)) this.#fail("certainty", `${owner} is certain of a lock that it lost in a pause`, lock.key);
    }
  }

  /**
   * The owner's next renewal may get lost, but it has to know by the time its lease would have expired. A session has
   * no such bound, because heartbeats keep it certain without a renewal.
   */
  #exempt(server: Machine, hold: Hold): void {
    this.#exemptHolds.add(hold);
    if (hold.expiresAt === undefined) return;
    server.after(Math.max(0, hold.expiresAt - server.now), () => {
      this.#exemptHolds.delete(hold);
      this.#checkSectionsOf(hold.claimant.request.key);
    });
  }

  #reliesOnLock({ holder: { machine }, lock, owner }: Section): boolean {
    const isExempt = [...this.#exemptHolds].some(({ claimant }) => claimant.request.owner === owner);
    return !lock.signal.aborted && !machine.hasCrashed && !machine.isPaused && !isExempt;
  }

  #checkSectionsOf(key: string): void {
    for (const section of this.#sections) {
      if (section.lock.key === key && this.#reliesOnLock(section)) this.#checkBacking(section);
    }
  }

  #checkBacking(section: Section): void {
    if (isBacked(section)) return;
    const { owner, lock } = section;
    this.#fail("certainty", `the backend does not give ${owner} its lock, and its signal has not aborted`, lock.key);
  }

  /** Finds a lease that the client overestimates, even if no outage lets it expire. Runs on the client's machine. */
  #checkPromisedTime(section: Section): void {
    const { holder, lock, owner } = section;
    const promisedMs = holder.machine.toTrueMs(lock.certainFor?.() ?? 0);
    const leaseMs = remainingLeaseMs(section);
    if (promisedMs <= leaseMs) return;
    const times = `${promisedMs.toFixed(0)} ms, but its lease ends in ${leaseMs.toFixed(0)} ms`;
    this.#fail("certainty", `${owner} is certain for ${times}`, lock.key);
  }

  #checkExclusion({ lock, owner, limit }: Section): void {
    const others = [...this.#sections].filter(
      (other) => other.lock.key === lock.key && !other.isNested && this.#reliesOnLock(other),
    );
    // A later grant with a larger limit may have reached its client first.
    const limits = [limit, ...others.map((one) => one.limit)];
    const room = limits.includes(1) ? 1 : Math.max(...limits);
    const fits = lock.mode === "shared" ? others.every((one) => one.lock.mode === "shared") : others.length < room;
    if (!fits) this.#fail("exclusion", `${owner} enters beside ${others.map((one) => one.owner).join()}`, lock.key);
  }

  /** Tokens say nothing about the order among readers, or among permits. */
  #checkToken({ lock: { key, mode, fencingToken }, owner, limit }: Section): void {
    if (limit > 1) return;
    const seen = this.#tokens.get(key) ?? { any: -1n, exclusive: -1n };
    const floor = mode === "exclusive" ? seen.any : seen.exclusive;
    if (fencingToken <= floor) this.#fail("tokens", `${owner} gets token ${fencingToken} after ${floor}`, key);
    if (fencingToken > seen.any) seen.any = fencingToken;
    if (mode === "exclusive") seen.exclusive = fencingToken;
    this.#tokens.set(key, seen);
  }
}

/** Returns the holds that a server has for an owner. */
export function holdsOfOwner(server: Server, key: string, owner: string): readonly Hold[] {
  return server.holdsOf(key).filter(({ claimant }) => claimant.request.owner === owner);
}

/** True if enough servers give the section its lock. */
export function isBacked({ holder, lock, owner }: Section): boolean {
  const givesLock = (server: Server): boolean =>
    holdsOfOwner(server, lock.key, owner).some(({ mode }) => mode === "exclusive" || lock.mode === "shared");
  return holder.servers.filter(givesLock).length >= holder.needed;
}

/** Returns the true time for which enough servers keep the lock without a renewal. A session sets no limit. */
function remainingLeaseMs({ holder, lock, owner }: Section): number {
  const perServer = holder.servers.map((server) => {
    const { machine } = server;
    const expiries = holdsOfOwner(server, lock.key, owner).map(({ expiresAt = Infinity }) => expiresAt);
    return machine.toTrueMs(Math.max(machine.now, ...expiries) - machine.now);
  });
  return perServer.toSorted((one, other) => other - one)[holder.needed - 1] ?? 0;
}

/** Reads the clock, so it has to run on the machine of the holder. */
function isCertain(lock: WatchedLock): boolean {
  try {
    lock.throwIfLost();
    return true;
  } catch {
    return false;
  }
}
