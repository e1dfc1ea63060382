import type { LockStatus } from "./lock-status.js";

/** Ends the key of the lock that marks a job's run as finished, and begins its owner label. */
export const markTag = "#dlock:finished";
/** A longer key of a job is cut, so that the key of its mark stays within the 1,024 bytes of a key. */
const maxJobKeyBytes = 1_024 - markTag.length;
const cutBytes = 900;

/** Ends the key of the gate lock under which `acquirePermits` collects the permits of a semaphore. */
export const gateTag = "#dlock:gate";

/** Returns the key of the semaphore for the key of a gate, and any other key unchanged. Both take the same route. */
export function withoutGateTag(key: string): string {
  return typeof key === "string" && key.endsWith(gateTag) ? key.slice(0, -gateTag.length) : key;
}

/** Returns the key of a job's mark. It begins with the job's key, so that prefixes and permissions cover both. */
export function markKeyOf(key: string): string {
  if (Buffer.byteLength(key) <= maxJobKeyBytes) return key + markTag;
  const hash = process.getBuiltinModule("node:crypto").createHash("sha256").update(key).digest("hex");
  return `${Buffer.from(key).toString("utf8", 0, cutBytes)}~${hash}${markTag}`;
}

/** Returns the key of the job for the key of a mark, and any other key unchanged. A mark belongs on the backend of its job. */
export function withoutMarkTag(key: string): string {
  // A key that is no string has to reach the provider, which refuses it with a typed error.
  return typeof key === "string" && key.endsWith(markTag) ? key.slice(0, -markTag.length) : key;
}

/** Returns true for the lock of a mark, which is bookkeeping and excludes no caller. */
export function isMark({ key, keyIsCut, holders }: LockStatus): boolean {
  return key.endsWith(markTag) || (keyIsCut === true && holders.some(({ owner }) => owner.startsWith(markTag)));
}
