import { AsyncLocalStorage } from "node:async_hooks";
import type { LockRequest } from "../api/lock-request.js";
import { LockConfigError, LockReentryError } from "../errors/errors.js";
import { downgradeForReaders } from "../holds/downgrade.js";
import type { HoldContext } from "../holds/hold-context.js";
import type { Hold } from "../holds/hold.js";
import { LockHandle } from "../holds/lock-handle.js";
import { monotonicNow } from "../time/clock.js";
import { DeadlineTimer } from "../time/deadline-timer.js";
import { selfDeadlock } from "../warnings/self-deadlock.js";
import type { Waiter } from "./waiter.js";

const sections = new AsyncLocalStorage<Section | undefined>();
/** The section that let each call share its hold. It may be over when the call's own section begins. */
const admitting = new WeakMap<LockHandle, Section>();

/**
 * A task that runs while its lock is held, as `withLock` runs it. Calls inside it for the same key share its hold: one
 * after the other, first come first served, and readers side by side.
 */
export class Section {
  readonly lock: LockHandle;
  #outer: Section | undefined;
  #parent: Section | undefined;
  /** Made for the first of them. */
  #waiters: Set<Waiter> | undefined;
  /** Set while somebody waits. */
  #holdEnded: (() => void) | undefined;
  /** The number of locks that calls in this section have, and calls in sections inside it. */
  #shares = 0;

  constructor(lock: LockHandle, outer: Section | undefined) {
    this.lock = lock;
    this.#outer = outer;
    this.#parent = admitting.get(lock);
    lock.hold.isLent = false;
  }

  /** The section that this one was started in, as long as it lasts, or the one around that. */
  get outer(): Section | undefined {
    // Sections that start their successors must not keep all their predecessors in memory.
    while (this.#outer?.lock.ended) this.#outer = this.#outer.#outer;
    return this.#outer;
  }

  /** The section around this one that shares its hold, and in which somebody waits or may wait. */
  get #sharing(): Section | undefined {
    while (this.#parent?.lock.ended && !this.#parent.#waiters?.size) this.#parent = this.#parent.#parent;
    return this.#parent;
  }

  get hold(): Hold {
    return this.lock.hold;
  }

  /** Returns false for a single try that would wait for itself. Throws for any other call that may not share the hold. */
  admits({ key, mode, limit, alive, reentrant, once }: LockRequest): boolean {
    const upgrade = this.hold.mode === "shared" && mode === "exclusive";
    if (!reentrant || (upgrade && !once)) throw new LockReentryError(key, { upgrade });
    const used = this.hold.request.limit;
    if (used !== limit) throw new LockConfigError("limit", limit, `${used}, which the section around it uses`, key);
    this.hold.checkAlive(alive);
    return !upgrade;
  }

  /**
   * Shares the hold with the waiter, after those that came before it. A waiter with `waitTimeout` 0 does not wait for
   * them.
   */
  join(waiter: Waiter): void {
    if (this.#open) return this.#admit(waiter);
    const { emitter } = this.hold.context;
    waiter.reportContended(emitter);
    // A listener may have ended the wait, or released what it waits for.
    if (!waiter.waiting) return;
    if (this.#open) return this.#admit(waiter);
    if (waiter.request.waitTimeout === 0) return waiter.refuse();
    const suspicious = 2 * this.hold.keepAlive.ttl;
    const warning = new DeadlineTimer(() => emitter.warn(selfDeadlock(this.hold, suspicious)), { background: true });
    warning.set(monotonicNow() + suspicious);
    const waiters = (this.#waiters ??= new Set()).add(waiter);
    const writers = waiter.request.mode === "exclusive" ? 1 : 0;
    this.hold.writers += writers;
    waiter.left = () => {
      this.hold.writers -= writers;
      void downgradeForReaders(this.hold);
      warning.clear();
      waiters.delete(waiter);
      if (waiters.size === 0 && this.#holdEnded) this.hold.offEnd(this.#holdEnded);
    };
    if (waiters.size > 1) return;
    this.#holdEnded = () => this.#failAll();
    // After all that: the hold may have ended in this very moment.
    this.hold.onEnd(this.#holdEnded);
  }

  get #open(): boolean {
    return this.#shares === 0 || this.hold.mode === "shared";
  }

  #admit(waiter: Waiter): void {
    const { key, mode } = waiter.request;
    // Since the call came, the hold was downgraded.
    if (mode === "exclusive" && this.hold.mode === "shared") {
      return waiter.fail(new LockReentryError(key, { upgrade: true }));
    }
    waiter.take(() => {
      this.#enter();
      const lock = new LockHandle(this.hold, () => this.#leave(), mode);
      admitting.set(lock, this);
      return lock;
    });
  }

  #enter(): void {
    this.#shares++;
    const around = this.#sharing;
    if (around) around.#enter();
  }

  /** Those who wait in this section come before those who wait around it. */
  #leave(): void {
    this.#shares--;
    this.#admitNext();
    const around = this.#sharing;
    if (around) around.#leave();
  }

  #admitNext(): void {
    if (this.hold.keepAlive.ended) return this.#failAll();
    for (const waiter of this.#waiters ?? []) {
      if (!this.#open) return;
      this.#admit(waiter);
    }
  }

  /** The section keeps the hold for those who wait inside it: the hold ends before them only when it is lost. */
  #failAll(): void {
    for (const waiter of this.#waiters ?? []) waiter.fail(this.hold.keepAlive.loss());
  }
}

/** Runs the task as the section of `lock`: calls from inside can tell that they are inside. */
export function runInSection<Result>(lock: LockHandle, task: () => Result): Result {
  const outer = sections.getStore();
  return sections.run(new Section(lock, outer?.lock.ended ? outer.outer : outer), task);
}

/** Runs the task as if it were called from outside of all sections. Before Node 24, a promise keeps the section in memory that it was made in. */
export function runOutside<Result>(task: () => Result): Result {
  return sections.run(undefined, task);
}

/** Returns the holds of `context` whose sections the calling async context runs in. */
export function enclosingHolds(context: HoldContext): readonly Hold[] {
  const holds: Hold[] = [];
  for (let section = sections.getStore(); section !== undefined; section = section.outer) {
    if (section.hold.context === context && !section.lock.ended) holds.push(section.hold);
  }
  return holds;
}

/**
 * Returns the section of `key` that the calling async context runs in. A task that outlives its section holds nothing:
 * it gets `undefined`.
 */
export function enclosingSection(context: HoldContext, key: string): Section | undefined {
  for (let section = sections.getStore(); section !== undefined; section = section.outer) {
    // Read for every section: it notices a loss at once, before the call goes on with the signal of a lock that is lost.
    const { ended } = section.lock;
    if (!ended && section.hold.context === context && section.hold.key === key) return section;
  }
  return undefined;
}
