import { byKey, conflict, type Held } from "../history/hold.js";
import {
  confirmedAt,
  earliestGrantOf,
  mayBeGoneAt,
  type ObservedRun,
  type Violation,
  wasCutOff,
} from "../history/observed-run.js";

type Fenced = Held & { readonly token: bigint };

/** Faults move a clock by at most an hour in each direction, and tokens count microseconds. */
const maxStepBack = 2n * 3_600_000_000n;

/**
 * Finds fencing tokens that do not increase from one holder to the next. Readers are not ordered among themselves, and
 * neither are the holders of a semaphore.
 */
export function tokens(run: ObservedRun): readonly Violation[] {
  const fenced = run.held.filter((hold): hold is Fenced => hold.token !== undefined);
  return byKey(fenced).flatMap((held) => {
    let [highest, writer]: (Fenced | undefined)[] = [];
    const byToken = new Map<bigint, readonly Fenced[]>();
    return held.flatMap((hold) => {
      // Only an exclusive hold conflicts with itself.
      const before = conflict(hold, hold) ? highest : writer;
      const sameToken = byToken.get(hold.token) ?? [];
      const duplicate = sameToken.findLast((other) => !mayShareToken(run, other, hold));
      const found: Violation[] = [];
      if (before && before.token >= hold.token) found.push(violation(run, before, hold));
      // Holders without an order must still have different tokens.
      else if (duplicate) found.push(violation(run, duplicate, hold));
      byToken.set(hold.token, [...sameToken, hold]);
      // After an allowed step back, the order starts again. Otherwise that one excuse would cover all later holds.
      if (before && before.token >= hold.token && lostWithClock(run, before, hold)) {
        [highest, writer] = [undefined, undefined];
      }
      if (!highest || hold.token > highest.token) highest = hold;
      if (conflict(hold, hold) && (!writer || hold.token > writer.token)) writer = hold;
      return found;
    });
  });
}

/** One counter can issue a token that another has issued, but only until that acquisition has raised it. */
function mayShareToken({ combinesCounters }: ObservedRun, one: Fenced, other: Fenced): boolean {
  const firstResolvedAt = Math.min(one.resolvedAt ?? one.grantedAt, other.resolvedAt ?? other.grantedAt);
  return combinesCounters === true && Math.max(one.invokedAt, other.invokedAt) <= firstResolvedAt;
}

function violation(run: ObservedRun, before: Fenced, hold: Fenced): Violation {
  // This hold may really have been granted first, and then have been forgotten or have lost its connection. Its holder
  // made its first check only after the next holder had the lock, or got the forgotten claim by hand-off.
  const mayBeOutOfOrder = hold.token < before.token && earliestGrantOf(run, hold) < before.grantedAt;
  const mayHaveEnded = mayBeGoneAt(run, hold, hold.grantedAt) || wasCutOff(run, hold, before.grantedAt);
  return {
    checker: "tokens",
    key: hold.key,
    at: hold.grantedAt,
    what: `${hold.id} has token ${hold.token} after ${before.id} had ${before.token}`,
    holds: [before.id, hold.id],
    announced:
      run.guarantees.fencing === "best-effort" || (mayBeOutOfOrder && mayHaveEnded) || lostWithClock(run, before, hold),
  };
}

/**
 * Returns true if data was lost between the two grants and the clock was moved. Only then may a token repeat, or go
 * back by as much as the clock.
 */
function lostWithClock(run: ObservedRun, before: Fenced, hold: Fenced): boolean {
  const { guarantees, incidents, tokenLosingFaults, clockMovingFaults, ttl } = run;
  // A process keeps handing off tokens that it reserved earlier, until it notices that its lease is gone.
  const handedOffAt = before.grantedAt - (wasHandedOff(run, before) ? ttl : 0);
  // A holder may make its first check long after the backend has issued its token.
  const issuedAt = Math.min(handedOffAt, confirmedAt(run, before, before.grantedAt));
  return (
    guarantees.fencing === "unless-data-and-clock-lost" &&
    before.token - hold.token <= maxStepBack &&
    incidents.some(
      ({ fault, startedAt, healedAt }) =>
        tokenLosingFaults.includes(fault) && startedAt <= hold.grantedAt && healedAt >= issuedAt,
    ) &&
    incidents.some(({ fault, startedAt }) => clockMovingFaults.includes(fault) && startedAt <= hold.grantedAt)
  );
}

/**
 * The history does not record hand-offs. This infers one if the caller was waiting while its own process held the
 * preceding token.
 */
function wasHandedOff({ localHandoffs, holds }: ObservedRun, { proc, key, token, invokedAt }: Fenced): boolean {
  const last = holds.find((hold) => hold.proc === proc && hold.key === key && hold.token === token - 1n);
  return localHandoffs !== undefined && last?.releaseStartedAt !== undefined && invokedAt < last.releaseStartedAt;
}
