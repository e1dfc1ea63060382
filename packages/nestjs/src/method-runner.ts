import { type AcquireOptions, LockClosedError } from "@dlock/core";
import { delay, monotonicNow } from "@dlock/core/adapter";
import { once, type OnceOptions, runNow } from "@dlock/core/recipes";
import type { OnApplicationShutdown, OnModuleDestroy, OnModuleInit } from "@nestjs/common";
import type { ModulesContainer } from "@nestjs/core";
import { runWithLock } from "./current-lock.js";
import { checkJobs } from "./jobs.js";
import type { Locks } from "./locks.js";
import { optionsForTick } from "./schedule.js";

/** Runs the decorated methods of one application under their locks, and ends them when the application shuts down. */
export class MethodRunner implements OnModuleInit, OnModuleDestroy, OnApplicationShutdown {
  readonly #locks: Locks;
  readonly #modules: ModulesContainer;
  readonly #grace: number;
  readonly #jobs = new Set<Promise<unknown>>();
  /** Monotonic ms at which the grace is over. Set when the shutdown begins. */
  #deadline: number | undefined;

  constructor(locks: Locks, modules: ModulesContainer, grace: number) {
    this.#locks = locks;
    this.#modules = modules;
    this.#grace = grace;
  }

  withLock(key: string, options: AcquireOptions, body: () => unknown): Promise<unknown> {
    return this.#locks.withLock(key, options, (lock) => runWithLock(lock, body));
  }

  /** `method`: the function that the scheduler calls, with its metadata. */
  async once(key: string, options: OnceOptions, method: object, body: () => unknown): Promise<unknown> {
    // The scheduler stops later than this module. Another copy takes the tick.
    if (this.#deadline !== undefined) return undefined;
    const terms = optionsForTick(options, method, this.#modules);
    let hasBegun = false;
    const job = once(this.#locks, key, terms, (lock) => {
      hasBegun = true;
      return runWithLock(lock, body);
    });
    this.#jobs.add(job);
    try {
      return (await job)?.result;
    } catch (error) {
      if (!hasBegun && this.#deadline !== undefined && error instanceof LockClosedError) return undefined;
      throw error;
    } finally {
      this.#jobs.delete(job);
    }
  }

  async runNow(key: string, { ttl, maxHold, owner }: OnceOptions, body: () => unknown): Promise<unknown> {
    // Unlike a tick, this call is not made in any other instance, so it must not end silently.
    if (this.#deadline !== undefined) throw new LockClosedError(key);
    const job = runNow(this.#locks, key, { ttl, maxHold, owner }, (lock) => runWithLock(lock, body));
    this.#jobs.add(job);
    return job.finally(() => this.#jobs.delete(job));
  }

  onModuleInit(): void {
    checkJobs(this.#modules);
  }

  /** The first hook of a shutdown: starts no further job, and waits for those that run. */
  async onModuleDestroy(): Promise<void> {
    const drained = new AbortController();
    void Promise.allSettled(this.#jobs).then(() => drained.abort());
    await delay(this.#graceLeft(), { background: false, signal: drained.signal });
  }

  /** The last hook: the HTTP server has answered its requests, which may have needed locks. */
  async onApplicationShutdown(): Promise<void> {
    await this.#locks.close({ grace: this.#graceLeft() });
  }

  #graceLeft(): number {
    this.#deadline ??= monotonicNow() + this.#grace;
    return Math.max(0, this.#deadline - monotonicNow());
  }
}
