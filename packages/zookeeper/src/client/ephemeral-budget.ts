/**
 * When a session ends, ZooKeeper writes the paths of all its ephemeral nodes into one transaction. If that transaction
 * exceeds twice `jute.maxbuffer` (a limit of 2 MiB by default), a server cannot read it and fails to restart
 * (ZOOKEEPER-4306). The budget is about half of that limit, to leave room for deleted nodes that reappear when a backup
 * is restored.
 */
export const maxSessionBytes = 1_000_000;

/** Counts the bytes that the ephemeral nodes of one session may add to the transaction that ends it. */
export class EphemeralBudget {
  #reservedBytes = 0;

  get isUnused(): boolean {
    return this.#reservedBytes === 0;
  }

  fits(bytes: number): boolean {
    return this.#reservedBytes + bytes <= maxSessionBytes;
  }

  /** Reserves the bytes and returns an idempotent function that frees them. Check `fits` before creating a node. */
  reserve(bytes: number): () => void {
    let reserved = bytes;
    this.#reservedBytes += reserved;
    return () => {
      this.#reservedBytes -= reserved;
      reserved = 0;
    };
  }
}

/** Returns the size of a path in a transaction, including its four-byte length prefix. */
export function pathBytes(path: string): number {
  return 4 + Buffer.byteLength(path);
}
