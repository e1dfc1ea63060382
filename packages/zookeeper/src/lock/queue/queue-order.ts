import type { Stat } from "../../client/protocol/stat.js";
import type { Session } from "../../client/session.js";
import { isOrderedBySequence, type QueueNode, soleNodeName } from "./queue-node.js";

/** The number of nodes to read in the first batch. Each later batch is twice as large. */
const firstBatchSize = 16;

/** A subset of the queue, in queue order. */
interface OrderedPart {
  readonly nodes: readonly QueueNode[];
  readonly isComplete: boolean;
}

/** Sorts the queue in creation order: by sequence number, or by czxid once the server's counter has overflowed. */
export async function orderQueue(
  session: Session,
  lockPath: string,
  nodes: readonly QueueNode[],
): Promise<readonly QueueNode[]> {
  if (isOrderedBySequence(nodes)) return nodes;
  let ordered: readonly QueueNode[] = [];
  for await (const part of orderedParts(session, lockPath, nodes, 0)) ordered = part.nodes;
  return ordered;
}

/**
 * Yields growing, sorted subsets of a queue whose sequence numbers are unreliable. The first subset contains the node
 * at `index` and its nearest predecessors. If another client has created thousands of nodes with the same number, the
 * caller can stop as soon as a few of them show that its claim must wait.
 */
export async function* orderedParts(
  session: Session,
  lockPath: string,
  nodes: readonly QueueNode[],
  index: number,
): AsyncGenerator<OrderedPart, void, void> {
  const nearestFirst = [...nodes.slice(0, index + 1).toReversed(), ...nodes.slice(index + 1).toReversed()];
  const creationZxids = new Map<QueueNode, bigint>();
  for (let from = 0, size = firstBatchSize; from < nearestFirst.length; from += size, size *= 2) {
    const batch = nearestFirst.slice(from, from + size);
    const stats = await Promise.all(batch.map(({ name }) => session.exists(`${lockPath}/${name}`)));
    for (const [queueEntry, node] of batch.entries()) {
      const creationZxid = creationZxidOf(node, stats[queueEntry]);
      if (creationZxid !== undefined) creationZxids.set(node, creationZxid);
    }
    const ordered = [...creationZxids.keys()].toSorted((a, b) =>
      (creationZxids.get(a) ?? 0n) < (creationZxids.get(b) ?? 0n) ? -1 : 1,
    );
    yield { nodes: ordered, isComplete: from + size >= nearestFirst.length };
  }
}

/** Returns the zxid by which the node sorts, or `undefined` if the node is gone. */
function creationZxidOf({ name, replacedCzxid }: QueueNode, stat: Stat | undefined): bigint | undefined {
  return stat && (name === soleNodeName ? 0n : (replacedCzxid ?? stat.czxid));
}
