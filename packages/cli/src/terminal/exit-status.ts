/** How dlock ends: with a status, or by a signal. */
export type Exit = number | NodeJS.Signals;

/** The exit statuses of dlock itself. From 124 on they are those of `timeout`. */
export const exitStatus = {
  ok: 0,
  /** The answer is no: the lock is not free, no hold was ended, or a check failed. */
  no: 1,
  /** dlock ended the command, because the lock was lost. */
  lost: 124,
  failed: 125,
  cannotRun: 126,
  notFound: 127,
} as const;
