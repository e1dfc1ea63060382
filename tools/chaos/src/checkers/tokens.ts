import { byKey, conflict, type Held } from "../history/hold.js";
import { mayBeForgotten, type ObservedRun, type Violation } from "../history/observed-run.js";

/** Finds tokens that do not grow from one holder to the next. Readers, and holders of a semaphore, have no order among themselves. */
export function tokens(run: ObservedRun): readonly Violation[] {
  return byKey(run.held).flatMap((held) => {
    let [highest, writer]: (Held | undefined)[] = [];
    const known = new Map<bigint, Held>();
    return held.flatMap((hold) => {
      const before = conflict(hold, hold) ? highest : writer;
      const twin = known.get(hold.token);
      const found: Violation[] = [];
      if (before && before.token >= hold.token) found.push(violation(run, before, hold));
      // Holders without an order must still have different tokens.
      else if (twin) found.push(violation(run, twin, hold));
      known.set(hold.token, hold);
      if (!highest || hold.token > highest.token) highest = hold;
      if (conflict(hold, hold) && (!writer || hold.token > writer.token)) writer = hold;
      return found;
    });
  });
}

function violation(run: ObservedRun, before: Held, hold: Held): Violation {
  // This hold came first and was forgotten; its holder first checked it when the next one already held the lock.
  const late = hold.token < before.token && hold.invoked < before.granted;
  return {
    checker: "tokens",
    key: hold.key,
    at: hold.granted,
    what: `${hold.id} has token ${hold.token} after ${before.id} had ${before.token}`,
    holds: [before.id, hold.id],
    announced:
      run.guarantees.fencing === "best-effort" ||
      (late && mayBeForgotten(run, hold.invoked, hold.granted)) ||
      lostWithClock(run, before, hold),
  };
}

/** The only case in which a token may be given again: the data was lost in between, and the clock was moved. */
function lostWithClock(run: ObservedRun, before: Held, hold: Held): boolean {
  const { guarantees, incidents, losingTokens, movingClock, ttl } = run;
  // A process hands on tokens that the backend gave it earlier, until it learns that its lease is gone.
  const given = before.granted - (wasHandedOn(run, before) ? ttl : 0);
  return (
    guarantees.fencing === "unless-data-and-clock-lost" &&
    incidents.some(
      ({ fault, begun, healed }) => losingTokens.includes(fault) && begun <= hold.granted && healed >= given,
    ) &&
    incidents.some(({ fault, begun }) => movingClock.includes(fault) && begun <= hold.granted)
  );
}

/** A history does not record hand-offs. Their sign is a caller that waited while its process held the token before its own. */
function wasHandedOn({ localHandoffs, holds }: ObservedRun, { proc, key, token, invoked }: Held): boolean {
  const last = holds.find((hold) => hold.proc === proc && hold.key === key && hold.token === token - 1n);
  return localHandoffs !== undefined && last?.releaseStarted !== undefined && invoked < last.releaseStarted;
}
