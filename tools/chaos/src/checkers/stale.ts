import type { RegisterName } from "../history/event.js";
import type { ObservedRun, Violation } from "../history/observed-run.js";

/**
 * Finds writes from a former holder that a register accepted after a write from a later holder. Holders are ordered by
 * their grant times, so the check does not rely on the tokens that it tests.
 */
export function staleWrites(run: ObservedRun, register: RegisterName): readonly Violation[] {
  const granted = new Map(run.held.map((hold) => [hold.id, hold.grantedAt]));
  const latest = new Map<string, { readonly hold: string; readonly at: number }>();
  return run.events.flatMap((event) => {
    if (event.op !== "take" || event.register !== register) return [];
    const { key, hold, ts } = event;
    const at = granted.get(hold);
    // A hold that was evicted before its first check has no known place in the order.
    if (at === undefined) return [];
    const before = latest.get(key);
    if (!before || before.at <= at) {
      latest.set(key, { hold, at });
      return [];
    }
    const what = `the ${register} register accepted a write from ${hold} after one from the later holder ${before.hold}`;
    return [{ checker: "stale", key, at: ts, what, holds: [before.hold, hold], announced: false }];
  });
}

/** Finds stale writes in the fenced register, which must never accept one. */
export function stale(run: ObservedRun): readonly Violation[] {
  return staleWrites(run, "fenced");
}
