import { monotonicNow, onAbort } from "@dlock/core/adapter";
import { downgradedName, maxNameBytes, parseQueueNode, revokedSuffix } from "./queue/queue-node.js";
import { pathBytes } from "../client/ephemeral-budget.js";
import type { CreatedNode } from "../client/protocol/operation.js";
import { failedWith, ZooKeeperError } from "../client/protocol/zookeeper-error.js";
import { retryOnConnectionLoss } from "../client/retry-on-connection-loss.js";
import type { Session } from "../client/session.js";
import type { ClaimState } from "./claim-state.js";
import { NodeIdentity, type NodeLocation, type NodeSpec } from "./node-identity.js";
import type { RememberedNode } from "./orphaned-nodes.js";
import { removeWhenAllowed } from "./stuck-nodes.js";

/** The server that confirms a node. The connected server may be a follower that lags behind. */
type Verifier = "leader" | "connected server";

/** Manages the ephemeral node of one claim, from the create request until the node is confirmed to be gone. */
export class ClaimNode implements RememberedNode {
  /** The bytes that the node reserves in its session's budget, which are enough for any name that it may get. */
  readonly maxBytes: number;
  readonly #lockPath: string;
  readonly #spec: NodeSpec;
  readonly #state: ClaimState;
  #identity: NodeIdentity;
  #location: NodeLocation | undefined;
  #isRevoked = false;
  /** True if a request that changes the node has an unknown outcome. */
  #isUncertain = false;
  /** The monotonic time just before the create request was sent. */
  #createSentAt = 0;
  #stopChecking: () => void = () => {};
  /** The downgrade in progress. Until it settles, the node may have either its old or its new name. */
  #downgrading: Promise<void> | undefined;

  constructor(lockPath: string, spec: NodeSpec, state: ClaimState) {
    this.maxBytes = pathBytes(lockPath) + 1 + maxNameBytes;
    this.#lockPath = lockPath;
    this.#spec = spec;
    this.#state = state;
    this.#identity = new NodeIdentity(lockPath, spec);
  }

  /** True once `verify` has seen the revocation suffix in the node's data. */
  get isRevoked(): boolean {
    return this.#isRevoked;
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
    // All claims on a lock share the sole node's path, so this claim must not report it unless it may own the node.
    if (this.isSole && !this.mayExist) return undefined;
    return `${this.#lockPath}/${this.isSole ? this.#identity.name : `_c_${this.#identity.guid}`}`;
  }

  /** True if a request has an unknown outcome, so `find` must determine whether the node exists. */
  get isUncertain(): boolean {
    return this.#isUncertain;
  }

  /** True with `order: "none"`. All claims then race to create one node with a fixed name, called the sole node. */
  get isSole(): boolean {
    return this.#spec.isSole;
  }

  /**
   * Rejects with `NO_NODE` if the parent lock node is missing, and with `NODE_EXISTS` if another claim owns the sole
   * node.
   */
  async create(session: Session): Promise<void> {
    const { name, data } = this.#identity;
    this.#createSentAt = monotonicNow();
    const kind = this.isSole ? "ephemeral" : "ephemeral-sequential";
    const created = await this.#trackOutcome(
      session.create(`${this.#lockPath}/${name}`, data, { kind, acl: this.#spec.acl }),
    );
    this.#recordCreated(created);
  }

  /** Creates the lock node too. Resolves with false, and creates nothing, if that exists or cannot be created. */
  async createWithLockNode(session: Session): Promise<boolean> {
    const { name, data } = this.#identity;
    this.#createSentAt = monotonicNow();
    const created = await this.#trackOutcome(session.createWithContainer(this.#lockPath, name, data, this.#spec.acl));
    if (created !== undefined) this.#recordCreated(created);
    return created !== undefined;
  }

  /**
   * Looks up the node on the server. Call this after a reconnect, when requests from the old connection can no longer
   * take effect.
   */
  async find(session: Session): Promise<void> {
    // Sync first, because the connected server may lag behind the leader.
    const synced = session.sync(this.#lockPath);
    [this.#location] = await Promise.all([this.#identity.find(session, this.#location), synced]);
    this.#isUncertain = false;
  }

  /**
   * Estimates the leader's current Unix time in milliseconds from the node's `ctime`. Rejects with `NO_NODE` if the
   * node is gone.
   */
  async leaderTime(session: Session): Promise<number> {
    const stat = await session.exists(this.path);
    if (stat === undefined) throw new ZooKeeperError("NO_NODE", `${this.path} is gone`, { noEffect: true });
    return stat.ctime + (monotonicNow() - this.#createSentAt);
  }

  /**
   * Deletes the node, retrying across reconnects until it is confirmed to be gone. Rejects if the session ends first.
   * Resolves with true if the node was already gone, and no request of this call can have deleted it.
   */
  async remove(session: Session): Promise<boolean> {
    if (!this.mayExist) return false;
    let wasMissing = !this.#isUncertain;
    await retryOnConnectionLoss(session, async () => {
      // After a forced release or a lost reply, the sole node may be that of the next holder.
      if (this.#isUncertain || this.isSole) await this.find(session);
      if (this.#location === undefined) return;
      try {
        await session.delete(this.path, -1);
        wasMissing = false;
      } catch (error) {
        if (!failedWith(error, "NO_NODE")) {
          wasMissing = false;
          // The delete may have taken effect. If the claim then makes another attempt, it must look its node up first,
          // or it would take the next holder's sole node for its own.
          this.#isUncertain = this.isSole;
          throw error;
        }
      }
      this.#location = undefined;
    });
    return wasMissing;
  }

  /** Hands a node that the claim has no permission to delete over to a background task, which keeps trying. */
  abandon(session: Session): void {
    removeWhenAllowed(session, this.path);
    this.forget();
  }

  /**
   * Resolves when `verifier` confirms that the node exists and it still belongs to this claim, and rejects with
   * `NO_NODE` otherwise. Ownership matters because a client that may delete the node may also recreate it under the
   * same name. If a downgrade renames the node meanwhile, the check is repeated with the new name.
   */
  async verify(session: Session, verifier: Verifier = "leader"): Promise<void> {
    for (;;) {
      if (this.#downgrading) await this.settled();
      const { path } = this;
      try {
        return await this.#verifyPath(session, path, verifier);
      } catch (error) {
        await this.settled();
        if (path === this.path || !failedWith(error, "NO_NODE")) throw error;
      }
    }
  }

  /**
   * Rewrites the node's data to fire the watch of the next claim in the queue. If that claim misses the event, its
   * watch still fires when this node is deleted.
   */
  async touch(session: Session): Promise<void> {
    await retryOnConnectionLoss(session, () => session.setData(this.path, this.#identity.data, -1));
  }

  /**
   * Resets the state after the claim has left its session. The next node gets a new guid, so that it cannot be confused
   * with an old node that is still on the server.
   */
  forget(): void {
    this.#identity = new NodeIdentity(this.#lockPath, this.#spec);
    this.#location = undefined;
    this.#isUncertain = false;
  }

  /**
   * Checks the node with every heartbeat until the claim is lost or `stopChecking` is called. The checks also extend
   * the session's `certainUntil`.
   */
  keepChecking(session: Session): void {
    const onGone = (): void => this.#state.lose(new Error("the node of the claim is gone"));
    const stop = session.keepChecking(this.path, onGone);
    const stopChecks = this.isSole ? this.#watchSole(session, onGone, stop) : stop;
    const stopListening = onAbort(this.#state.lost, stopChecks);
    this.#stopChecking = (): void => {
      stopListening();
      stopChecks();
    };
  }

  stopChecking(): void {
    this.#stopChecking();
  }

  /**
   * Atomically replaces the exclusive node with a reader node, retrying across reconnects until the outcome is known.
   * Concurrent calls share one downgrade (single-flight). The heartbeat checks resume afterwards if the claim still
   * holds the lock. Rejects with `NO_NODE` if the node is gone.
   */
  downgrade(session: Session): Promise<void> {
    this.#downgrading ??= this.#downgrade(session).finally(() => {
      this.#downgrading = undefined;
    });
    return this.#downgrading;
  }

  /** Resolves when no downgrade is in progress. */
  async settled(): Promise<void> {
    // The caller of `downgrade` handles the error.
    await this.#downgrading?.catch(() => {});
  }

  async #downgrade(session: Session): Promise<void> {
    // The old node is about to be deleted, which a heartbeat check would report as a lost lock.
    this.stopChecking();
    try {
      await retryOnConnectionLoss(session, () => this.#becomeReader(session));
    } catch (error) {
      if (failedWith(error, "NO_NODE", "SESSION_LOST")) this.#state.lose(error);
      throw error;
    }
    if (this.#state.isHolding) this.keepChecking(session);
  }

  async #becomeReader(session: Session): Promise<void> {
    if (this.#isUncertain) await this.find(session);
    const location = this.#location;
    if (location === undefined) throw new ZooKeeperError("NO_NODE", "the node is gone", { noEffect: true });
    if (parseQueueNode(location.name)?.mode === "shared") return session.checkNode(this.path);
    const { guid, data } = this.#identity;
    const name = downgradedName(guid, location, this.#spec.markers);
    await this.#trackOutcome(session.replace(this.path, `${this.#lockPath}/${name}`, data, this.#spec.acl));
    this.#location = { ...location, name };
  }

  #recordCreated({ path, czxid }: CreatedNode): void {
    this.#location = { name: path.slice(this.#lockPath.length + 1), czxid };
  }

  /** Awaits a write, and marks the node as uncertain if the write fails with an unknown outcome. */
  async #trackOutcome<Value>(request: Promise<Value>): Promise<Value> {
    try {
      return await request;
    } catch (error) {
      this.#isUncertain = !(error instanceof ZooKeeperError && error.noEffect);
      throw error;
    }
  }

  async #verifyPath(session: Session, path: string, verifier: Verifier): Promise<void> {
    const exists = verifier === "leader" ? session.checkNode(path) : undefined;
    // Send the read after the batched check, so that its result is at least as recent as the leader's confirmation.
    const read = Promise.resolve().then(() => session.exists(path));
    const [stat] = await Promise.all([read, exists]);
    const isOurs = stat?.ephemeralOwner === session.id && (!this.isSole || stat.czxid === this.#location?.czxid);
    if (!isOurs) throw new ZooKeeperError("NO_NODE", `${path} belongs to another claim`, { noEffect: true });
    // The data length reveals a possible revocation for free. Read the data to confirm it, because another client may
    // have written anything.
    if (stat.dataLength !== this.#identity.data.length + revokedSuffix.length) return;
    this.#isRevoked ||= Buffer.from((await session.getData(path)).data).includes(revokedSuffix);
  }

  /**
   * Watches the sole node. Heartbeat checks compare only the path, so they would mistake another claim's sole node for
   * this claim's node.
   */
  #watchSole(session: Session, onGone: () => void, stopChecks: () => void): () => void {
    let isWatched = true;
    const checkOwner = async (): Promise<void> => {
      // If this claim's node was already gone when the watch was set, the watch may be on another claim's node.
      if (!isWatched) return;
      const find = () => this.#identity.findSole(session, this.#location, onChange);
      if ((await retryOnConnectionLoss(session, find)) === undefined) onGone();
    };
    const onChange = (): void => {
      checkOwner().catch(() => {});
    };
    onChange();
    return () => {
      isWatched = false;
      session.unwatch(onChange);
      stopChecks();
    };
  }
}
