import type { LockRequest } from "../../api/lock-request.js";
import { gateTag, markTag, queueTag } from "../../contract/mark-key.js";
import type { ProviderNotice } from "../../contract/provider.js";

/** True if the application chose a key that one of dlock's helper locks can have. */
export function hasReservedKey({ key, internal }: LockRequest): boolean {
  return key.endsWith(markTag) || key.endsWith(queueTag) || (key.endsWith(gateTag) && !internal.isHelperLock);
}

export function reservedKeyWarning(key: string): ProviderNotice {
  const message = `"${key}" ends like one of dlock's own locks, so it can block the jobs, permits or waiters of another key, or be blocked by them. Use a key that does not end in "${gateTag}", "${markTag}" or "${queueTag}".`;
  return { code: "RESERVED_KEY", message, key };
}
