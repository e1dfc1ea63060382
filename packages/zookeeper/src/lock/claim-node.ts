import { monotonicNow, onAbort } from "@dlock/core/adapter";
import { downgradedName, maxNameBytes, parseQueueNode, revokedMark } from "./queue/queue-node.js";
import { pathBytes } from "../client/ephemeral-budget.js";
import { failedWith, ZooKeeperError } from "../client/protocol/zookeeper-error.js";
import { retryOnConnectionLoss } from "../client/retry-on-connection-loss.js";
import type { Session } from "../client/session.js";
import type { ClaimLife } from "./claim-life.js";
import { NodeIdentity, type NodeLocation, type NodeSpec } from "./node-identity.js";
import type { RememberedNode } from "./own-nodes.js";
import { removeWhenAllowed } from "./stuck-nodes.js";

/** The ephemeral node of one claim, from before it is created until it is certainly gone. Only this class knows where it is. */
export class ClaimNode implements RememberedNode {
  /** True once `verify` has seen the mark of a revocation. */
  isRevoked = false;
  /** What the node takes from the budget of its session, under any name that it may get. */
  readonly maxBytes: number;
  readonly #lockPath: string;
  readonly #spec: NodeSpec;
  readonly #life: ClaimLife;
  #identity: NodeIdentity;
  #location: NodeLocation | undefined;
  /** A request for the node was sent, and its outcome is not known. */
  #isUncertain = false;
  /** Monotonic ms, just before the node was asked for. */
  #madeAt = 0;
  #stopChecking: () => void = () => {};
  /** The downgrade that runs: until it ends, the node has its old name or its new one. */
  #downgrading: Promise<void> | undefined;

  constructor(lockPath: string, spec: NodeSpec, life: ClaimLife) {
    this.maxBytes = pathBytes(lockPath) + 1 + maxNameBytes;
    this.#lockPath = lockPath;
    this.#spec = spec;
    this.#life = life;
    this.#identity = new NodeIdentity(lockPath, spec);
  }

  /** The node's last location that the server has confirmed. */
  get location(): NodeLocation | undefined {
    return this.#location;
  }

  get path(): string {
    return `${this.#lockPath}/${this.#location?.name}`;
  }

  get mayExist(): boolean {
    return this.#location !== undefined || this.#isUncertain;
  }

  get pathPrefix(): string | undefined {
    // All claims of a lock would have this one.
    if (this.isSole && !this.mayExist) return undefined;
    return `${this.#lockPath}/${this.isSole ? this.#identity.name : `_c_${this.#identity.guid}`}`;
  }

  /** True if `find` has to ask the server whether the node exists. */
  get isUncertain(): boolean {
    return this.#isUncertain;
  }

  /** True with `order: "none"`: the node is the only one of its lock, and the claim has the lock if it could make the node. */
  get isSole(): boolean {
    return this.#spec.isSole;
  }

  /** Rejects with `NO_NODE` if the lock node is missing, and with `NODE_EXISTS` if another claim has made the sole node. */
  async create(session: Session): Promise<void> {
    const { name, data } = this.#identity;
    this.#madeAt = monotonicNow();
    const kind = this.isSole ? "ephemeral" : "ephemeral-sequential";
    const made = await this.#change(session.create(`${this.#lockPath}/${name}`, data, { kind, acl: this.#spec.acl }));
    this.#location = { name: made.path.slice(this.#lockPath.length + 1), czxid: made.czxid };
  }

  /** Asks the server where the node is. Call it on a new connection: then a request of the old one can no longer take effect. */
  async find(session: Session): Promise<void> {
    // The client's server may be behind the leader.
    const synced = session.sync(this.#lockPath);
    [this.#location] = await Promise.all([this.#identity.find(session, this.#location), synced]);
    this.#isUncertain = false;
  }

  /** Resolves with the time by the leader's clock, in ms since 1970. Rejects with `NO_NODE` if the node is gone. */
  async clock(session: Session): Promise<number> {
    const stat = await session.exists(this.path);
    if (stat === undefined) throw new ZooKeeperError("NO_NODE", `${this.path} is gone`, { noEffect: true });
    return stat.ctime + (monotonicNow() - this.#madeAt);
  }

  /** Resolves when the node is certainly gone, over as many connections as that takes. Rejects when the session ends before. */
  async remove(session: Session): Promise<void> {
    if (!this.mayExist) return;
    await retryOnConnectionLoss(session, async () => {
      if (this.#isUncertain) await this.find(session);
      if (this.#location === undefined) return;
      try {
        await session.delete(this.path, -1);
      } catch (error) {
        if (!failedWith(error, "NO_NODE")) {
          // By the next attempt another claim may have made a node with that name.
          this.#isUncertain = this.isSole;
          throw error;
        }
      }
      this.#location = undefined;
    });
  }

  /** Forgets a node that the claim may not remove, and removes it when that is allowed. */
  abandon(session: Session): void {
    removeWhenAllowed(session, this.path);
    this.forget();
  }

  /**
   * Resolves when the leader has said that the node exists, and it is ours: whoever may remove it may also make another one with
   * its name. Rejects with `NO_NODE` otherwise. During a downgrade either name is right.
   */
  async verify(session: Session): Promise<void> {
    for (;;) {
      if (this.#downgrading) await this.settled();
      const { path } = this;
      try {
        return await this.#verifyPath(session, path);
      } catch (error) {
        await this.settled();
        if (path === this.path || !failedWith(error, "NO_NODE")) throw error;
      }
    }
  }

  /** Writes the data again, which calls the watches of the claim behind this one. If that claim misses it, it learns of the end of this node. */
  async touch(session: Session): Promise<void> {
    await retryOnConnectionLoss(session, () => session.setData(this.path, this.#identity.data, -1));
  }

  /** Call this when the session is over. The next node gets a new guid, so that it cannot be confused with what the server still has of this one. */
  forget(): void {
    this.#identity = new NodeIdentity(this.#lockPath, this.#spec);
    this.#location = undefined;
    this.#isUncertain = false;
  }

  /** Checks the node with every heartbeat, which also keeps the session certain, until the claim is lost or `stopChecking` is called. */
  keepChecking(session: Session): void {
    const gone = (): void => this.#life.lose(new Error("the node of the claim is gone"));
    const stop = session.keepChecking(this.path, gone);
    const stopChecks = this.isSole ? this.#watchSole(session, gone, stop) : stop;
    const stopListening = onAbort(this.#life.lost, stopChecks);
    const stopBoth = (): void => {
      stopListening();
      stopChecks();
    };
    this.#stopChecking = stopBoth;
  }

  stopChecking(): void {
    this.#stopChecking();
  }

  /**
   * Replaces the exclusive node by a reader's, in one transaction. Settles when the outcome is certain, over as many connections
   * as that takes. Rejects with `NO_NODE` if the node is gone. Later calls join the first. Goes on checking the node if the claim holds then.
   */
  downgrade(session: Session): Promise<void> {
    this.#downgrading ??= this.#downgrade(session).finally(() => (this.#downgrading = undefined));
    return this.#downgrading;
  }

  /** Resolves when no downgrade runs. */
  async settled(): Promise<void> {
    // Its error goes to the caller of `downgrade`.
    await this.#downgrading?.catch(() => {});
  }

  async #downgrade(session: Session): Promise<void> {
    // The node that is checked is about to go.
    this.stopChecking();
    try {
      await retryOnConnectionLoss(session, () => this.#becomeReader(session));
    } catch (error) {
      if (failedWith(error, "NO_NODE", "SESSION_LOST")) this.#life.lose(error);
      throw error;
    }
    if (this.#life.holds) this.keepChecking(session);
  }

  async #becomeReader(session: Session): Promise<void> {
    if (this.#isUncertain) await this.find(session);
    const location = this.#location;
    if (location === undefined) throw new ZooKeeperError("NO_NODE", "the node is gone", { noEffect: true });
    if (parseQueueNode(location.name)?.mode === "shared") return session.checkNode(this.path);
    const { guid, data } = this.#identity;
    const name = downgradedName(guid, location, this.#spec.markers);
    await this.#change(session.replace(this.path, `${this.#lockPath}/${name}`, data, this.#spec.acl));
    this.#location = { ...location, name };
  }

  /** Remembers if the outcome of a request is not known. */
  async #change<Value>(request: Promise<Value>): Promise<Value> {
    try {
      return await request;
    } catch (error) {
      this.#isUncertain = !(error instanceof ZooKeeperError && error.noEffect);
      throw error;
    }
  }

  async #verifyPath(session: Session, path: string): Promise<void> {
    const exists = session.checkNode(path);
    // Sent after the check, so that this answer is at least as new as the leader's.
    const read = Promise.resolve().then(() => session.exists(path));
    const [stat] = await Promise.all([read, exists]);
    const isOurs = stat?.ephemeralOwner === session.id && (!this.isSole || stat.czxid === this.#location?.czxid);
    if (!isOurs) throw new ZooKeeperError("NO_NODE", `${path} is somebody else's`, { noEffect: true });
    // Its length costs no further request, but others may have written anything.
    if (stat.dataLength !== this.#identity.data.length + revokedMark.length) return;
    this.isRevoked ||= Buffer.from((await session.getData(path)).data).includes(revokedMark);
  }

  /** The checks go by the name, and would take another claim's sole node for ours. So this watches ours in addition. */
  #watchSole(session: Session, gone: () => void, stopChecks: () => void): () => void {
    let isWatched = true;
    const look = async (): Promise<void> => {
      // The watch may be on another claim's node, if ours was gone when it was set.
      if (!isWatched) return;
      const find = () => this.#identity.findSole(session, this.#location, changed);
      if ((await retryOnConnectionLoss(session, find)) === undefined) gone();
    };
    const changed = (): void => void look().catch(() => {});
    changed();
    return () => {
      isWatched = false;
      session.unwatch(changed);
      stopChecks();
    };
  }
}
