import type { OffsetNode, StoredOffset } from "../namespace/offset-node.js";
import type { Session } from "../../client/session.js";
import { type QueueNode, queueNodesIn } from "./queue-node.js";

/** The queue of one lock, with a fencing token offset that is at least as recent as the queue. */
export interface QueueSnapshot {
  /** Sorted by sequence number, which is not always the queue order: see `orderQueue`. */
  readonly nodes: readonly QueueNode[];
  readonly offset: StoredOffset | undefined;
}

/**
 * Reads a lock's queue, and the offset unless it is cached. The requests are sent synchronously.
 *
 * The offset must be read after the queue. A holder raises the offset before it leaves the queue, so a claim that no
 * longer sees that holder also sees the raised offset. An offset that is still cached when the children arrive is
 * equally recent, because the server sends watch events before the replies to later reads.
 */
export async function readQueue(session: Session, lockPath: string, offsetNode: OffsetNode): Promise<QueueSnapshot> {
  const listing = session.getChildren(lockPath);
  if (offsetNode.cached(session) === undefined) {
    const [{ children }, offset] = await Promise.all([listing, offsetNode.read(session)]);
    return { nodes: queueNodesIn(children), offset };
  }
  const { children } = await listing;
  return { nodes: queueNodesIn(children), offset: offsetNode.cached(session) ?? (await offsetNode.read(session)) };
}
