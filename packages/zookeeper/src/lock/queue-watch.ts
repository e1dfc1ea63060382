import type { WakeUp } from "@dlock/core/adapter";
import type { QueueNode } from "./queue/queue-node.js";
import type { QueueSnapshot } from "./queue/queue-snapshot.js";
import { failedWith } from "../client/protocol/zookeeper-error.js";
import type { Session } from "../client/session.js";

/** A sentinel for watching all children of the lock node. No real node has an empty name. */
const anyNode = "";

/** The watch that wakes a waiting claim when it should read the queue again. */
export class QueueWatch {
  readonly #lockPath: string;
  readonly #wakeUp: WakeUp;
  readonly #onPersistentNode: (path: string) => void;
  /** The name of the watched node, or `anyNode`. */
  #watched: string | undefined;
  /** True if the session may still have this watch registered. */
  #wasSet = false;

  /** `onPersistentNode` is called with the path of a watched node that is not ephemeral and so never expires. */
  constructor(lockPath: string, wakeUp: WakeUp, onPersistentNode: (path: string) => void) {
    this.#lockPath = lockPath;
    this.#wakeUp = wakeUp;
    this.#onPersistentNode = onPersistentNode;
  }

  /**
   * Watches `node`, or all children of the lock node if it is `undefined`. Resolves with false if the node is gone.
   * This uses `getData`, because `exists` would also set a watch on a missing node, and that watch would leak.
   */
  async set(session: Session, node: string | undefined): Promise<boolean> {
    const name = node ?? anyNode;
    if (this.#watched === name) return true;
    this.#watched = name;
    this.#wasSet = true;
    try {
      if (name === anyNode) await session.getChildren(this.#lockPath, this.#onFired);
      else {
        const path = `${this.#lockPath}/${name}`;
        const { stat } = await session.getData(path, this.#onFired);
        if (stat.ephemeralOwner === 0n) this.#onPersistentNode(path);
      }
      return true;
    } catch (error) {
      this.#watched = undefined;
      if (failedWith(error, "NO_NODE")) return false;
      throw error;
    }
  }

  /**
   * Like `set`, but for a semaphore claim. It also resolves with false if any node `before` the claim is gone.
   *
   * The first waiter watches all children. Every other waiter watches its predecessor, which rewrites its data when it
   * gets a permit. If that write happened before the watch was set, an earlier node must be gone, and `readQueue`
   * detects that, because its listing follows the watch.
   */
  async setForPermit(
    session: Session,
    node: string | undefined,
    before: readonly QueueNode[],
    readQueue: () => Promise<QueueSnapshot>,
  ): Promise<boolean> {
    const [isSet, { nodes }] = await Promise.all([this.set(session, node), readQueue()]);
    const present = new Set(nodes.map(({ name }) => name));
    return isSet && before.every(({ name }) => present.has(name));
  }

  remove(session: Session): void {
    // `unwatch` scans all watches of the session, so skip it when possible.
    if (this.#wasSet) session.unwatch(this.#onFired);
    this.#watched = undefined;
  }

  readonly #onFired = (): void => {
    this.#watched = undefined;
    this.#wakeUp.now();
  };
}
