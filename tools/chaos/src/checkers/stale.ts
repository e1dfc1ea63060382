import type { RegisterName } from "../history/event.js";
import type { ObservedRun, Violation } from "../history/observed-run.js";

/** Finds writes of former holders that a register accepted after a write of a later holder. Tokens play no part in this check. */
export function staleWrites(run: ObservedRun, register: RegisterName): readonly Violation[] {
  const granted = new Map(run.held.map((hold) => [hold.id, hold.granted]));
  const latest = new Map<string, { readonly hold: string; readonly at: number }>();
  return run.events.flatMap((event) => {
    if (event.op !== "take" || event.register !== register) return [];
    const { key, hold, ts } = event;
    const at = granted.get(hold) ?? Number.NEGATIVE_INFINITY;
    const before = latest.get(key);
    if (!before || before.at <= at) {
      latest.set(key, { hold, at });
      return [];
    }
    const what = `the ${register} register took from ${hold} after it had taken from ${before.hold}, a later holder`;
    return [{ checker: "stale", key, at: ts, what, holds: [before.hold, hold], announced: false }];
  });
}

/** Finds such writes in the fenced register, where they must not occur. */
export function stale(run: ObservedRun): readonly Violation[] {
  return staleWrites(run, "fenced");
}
