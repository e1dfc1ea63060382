import type { RegisterName } from "../history/event.js";
import type { Held } from "../history/hold.js";
import type { ObservedRun, Violation } from "../history/observed-run.js";

/**
 * Finds writes from a former holder that a register accepted after a later holder had tried to write. Holders are
 * ordered by their grant times, so the check does not rely on the tokens that it tests.
 */
export function staleWrites(run: ObservedRun, register: RegisterName): readonly Violation[] {
  const holds = new Map(run.held.map((hold) => [hold.id, hold]));
  /** By key, the latest holder whose write the register accepted, and the latest whose write it refused. */
  const latest = { take: new Map<string, Held>(), refuse: new Map<string, Held>() };
  return run.events.flatMap((event) => {
    if ((event.op !== "take" && event.op !== "refuse") || event.register !== register) return [];
    const { op, key, ts } = event;
    const hold = holds.get(event.hold);
    // A hold that was evicted before its first check has no known place in the order.
    if (hold === undefined) return [];
    const [accepted, refused] = [latest.take, latest.refuse].map((byKey) => {
      const other = byKey.get(key);
      return other !== undefined && other.grantedAt > hold.grantedAt ? other : undefined;
    });
    if ((op === "take" ? accepted : refused) === undefined) latest[op].set(key, hold);
    const later = accepted ?? refused;
    if (op === "refuse" || later === undefined) return [];
    const what = `the ${register} register accepted a write from ${hold.id} after one from the later holder ${later.id}`;
    // If the later holder was refused, it has the smaller token, and `tokens` judges whether that is allowed.
    return [{ checker: "stale", key, at: ts, what, holds: [later.id, hold.id], announced: accepted === undefined }];
  });
}

/** Finds stale writes in the fenced register. It may accept one only while the tokens have gone back. */
export function stale(run: ObservedRun): readonly Violation[] {
  return staleWrites(run, "fenced");
}
