import { delay } from "@dlock/core/adapter";
import { pathBytes } from "../client/ephemeral-budget.js";
import { failedWith } from "../client/protocol/zookeeper-error.js";
import type { Session } from "../client/session.js";

/** ms between two attempts, at most. */
const longestPause = 60_000;

/** The paths of nodes below one lock node, each with the function that returns its bytes to the session's budget. */
type Siblings = Map<string, () => void>;

/** The nodes of each session that it may not remove, by their lock node. */
const stuckNodes = new WeakMap<Session, Map<string, Siblings>>();

/** Removes a node as soon as that is allowed. It ends with its session in any case. */
export function removeWhenAllowed(session: Session, path: string): void {
  const known = stuckNodes.get(session);
  const nodes = known ?? new Map<string, Siblings>();
  const lockPath = path.slice(0, path.lastIndexOf("/"));
  const siblings: Siblings = nodes.get(lockPath) ?? new Map();
  if (!siblings.has(path)) siblings.set(path, session.budget.reserve(pathBytes(path)));
  nodes.set(lockPath, siblings);
  stuckNodes.set(session, nodes);
  if (known === undefined) void removeAll(session, nodes);
}

async function removeAll(session: Session, nodes: Map<string, Siblings>): Promise<void> {
  for (let pause = 1_000; nodes.size > 0 && !session.lost.aborted; pause = Math.min(2 * pause, longestPause)) {
    await delay(pause, { background: true, signal: session.lost });
    for (const [lockPath, paths] of nodes) if (await removeThese(session, paths)) nodes.delete(lockPath);
  }
  stuckNodes.delete(session);
}

/** Resolves with false at the first one that may not be removed: the right is that of the lock node, and so the same for all. */
async function removeThese(session: Session, paths: Siblings): Promise<boolean> {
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
