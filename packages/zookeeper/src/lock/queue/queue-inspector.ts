import type { FencingToken, HolderStatus, LockStatus, WaiterStatus } from "@dlock/core";
import type { InspectOptions } from "@dlock/core/adapter";
import type { StoredOffset } from "../namespace/offset-node.js";
import type { TokenOffset } from "../namespace/token-offset.js";
import type { Stat } from "../../client/protocol/stat.js";
import { failedWith, ignoring } from "../../client/protocol/zookeeper-error.js";
import type { Session } from "../../client/session.js";
import { holdersIn } from "./blocker.js";
import { TokenCache } from "./token-cache.js";
import { ownerLabel, type QueueNode, queueNodesIn, revokedSuffix } from "./queue-node.js";
import { orderQueue } from "./queue-order.js";
import { readQueue } from "./queue-snapshot.js";

interface NodeDescription {
  readonly node: QueueNode;
  readonly owner: string;
  /** Identifies the hold, and stays the same after a downgrade. */
  readonly id: string;
  /**
   * Stands in for the token while the offset is missing. It is not cached, because the first claim under a chroot is
   * about to create the offset and get a real token. A caller that names the czxid still finds the hold afterwards.
   */
  readonly czxid: bigint;
  readonly fencingToken: FencingToken;
  /** True if the offset may have grown since the hold got its token. */
  readonly tokenMayDiffer: boolean;
  readonly data: Uint8Array;
  readonly stat: Stat;
}

/** Inspects queues and forcibly releases holds, without a claim of its own. */
export class QueueInspector {
  readonly #tokenOffset: TokenOffset;
  readonly #tokenCache = new TokenCache();

  constructor(tokenOffset: TokenOffset) {
    this.#tokenOffset = tokenOffset;
  }

  /** Resolves with the holders and the waiters, each in queue order. */
  async inspect(
    session: Session,
    lockPath: string,
    { holdersOnly = false, keepTokens = false, knownTokens = [] }: InspectOptions = {},
  ): Promise<Omit<LockStatus, "key">> {
    const { holding, waiting } = await this.#describeAll(session, lockPath, holdersOnly);
    const known = new Set(knownTokens);
    const holders = holding.map((description): HolderStatus => {
      const { node, owner, id, czxid, tokenMayDiffer, stat } = description;
      // A concurrent call may have cached a token since this call read the node.
      const fencingToken = known.has(czxid) ? czxid : (this.#tokenCache.get(id) ?? description.fencingToken);
      if (keepTokens && fencingToken !== czxid) this.#tokenCache.set(id, fencingToken);
      const uncertainty = keepTokens && tokenMayDiffer ? { tokenMayDiffer } : {};
      // A node that is not ephemeral never expires.
      const end = stat.ephemeralOwner === 0n ? { expiresIn: Number.POSITIVE_INFINITY } : {};
      return { owner, mode: node.mode, fencingToken, since: stat.ctime, ...end, ...uncertainty };
    });
    return { holders, waiters: waiting.map(({ node, owner }): WaiterStatus => ({ owner, mode: node.mode })) };
  }

  /**
   * Appends the revocation suffix to the data of the holder with this token. The holder notices the changed length when
   * it next verifies its node.
   */
  async revoke(session: Session, lockPath: string, token: FencingToken): Promise<void> {
    const held = await this.#holderWith(session, lockPath, token);
    if (held === undefined || Buffer.from(held.data).includes(revokedSuffix)) return;
    const marked = Buffer.concat([held.data, Buffer.from(revokedSuffix)]);
    await session
      .setData(`${lockPath}/${held.node.name}`, marked, held.stat.version)
      .catch(ignoring("NO_NODE", "BAD_VERSION"));
  }

  /** Deletes the node of the holder with this token. */
  async evict(session: Session, lockPath: string, token: FencingToken): Promise<void> {
    const held = await this.#holderWith(session, lockPath, token);
    if (held === undefined) return;
    // With `order: "none"`, the next holder's node has the same name. The version check protects that node, provided
    // that an earlier revocation changed this node's version.
    await session.delete(`${lockPath}/${held.node.name}`, held.stat.version).catch((error: unknown) => {
      if (failedWith(error, "BAD_VERSION")) return this.evict(session, lockPath, token);
      if (!failedWith(error, "NO_NODE")) throw error;
    });
  }

  /** Deletes the nodes that hold the lock. Resolves with true if it deleted any. */
  async removeHolders(session: Session, lockPath: string): Promise<boolean> {
    const { queue } = await this.#read(session, lockPath);
    // Delete only the holders in this snapshot. Their successors may hold the lock by now and must keep it.
    const removed = holdersIn(queue).map(({ name }) =>
      session.delete(`${lockPath}/${name}`, -1).then(() => true, ignoring("NO_NODE")),
    );
    return (await Promise.all(removed)).includes(true);
  }

  async #read(
    session: Session,
    lockPath: string,
  ): Promise<{ readonly queue: readonly QueueNode[]; readonly offset: StoredOffset | undefined }> {
    // Sync first, because the connected server may lag behind the leader and miss recent changes.
    const synced = session.sync(lockPath);
    const read = readQueue(session, lockPath, this.#tokenOffset.node);
    const [snapshot] = (await Promise.all([read, synced]).catch(ignoring("NO_NODE"))) ?? [];
    return { queue: await orderQueue(session, lockPath, snapshot?.nodes ?? []), offset: snapshot?.offset };
  }

  async #holderWith(session: Session, lockPath: string, token: FencingToken): Promise<NodeDescription | undefined> {
    const { holding } = await this.#describeAll(session, lockPath, true);
    return holding.find(({ fencingToken, czxid }) => fencingToken === token || czxid === token);
  }

  async #describeAll(
    session: Session,
    lockPath: string,
    holdersOnly: boolean,
  ): Promise<Readonly<Record<"holding" | "waiting", readonly NodeDescription[]>>> {
    const { queue, offset } = await this.#read(session, lockPath);
    const selected = holdersOnly ? holdersIn(queue) : queue;
    const descriptions = await Promise.all(selected.map((node) => this.#describe(session, lockPath, node, offset)));
    const present = descriptions.filter((description) => description !== undefined);
    const holders = new Set(holdersIn(present.map(({ node }) => node)));
    return {
      holding: present.filter(({ node }) => holders.has(node)),
      waiting: present.filter(({ node }) => !holders.has(node)),
    };
  }

  /** Resolves with `undefined` if the node is gone. `offset` is missing if only Curator has used this chroot so far. */
  async #describe(
    session: Session,
    lockPath: string,
    node: QueueNode,
    offset: StoredOffset | undefined,
  ): Promise<NodeDescription | undefined> {
    const { name } = node;
    try {
      const { data, stat } = await session.getData(`${lockPath}/${name}`);
      const czxid = node.replacedCzxid ?? stat.czxid;
      const id = `${stat.ephemeralOwner} ${czxid}`;
      const fencingToken =
        this.#tokenCache.get(id) ?? (offset === undefined ? czxid : this.#tokenOffset.tokenOf(czxid, offset.value));
      // A downgraded hold's node was created after its token was issued, so its `ctime` proves nothing.
      const tokenMayDiffer =
        offset !== undefined && offset.version > 0 && (offset.mtime >= stat.ctime || czxid !== stat.czxid);
      return { node, owner: ownerLabel(name, data), id, czxid, fencingToken, tokenMayDiffer, data, stat };
    } catch (error) {
      if (!failedWith(error, "NO_NODE")) throw error;
      const reader = await this.#downgraded(session, lockPath, node);
      return reader && this.#describe(session, lockPath, reader, offset);
    }
  }

  /** Finds the reader node that replaced a missing node in a downgrade, if there is one. */
  async #downgraded(session: Session, lockPath: string, missing: QueueNode): Promise<QueueNode | undefined> {
    if (missing.mode === "shared" || missing.limit > 1) return undefined;
    const listing = await session.getChildren(lockPath).catch(ignoring("NO_NODE"));
    const nodes = queueNodesIn(listing?.children ?? []);
    return nodes.find(({ sequence, replacedCzxid }) => sequence === missing.sequence && replacedCzxid !== undefined);
  }
}
