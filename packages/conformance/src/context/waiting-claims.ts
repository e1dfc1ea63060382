import assert from "node:assert/strict";
import type { Claim } from "@dlock/core/adapter";
import { now, sleep } from "../time/clock.js";
import { handledLater } from "../time/deadlines.js";
import { Stopwatch } from "../time/stopwatch.js";
import type { TestContext } from "./context.js";

/** Calls the claim's `waitTurn` if it has one, and aborts that call when the test ends. */
export function nextTurn(context: TestContext, claim: Claim): Promise<void> {
  const controller = new AbortController();
  context.finally(() => controller.abort());
  return handledLater(Promise.resolve(claim.waitTurn?.(controller.signal)));
}

/**
 * Starts `waitTurn` on each claim that has it. Returns a function that waits until all of those calls have returned.
 * Call that with a timeout if the turn comes by an expiry, and without one after a release.
 */
export function listenForTurn(
  context: TestContext,
  ...claims: readonly Claim[]
): (timeoutMs?: number) => Promise<void> {
  const turns = claims.map((claim) => nextTurn(context, claim));
  return async (timeoutMs) => {
    if (timeoutMs === undefined) await context.wokenWithin(context.slackMs, Promise.all(turns), "waitTurn");
    else await context.within(timeoutMs, Promise.all(turns), "waitTurn");
  };
}

/** Alternates `tryAcquire` and `waitTurn`, as core does, until the claim holds the lock or the test ends. */
export async function acquireInTurn(context: TestContext, claim: Claim): Promise<void> {
  const controller = new AbortController();
  context.finally(() => controller.abort());
  while (!controller.signal.aborted && (await context.tryAcquire(claim)) === undefined) {
    await claim.waitTurn?.(controller.signal);
    // A turn that is always due would otherwise keep the timers of an in-process backend from firing.
    await sleep(claim.waitTurn === undefined ? 5 : 0);
  }
}

/**
 * Asserts that a dead holder's lock stays taken until `expiresAt`, and that the claim then acquires it within
 * `lifetimeMs` plus `slackMs` of this call.
 */
export async function acquireAfterExpiry(
  context: TestContext,
  claim: Claim,
  expiresAt: number,
  lifetimeMs: number,
): Promise<void> {
  const stopwatch = new Stopwatch();
  // To allow for clock drift, core treats a lease as expired early, by 1% of its ttl plus 2 ms.
  for (
    const validUntil = expiresAt - lifetimeMs / 100 - 2;
    now() < validUntil;
    await sleep(Math.min(5, validUntil - now()))
  ) {
    const token = await context.tryAcquire(claim);
    if (token !== undefined) {
      return assert.ok(now() >= validUntil, `the lock was granted ${Math.round(validUntil - now())} ms too early`);
    }
  }
  const remainingMs = Math.max(0, lifetimeMs - (await stopwatch.elapsed())) + context.slackMs;
  await context.within(remainingMs, acquireInTurn(context, claim), "the lock of a dead holder");
}
