/** How dlock exits: with a status, or by dying from a signal. */
export type Exit = number | NodeJS.Signals;

/** dlock's own exit statuses. Those from 124 up match the `timeout` command. */
export const exitStatus = {
  ok: 0,
  /** A negative result: the lock is held by another client, no hold was released, or a check failed. */
  no: 1,
  /** dlock terminated the command because the lock was lost. */
  lost: 124,
  failed: 125,
  cannotRun: 126,
  notFound: 127,
} as const;
