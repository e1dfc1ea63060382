const codes = ["LOCK_TIMEOUT", "LOCK_LOST", "LOCK_REENTRY", "LOCK_BACKEND", "LOCK_CLOSED", "LOCK_CONFIG"] as const;

/** The `code` of every error of dlock. */
export type LockErrorCode = (typeof codes)[number];

/** True for the codes of dlock only: errors of others may have codes that begin in the same way. */
export function isLockErrorCode(code: unknown): code is LockErrorCode {
  return codes.includes(code as LockErrorCode);
}
