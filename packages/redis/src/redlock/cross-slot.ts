import { hashSlotOf } from "../client/keys/hash-slot.js";

/** The reply of a cluster, or the error of ioredis itself with `enableAutoPipelining`. */
const crossSlotPattern = /^CROSSSLOT |^All (?:the )?keys in .* should belong to the same slot/;

/** True if a cluster rejected a script because its keys are in different hash slots. No retry can succeed. */
export function isCrossSlot(error: unknown, resources: readonly string[]): boolean {
  if (!crossSlotPattern.test(String((error as Error | undefined)?.message))) return false;
  // ioredis fails a whole pipeline, so the error may be about another command of the application.
  return new Set(resources.map(String).map(hashSlotOf)).size > 1;
}

/** Replaces redlock's message, which applications read as "somebody holds the lock". */
export function crossSlotMessage(resources: readonly string[]): string {
  return `CROSSSLOT Redis Cluster cannot lock "${resources.join()}" together, because they are in different hash slots. Give them the same hash tag, as in "{order}:1" and "{order}:2".`;
}
