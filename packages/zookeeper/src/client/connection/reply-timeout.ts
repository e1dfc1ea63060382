/** What the client knows about the servers when it chooses a reply timeout. */
interface TimeoutInputs {
  /** The session timeout. */
  readonly timeoutMs: number;
  /** The number of server addresses. */
  readonly addressCount: number;
  /** The duration of the slowest step of the last login. */
  readonly slowestStepMs: number;
}

/**
 * Returns how long to wait for a reply before failing over to another server. The result is `defaultMs`, shortened for
 * a short session timeout and lengthened for slow servers. As in ZooKeeper's Java client, it never exceeds two thirds
 * of the session timeout.
 */
export function adaptiveReplyTimeoutMs(
  defaultMs: number,
  { timeoutMs, addressCount, slowestStepMs }: TimeoutInputs,
): number {
  // Leave enough time for another server to keep the session alive. Even a single address may lead to several servers.
  const shareMs = timeoutMs * (addressCount > 1 ? 3 / 8 : 1 / 2);
  return Math.min((2 / 3) * timeoutMs, Math.max(Math.min(defaultMs, shareMs), 3 * slowestStepMs));
}
