/**
 * When a session ends, ZooKeeper writes the paths of all its ephemeral nodes into one transaction. A server cannot read a transaction
 * of more than twice `jute.maxbuffer`, 2 MiB by default, and then does not start again (ZOOKEEPER-4306). Half of that leaves room for
 * the nodes that a restore from a backup brings back.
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

  /** Counts the bytes until the returned function is first called. The caller checks `fits` before it creates a node. */
  reserve(bytes: number): () => void {
    let reserved = bytes;
    this.#reservedBytes += reserved;
    return () => {
      this.#reservedBytes -= reserved;
      reserved = 0;
    };
  }
}

/** Returns the size of a path in a transaction, where four bytes with its length precede it. */
export function pathBytes(path: string): number {
  return 4 + Buffer.byteLength(path);
}
