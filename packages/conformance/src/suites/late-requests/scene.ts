import assert from "node:assert/strict";
import type { AcquireOptions, Lock, Locks } from "@dlock/core";
import type { TestContext } from "../../context/context.js";
import { now } from "../../time/clock.js";

/** The options that select an exclusive lock, a shared lock or a permit. */
export type Access = Pick<AcquireOptions, "mode" | "limit">;

/** Anything that a caller was told it holds. */
type Hold = Pick<Lock, "mode" | "certainFor">;

/**
 * The key and the two clients of one run of a story. It records what each client was told, and fails as soon as two
 * conflicting holds are both certain. That needs no assumption about timing, so a busy machine cannot cause a failure.
 */
export class Scene {
  readonly context: TestContext;
  readonly key: string;
  /** The client whose request is held back. */
  readonly client: Locks;
  /** A client with a healthy connection. */
  readonly rival: Locks;
  /** The client's latest lock, unless its call failed. */
  lock: Lock | undefined;
  ticket: string | undefined;
  /** The number of requests that the client has sent. */
  requestCount = 0;
  /** Runs before each request of the client, which waits for the returned promise. */
  beforeRequest: (() => Promise<unknown> | undefined) | undefined;
  readonly #limit: number;
  readonly #holds: Hold[] = [];
  readonly #rivalLocks: Lock[] = [];
  #leaseUntil = 0;

  constructor(context: TestContext, client: Locks, rival: Locks, { limit = 1 }: Access) {
    this.context = context;
    this.key = context.key();
    this.client = client;
    this.rival = rival;
    this.#limit = limit;
    this.#holds.push({ mode: "exclusive", certainFor: () => this.#leaseUntil - now() });
    context.finally(() => Promise.all(this.#rivalLocks.map((lock) => lock.release())));
  }

  /** True if one more exclusive holder or permit would be a violation. */
  get isFull(): boolean {
    return this.#certainHolds().length >= this.#limit;
  }

  /** Records a lock that was just granted to the client. */
  recordLock(lock: Lock | undefined): void {
    this.lock = lock;
    this.#record(lock);
  }

  /** Records the lease of a ticket, an id or a cooldown, which a call that began at `sentAt` has confirmed. */
  recordLease(sentAt: number, ttlMs: number): void {
    // Core allows for the same clock drift.
    this.#leaseUntil = Math.max(this.#leaseUntil, sentAt + 0.99 * ttlMs - 2);
    this.#assertCompatible();
  }

  /** Call this before a request that ends the recorded lease. */
  forgetLease(): void {
    this.#leaseUntil = 0;
  }

  /** Lets the rival make one attempt, and keep the lock if it gets it. */
  async tryRival(access: Access): Promise<Lock | undefined> {
    const lock = await this.rival.tryAcquire(this.key, access);
    if (lock !== undefined) this.#rivalLocks.push(lock);
    this.#record(lock);
    return lock;
  }

  /** Releases the rival's oldest lock. */
  async releaseRival(): Promise<void> {
    await this.#rivalLocks.shift()?.release();
  }

  /** Lets the rival ask for the lock in every mode, and return what it gets. */
  async probe(): Promise<void> {
    // A reader that comes and goes makes some backends recompute who holds the lock.
    if (this.#limit === 1 && this.rival.guarantees.modes.includes("shared")) {
      const reader = await this.tryRival({ mode: "shared" });
      await reader?.release();
    }
    const granted: (Lock | undefined)[] = [];
    while (granted.length < this.#limit) granted.push(await this.tryRival({ limit: this.#limit }));
    for (const lock of granted) await lock?.release();
  }

  #record(lock: Lock | undefined): void {
    if (lock !== undefined) this.#holds.push(lock);
    this.#assertCompatible();
  }

  #assertCompatible(): void {
    const modes = this.#certainHolds().map(({ mode }) => mode);
    if (modes.length <= this.#limit || modes.every((mode) => mode === "shared")) return;
    const message = `${modes.length} holders (${modes.join(", ")}) are certain of a lock that admits ${this.#limit}`;
    const error = new assert.AssertionError({ message });
    // The step may already have rejected with the backend error of a concurrent call.
    this.context.reportFailure(error);
    throw error;
  }

  #certainHolds(): readonly Hold[] {
    return this.#holds.filter((hold) => hold.certainFor() > 0);
  }
}
