import { type ClaimRequest, limitConflict, type WakeUp } from "@dlock/core/adapter";
import type { Deployment } from "./namespace/deployment.js";
import type { Namespace } from "./namespace/namespace.js";
import { otherLibraryOf } from "./queue/markers.js";
import { type QueueNode, soleNodeName } from "./queue/queue-node.js";
import { type QueueSnapshot, readQueue } from "./queue/queue-snapshot.js";
import { findStanding } from "./queue/standing.js";
import { failedWith, ZooKeeperError } from "../client/protocol/zookeeper-error.js";
import type { NodeAcl } from "../client/node-client.js";
import type { Session } from "../client/session.js";
import type { ClaimNode } from "./claim-node.js";
import { QueueWatch } from "./queue-watch.js";

/** The queue changed while it was read: the claim has to look again. */
export const lookAgain: unique symbol = Symbol("look again");
const lockNodeMissing = Symbol("the lock node is missing");

/** The position of one claim in the queue of its lock: enters the queue, finds out if the claim holds, and watches the node that it waits for. */
export class QueuePosition {
  readonly #deployment: Deployment;
  readonly #wakeUp: WakeUp;
  readonly #namespace: Namespace;
  readonly #lockPath: string;
  readonly #request: ClaimRequest;
  readonly #node: ClaimNode;
  readonly #watch: QueueWatch;
  /** The czxid of the claim's node whose lock node nobody else may change. */
  #checkedFor: bigint | undefined;

  constructor(deployment: Deployment, lockPath: string, request: ClaimRequest, node: ClaimNode, wakeUp: WakeUp) {
    const { namespace } = deployment;
    const { key } = request;
    this.#deployment = deployment;
    this.#namespace = namespace;
    this.#lockPath = lockPath;
    this.#request = request;
    this.#node = node;
    this.#wakeUp = wakeUp;
    this.#watch = new QueueWatch(lockPath, this.#wakeUp, (path) => {
      const message = `"${key}" waits for ${path}, which belongs to no session, so it stays until somebody removes it: forceRelease does that where it holds the lock, or "delete ${path}" in ZooKeeper's shell`;
      deployment.notice("NODE_WITHOUT_SESSION", message, key, path);
    });
  }

  /**
   * Resolves with the queue if the claim holds the lock. Resolves with `undefined` if it has to wait; `wakeUp` then says when to look
   * again. Rejects with `NO_NODE` if the claim's node is gone, and with a `LockConfigError` if another limit is in use.
   */
  async look(session: Session): Promise<QueueSnapshot | undefined | typeof lookAgain> {
    this.#wakeUp.asking();
    const { isSole } = this.#node;
    const snapshot = await (this.#node.location === undefined ? this.#enter(session) : this.#read(session));
    if (snapshot === lookAgain) return lookAgain;
    // Another claim has made the sole node.
    if (snapshot === undefined) return this.#waitFor(session, soleNodeName);
    const standing = await findStanding(session, this.#lockPath, snapshot.nodes, {
      ...this.#request,
      name: this.#node.location?.name,
      isSole,
    });
    if (standing === undefined) {
      throw new ZooKeeperError("NO_NODE", `${this.#node.path} is gone`, { noEffect: true });
    }
    const { before, behind, blocker } = standing;
    const { join, limit } = this.#request;
    // The neighbours are enough: where the queue has two kinds of names, two such nodes stand side by side.
    for (const neighbour of [before.at(-1), behind[0]]) if (neighbour?.limit === 1) this.#warnOfMix(neighbour.name);
    if (blocker === undefined) {
      // The next one in the queue may now be the first that waits for a permit.
      if (limit > 1 && behind.length > 0) this.#node.touch(session).catch(() => {});
      return snapshot;
    }
    if (isSole || !join || blocker.limit !== undefined) await this.leave(session);
    if (blocker.limit !== undefined) throw limitConflict(this.#request, blocker.limit);
    return this.#waitFor(session, blocker.node?.name, limit > 1 ? before : undefined);
  }

  /** Resolves with a czxid that is not larger than that of any claim that may hold the lock beside this one. */
  async oldestCzxid(session: Session): Promise<bigint> {
    const { mode, limit } = this.#request;
    const own = this.#node.location?.czxid ?? 0n;
    if (mode === "exclusive" && limit === 1) return own;
    return (await session.exists(this.#lockPath))?.czxid ?? own;
  }

  /** Resolves when the claim's node and its watch are gone. */
  async leave(session: Session): Promise<void> {
    this.#watch.remove(session);
    await this.#node.remove(session);
    this.vacate();
  }

  /** Tells the sweeper that this claim no longer needs the lock node. */
  vacate(): void {
    this.#deployment.sweeper.vacated(this.#lockPath);
  }

  /** Enters the queue. Empty lock nodes count towards a quota, so a refusal sweeps them immediately, and then tries once more. */
  async #enter(session: Session, mayRetry = true): Promise<QueueSnapshot | undefined | typeof lookAgain> {
    try {
      return await this.#createNodes(session);
    } catch (error) {
      if (!failedWith(error, "QUOTA_EXCEEDED")) throw error;
      const swept = await this.#deployment.sweeper.sweepVacated();
      if (mayRetry && swept.some((path) => path !== this.#lockPath)) return this.#enter(session, false);
      throw error;
    }
  }

  /**
   * Makes the claim's node and reads the queue, in one round trip if the lock node exists. Makes the lock node if it is missing.
   * Resolves with `undefined` if another claim has made the sole node.
   *
   * Does so also for a claim that will not wait. To read the queue first would make two round trips of a free lock, and a server that is
   * behind would show it as taken.
   */
  async #createNodes(session: Session): Promise<QueueSnapshot | undefined | typeof lookAgain> {
    const first = await this.#createNode(session);
    if (first !== lockNodeMissing) return first;
    const created = this.#namespace.createLockNode(session, this.#lockPath);
    created.catch(() => {});
    try {
      const second = await this.#createNode(session);
      if (second !== lockNodeMissing) return second;
    } finally {
      // Without a node the claim may never call `leave`.
      if (this.#node.location === undefined) this.vacate();
    }
    await created;
    return lookAgain;
  }

  async #createNode(session: Session): Promise<QueueSnapshot | undefined | typeof lockNodeMissing> {
    const [creation, acl, snapshot] = await Promise.allSettled([
      this.#node.create(session),
      this.#readAcl(session),
      readQueue(session, this.#lockPath, this.#namespace.tokenOffset.node),
    ]);
    if (creation.status === "rejected") {
      if (failedWith(creation.reason, "NO_NODE")) return lockNodeMissing;
      if (this.#node.isSole && failedWith(creation.reason, "NODE_EXISTS")) return undefined;
      throw creation.reason;
    }
    if (acl.status === "rejected") throw acl.reason;
    if (snapshot.status === "rejected") throw snapshot.reason;
    await this.#checkAcl(session, acl.value);
    return snapshot.value;
  }

  /**
   * Reads the queue again, and verifies the claim's node. The client's server may be behind the leader, and the session over. So the
   * leader is asked about the node after everything else was sent.
   */
  async #read(session: Session): Promise<QueueSnapshot> {
    const [acl, snapshot] = await Promise.all([
      this.#readAcl(session),
      readQueue(session, this.#lockPath, this.#namespace.tokenOffset.node),
      this.#node.verify(session),
    ]);
    await this.#checkAcl(session, acl);
    return snapshot;
  }

  /** Reads the ACL of the lock node if `acl: "creator"` needs a check. Sends the request before it returns. */
  async #readAcl(session: Session): Promise<NodeAcl | undefined> {
    const isKnown = this.#checkedFor !== undefined && this.#checkedFor === this.#node.location?.czxid;
    return this.#namespace.ownership === undefined || isKnown ? undefined : session.getAcl(this.#lockPath);
  }

  async #checkAcl(session: Session, acl: NodeAcl | undefined): Promise<void> {
    const { path, location } = this.#node;
    if (acl === undefined || location === undefined) return;
    await this.#namespace.ownership?.checkLockNode(session, { path, czxid: location.czxid }, acl, this.#request.key);
    this.#checkedFor = location.czxid;
  }

  /** This claim waits for every node. The library that made the other node may not wait for ours. */
  #warnOfMix(name: string): void {
    const { curator } = this.#deployment.settings;
    const other = otherLibraryOf(name, curator);
    if (other === undefined) return;
    // A lock object of kazoo fails once its lock node is gone, so dlock does not hasten that.
    if (other === "kazoo") this.#deployment.sweeper.forget(this.#lockPath);
    const { key } = this.#request;
    const message = `"${key}" is also used with the node names of curator: "${other}" (${name}), and this process has "${curator}". Curator and kazoo wait only for their own names, so two may hold this lock: give all processes the value that suits the other library`;
    this.#deployment.notice("MIXED_NODE_NAMES", message, key);
  }

  /** Watches the node, or all nodes if there is none. `before`: the nodes before ours, if the claim waits for a permit. */
  async #waitFor(
    session: Session,
    node: string | undefined,
    before?: readonly QueueNode[],
  ): Promise<undefined | typeof lookAgain> {
    if (!this.#request.join) return undefined;
    // One that waits for a permit is woken by the one before it, which may be dead: it looks by itself too, the later the more are before it.
    const waiters = before && node !== undefined ? Math.max(1, before.length - this.#request.limit) : 0;
    if (waiters > 0) this.#wakeUp.in(((waiters * session.timeout) / 6) * (0.5 + Math.random() / 2));
    const isSet = await (before ? this.#watch.setForPermit(session, node, before) : this.#watch.set(session, node));
    return isSet ? undefined : lookAgain;
  }
}
