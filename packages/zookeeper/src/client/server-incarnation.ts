/**
 * Identifies the period between two restarts of the servers. A session keeps the same object until it sees evidence of
 * a restart, so incarnations can be compared by identity.
 */
export interface ServerIncarnation {
  /**
   * The leader's epoch, or the start time of a standalone server. It is `undefined` if the server has lost
   * transactions, which means that it was restored from a backup at an unknown time.
   */
  readonly id: bigint | undefined;
}

/** What a session knows just after it has connected. */
interface ServerView {
  /** The last transaction that the new server has applied. */
  readonly zxid: bigint;
  /** The last transaction seen on the previous connection, or 0 on the first connection. */
  readonly lastZxid: bigint;
  readonly session: bigint;
}

/**
 * Returns `previous` if the servers have not restarted, and a new incarnation otherwise. A new session has no
 * `previous`.
 */
export function nextIncarnation(
  previous: ServerIncarnation | undefined,
  { zxid, lastZxid, session }: ServerView,
): ServerIncarnation {
  // The upper 32 bits of a zxid are the leader's epoch. Every restart of an ensemble elects a leader with a new epoch.
  const epoch = zxid >> 32n;
  if (previous !== undefined && epoch === lastZxid >> 32n && zxid > lastZxid) return previous;
  if (epoch > 0n) return { id: epoch };
  // A standalone server has no epoch, but its session ids contain its start time in the 40 bits above the lowest 16.
  return { id: previous === undefined ? BigInt.asUintN(40, session >> 16n) : undefined };
}
