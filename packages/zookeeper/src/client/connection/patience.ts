/** What the client knows about the servers when it chooses a reply timeout. */
interface Circumstances {
  /** The session timeout. */
  readonly timeout: number;
  /** The number of server addresses. */
  readonly servers: number;
  /** The duration of the slowest step of the last login. */
  readonly slowestStep: number;
}

/**
 * Returns how long to wait for a reply before failing over to another server. The result is `defaultMs`, shortened for
 * a short session timeout and lengthened for slow servers. As in ZooKeeper's Java client, it never exceeds two thirds
 * of the session timeout.
 */
export function patienceWith(usual: number, { timeout, servers, slowestStep }: Circumstances): number {
  // Leave enough time for another server to keep the session alive. Even a single address may lead to several servers.
  const share = timeout * (servers > 1 ? 3 / 8 : 1 / 2);
  return Math.min((2 / 3) * timeout, Math.max(Math.min(usual, share), 3 * slowestStep));
}
