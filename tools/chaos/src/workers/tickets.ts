import { type Lock, LockBackendError, type Locks } from "@dlock/core";
import { createTicket, resumeTicket, withTicket } from "@dlock/core/recipes";
import type { AttemptPlan } from "./plan.js";

/**
 * Turns the lock into a ticket and resumes that twice, as a queue that delivers a job twice would. The history records
 * all of this as part of the acquisition, so the checkers apply to the resumed lock unchanged.
 */
export async function passThroughTicket(locks: Locks, lock: Lock, plan: AttemptPlan, owner: string): Promise<Lock> {
  const { ttl, autoRenew, backendTimeout } = plan.options;
  const options = { ttl, autoRenew, backendTimeout, owner };
  async function deliver(ticket: string): Promise<Lock | undefined> {
    if (plan.transfer === "retried ticket") {
      const fail = (): Promise<never> => Promise.reject(new Error("The first attempt fails."));
      await Promise.allSettled([withTicket(locks, ticket, { ...options, retryTtl: lock.ttl }, fail)]);
    }
    return resumeTicket(locks, ticket, options);
  }
  const results = await createTicket(lock, { ttl: lock.ttl }).then(
    (ticket) => Promise.allSettled([deliver(ticket), deliver(ticket)]),
    () => [],
  );
  const resumed = results.map((result) => (result.status === "fulfilled" ? result.value : undefined));
  const [winner, duplicate] = resumed.filter((resumedLock) => resumedLock !== undefined);
  if (winner !== undefined && duplicate !== undefined) {
    // An uncaught error counts as a crashed worker, which fails the run.
    queueMicrotask(() => {
      throw new Error(`The ticket for "${plan.key}" was resumed twice.`);
    });
  }
  if (winner !== undefined) return winner;
  throw new LockBackendError("The lock did not survive its ticket.", { key: plan.key });
}
