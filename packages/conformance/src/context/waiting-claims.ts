import assert from "node:assert/strict";
import type { FencingToken } from "@dlock/core";
import type { Claim } from "@dlock/core/adapter";
import { now, sleep } from "../time/clock.js";
import { handledLater, settledWithin } from "../time/deadlines.js";
import { Stopwatch } from "../time/stopwatch.js";
import type { TestContext } from "./context.js";
import { assertInTime } from "../time/timing-error.js";

/**
 * Starts `waitTurn` on each claim that has it. Returns a function that waits until all of those calls have returned.
 */
export function listenForTurn(
  context: TestContext,
  ...claims: readonly Claim[]
): (timeoutMs?: number) => Promise<void> {
  const controller = new AbortController();
  context.finally(() => controller.abort());
  const turns = claims.map((claim) => handledLater(Promise.resolve(claim.waitTurn?.(controller.signal))));
  return async (timeoutMs = context.slackMs) => {
    await settledWithin(timeoutMs, Promise.all(turns), "waitTurn");
  };
}

/**
 * Alternates `tryAcquire` and `waitTurn`, as core does, until the claim holds the lock. Rejects with a
 * `TimingError` after the timeout.
 */
export async function acquireInTurn(
  context: TestContext,
  claim: Claim,
  timeoutMs: number,
  what: string,
): Promise<FencingToken> {
  const stopwatch = new Stopwatch();
  for (;;) {
    const token = await context.tryAcquire(claim);
    if (token !== undefined) return token;
    const remainingMs = timeoutMs - (await stopwatch.elapsed());
    assertInTime(remainingMs > 0, `${what} was not acquired within ${Math.round(timeoutMs)} ms`);
    // Allow `waitTurn` at least `slackMs`, even if less time remains: a claim that is woken just before the timeout is
    // still in time, and gets one more attempt.
    if (claim.waitTurn) await listenForTurn(context, claim)(Math.max(remainingMs, context.slackMs));
    else await sleep(5);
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
  const remainingMs = Math.max(0, lifetimeMs + context.slackMs - (await stopwatch.elapsed()));
  await acquireInTurn(context, claim, remainingMs, "the lock of a dead holder");
}
