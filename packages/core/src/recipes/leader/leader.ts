import { internalOptions } from "../../api/internal-options.js";
import type { Lock } from "../../api/lock.js";
import type { Locks } from "../../api/locks.js";
import { holdersOf, scopeOf } from "../../locks/scope.js";
import { parseSectionArguments, type SectionArguments } from "../../locks/section-arguments.js";
import type { FencingToken } from "../../contract/fencing-token.js";
import type { HolderStatus } from "../../contract/lock-status.js";
import type { Signal } from "../../contract/signal.js";
import { isRetryable } from "../../errors/classify.js";
import { LockReentryError } from "../../errors/errors.js";
import { delay } from "../../time/delay.js";
import { Backoff } from "./backoff.js";
import { checkLeader, type LeaderOptions, type LeaderTaskOptions, type Settings } from "./leader-options.js";
import { runUntilStopped } from "./run-until-stopped.js";
import { type LeaderTask, LeaderTerm, type LockTerm } from "./term.js";

/** One process's handle on a leader election. */
export interface Election {
  /** Never set. It makes `await leader(locks, name)` a type error, because that would not wait for a term. */
  readonly then?: (passATaskToLeader: never) => never;
  /**
   * Campaigns for leadership, and yields a term each time this process wins. The term is resigned at the end of the
   * loop body, and the iteration ends when `signal` aborts. Transient backend failures are retried. Rejects with
   * `LockClosedError` or any other non-retryable error.
   */
  terms(options?: { readonly signal?: Signal | undefined }): AsyncIterableIterator<LockTerm>;
  /** Resolves with the current leader, or with `undefined` if there is none. */
  current(): Promise<HolderStatus | undefined>;
  /**
   * Yields the current leader, and then each change of leader, until `signal` aborts. Yields `undefined` when there is
   * no leader.
   */
  observe(options?: { readonly signal?: Signal | undefined }): AsyncIterableIterator<HolderStatus | undefined>;
}

/**
 * Runs `task` whenever this process is the leader among all that use the same `name`, until `options.signal` aborts or
 * the locks are closed. Then it waits for the task and, after `close`, for all other locked work, and resolves. It
 * rejects only if it cannot campaign.
 *
 * If the task fails or returns before `term.signal` aborts, or the lock is lost, dlock warns with `STEPPED_DOWN`, and
 * campaigns again after `retry`. While the task keeps failing or returning early, that pause doubles up to the `ttl`.
 *
 * @example
 * ```ts
 * import { setTimeout as sleep } from "node:timers/promises";
 * import { leader } from "@dlock/core/recipes";
 *
 * await leader(locks, "scheduler", async (term) => {
 *   while (!term.signal.aborted) {
 *     console.log("Leading with token", term.fencingToken);
 *     await sleep(1_000);
 *   }
 * });
 * ```
 */
export function leader(locks: Locks, name: string, task: LeaderTask): Promise<void>;
/** The same with options. */
export function leader(locks: Locks, name: string, options: LeaderTaskOptions, task: LeaderTask): Promise<void>;
/** Without a task, returns the election, to observe it or to iterate over its terms. Throws `LockConfigError`. */
export function leader(locks: Locks, name: string, options?: LeaderOptions): Election;
export function leader(locks: Locks, name: string, ...rest: readonly unknown[]): Election | Promise<void> {
  // `lead` checks these arguments.
  if (rest.length > 1 || typeof rest[0] === "function") return lead(locks, name, rest as LeadArguments);
  const settings = checkLeader(locks, name, rest[0] as LeaderOptions | undefined);
  const current = async () => (await holdersOf(locks, name))[0];
  return {
    terms: ({ signal } = {}) => campaign(locks, name, settings, signal),
    current,
    observe: ({ signal } = {}) => observe(current, settings.retry, signal),
  };
}

type LeadArguments = SectionArguments<LeaderTaskOptions, LeaderTask>;

async function lead(locks: Locks, name: string, rest: LeadArguments): Promise<void> {
  const { options, task } = parseSectionArguments("leader", name, rest);
  const settings = checkLeader(locks, name, options, "signal");
  const backoff = new Backoff(settings);
  await runUntilStopped(locks, options?.signal, async (stop) => {
    for await (const term of campaign(locks, name, settings, stop)) {
      const outcome = await LeaderTerm.run(term, task, stop);
      // Resign first, so that another process leads during the pause.
      await term.resign();
      await delay(backoff.pauseAfter(outcome), { background: false, signal: stop });
    }
  });
}

async function* campaign(
  locks: Locks,
  name: string,
  settings: Settings,
  signal: Signal | undefined,
): AsyncGenerator<LeaderTerm, void, void> {
  const { lease, givenTtl, retry, owner } = settings;
  const internal = { [internalOptions]: { givenTtl, isLongLived: true, mayOutlastTransaction: true } };
  while (!signal?.aborted) {
    let lock: Lock;
    try {
      // Neither a campaign nor a term has a time limit, whatever defaults `createLocks` has set.
      const unlimited = { waitTimeout: Number.POSITIVE_INFINITY, maxHold: Number.POSITIVE_INFINITY };
      lock = await locks.acquire(name, { ttl: lease, owner, signal, ...unlimited, ...internal });
    } catch (error) {
      if (signal?.aborted) return;
      if (
        error instanceof LockReentryError &&
        error.key &&
        scopeOf(locks)?.coordinator.reentry.isInsideSection(error.key)
      ) {
        const message = `"${error.key}" is already held by the enclosing task, so a campaign for it could deadlock. Start the leader outside that task, or give the election another name.`;
        throw new LockReentryError(error.key, { message });
      }
      if (!isRetryable(error)) throw error;
      await delay(retry, { background: false, signal });
      continue;
    }
    const term = new LeaderTerm(lock, settings);
    try {
      yield term;
    } finally {
      await term.resign();
    }
  }
}

async function* observe(
  current: () => Promise<HolderStatus | undefined>,
  intervalMs: number,
  signal: Signal | undefined,
): AsyncGenerator<HolderStatus | undefined, void, void> {
  let last: FencingToken | undefined | "not polled yet" = "not polled yet";
  while (!signal?.aborted) {
    try {
      const holder = await current();
      if (holder?.fencingToken !== last) {
        last = holder?.fencingToken;
        yield holder;
      }
    } catch (error) {
      if (!isRetryable(error)) throw error;
    }
    await delay(intervalMs, { background: false, signal });
  }
}
