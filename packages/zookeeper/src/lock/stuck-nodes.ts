import { delay } from "@dlock/core/adapter";
import { pathBytes } from "../client/ephemeral-budget.js";
import { failedWith } from "../client/protocol/zookeeper-error.js";
import type { Session } from "../client/session.js";

/** Maps the paths under one lock node to the functions that return their bytes to the session's budget. */
type Siblings = Map<string, () => void>;

const maxBackoffMs = 60_000;
/** The nodes that a session has no permission to delete, grouped by lock node. */
const stuckNodes = new WeakMap<Session, Map<string, Siblings>>();

/**
 * Retries deleting a node with exponential backoff until the ACL allows it. At the latest, the node goes with its
 * session.
 */
export function removeWhenAllowed(session: Session, path: string): void {
  const known = stuckNodes.get(session);
  const nodes = known ?? new Map<string, Siblings>();
  const lockPath = path.slice(0, path.lastIndexOf("/"));
  const siblings = nodes.getOrInsertComputed(lockPath, () => new Map());
  siblings.getOrInsertComputed(path, () => session.budget.reserve(pathBytes(path)));
  stuckNodes.set(session, nodes);
  if (known === undefined) void removeAll(session, nodes);
}

async function removeAll(session: Session, nodes: Map<string, Siblings>): Promise<void> {
  for (
    let backoffMs = 1_000;
    nodes.size > 0 && !session.lost.aborted;
    backoffMs = Math.min(2 * backoffMs, maxBackoffMs)
  ) {
    await delay(backoffMs, { background: true, signal: session.lost });
    for (const [lockPath, paths] of nodes) {
      const areAllRemoved = await removeSiblings(session, paths);
      if (areAllRemoved) nodes.delete(lockPath);
    }
  }
  stuckNodes.delete(session);
}

/** Stops and resolves with false at the first failure, because the lock node's ACL applies to all its children. */
async function removeSiblings(session: Session, paths: Siblings): Promise<boolean> {
  for (const [path, freeBytes] of paths) {
    try {
      await session.delete(path, -1);
    } catch (error) {
      if (!failedWith(error, "NO_NODE")) return false;
    }
    paths.delete(path);
    freeBytes();
  }
  return true;
}
