import assert from "node:assert/strict";
import type { FencingToken } from "@dlock/core";
import type { Claim } from "@dlock/core/adapter";
import { now, sleep } from "../time/clock.js";
import { handledLater, settledWithin } from "../time/deadlines.js";
import { Stopwatch } from "../time/stopwatch.js";
import type { LawContext } from "./law-context.js";

/**
 * Starts `waitTurn` on each claim that has it. Returns a function that waits until all of those calls have returned.
 */
export function listenForTurn(context: LawContext, ...claims: readonly Claim[]): (timeout?: number) => Promise<void> {
  const over = new AbortController();
  context.finally(() => over.abort());
  const turns = claims.map((claim) => handledLater(Promise.resolve(claim.waitTurn?.(over.signal))));
  return async (timeout = context.slack) => {
    await settledWithin(timeout, Promise.all(turns), "waitTurn");
  };
}

/**
 * Alternates `tryAcquire` and `waitTurn`, as core does, until the claim holds the lock. Rejects with an
 * `AssertionError` after the timeout.
 */
export async function acquireInTurn(
  context: LawContext,
  claim: Claim,
  timeout: number,
  what: string,
): Promise<FencingToken> {
  const watch = new Stopwatch();
  for (;;) {
    const token = await context.tryAcquire(claim);
    if (token !== undefined) return token;
    const left = timeout - (await watch.elapsed());
    assert.ok(left > 0, `${what} was not acquired within ${Math.round(timeout)} ms`);
    // Wait for at least the slack. A claim that is woken at the last moment is still in time, and gets one more
    // attempt.
    if (claim.waitTurn) await listenForTurn(context, claim)(Math.max(left, context.slack));
    else await sleep(5);
  }
}

/**
 * Asserts that a dead holder's lock stays taken until `expiresAt`, and that the claim gets it soon after `lifetimeMs`
 * from now.
 */
export async function acquireAfterExpiry(
  context: LawContext,
  claim: Claim,
  end: number,
  lifetime: number,
): Promise<void> {
  const watch = new Stopwatch();
  // To allow for clock drift, core trusts a lease for 1% plus 2 ms less than its ttl.
  for (const sure = end - lifetime / 100 - 2; now() < sure; await sleep(Math.min(5, sure - now()))) {
    const token = await context.tryAcquire(claim);
    if (token !== undefined)
      return assert.ok(now() >= sure, `the lock was granted ${Math.round(sure - now())} ms too early`);
  }
  const left = Math.max(0, lifetime + context.slack - (await watch.elapsed()));
  await acquireInTurn(context, claim, left, "the lock of a dead holder");
}
