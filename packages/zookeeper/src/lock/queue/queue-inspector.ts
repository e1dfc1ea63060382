import type { FencingToken, HolderStatus, LockStatus, WaiterStatus } from "@dlock/core";
import type { InspectOptions } from "@dlock/core/adapter";
import type { StoredOffset } from "../namespace/offset-node.js";
import type { TokenOffset } from "../namespace/token-offset.js";
import type { Stat } from "../../client/protocol/stat.js";
import { failedWith, ignoring } from "../../client/protocol/zookeeper-error.js";
import type { Session } from "../../client/session.js";
import { holdersIn } from "./blocker.js";
import { KeptTokens } from "./kept-tokens.js";
import { ownerLabel, type QueueNode, queueNodesIn, revokedMark } from "./queue-node.js";
import { orderQueue } from "./queue-order.js";
import { readQueue } from "./queue-snapshot.js";

interface NodeDescription {
  readonly node: QueueNode;
  readonly owner: string;
  /** Names the hold, also after a downgrade. */
  readonly id: string;
  readonly fencingToken: FencingToken;
  /** true: the offset may have grown since the hold got its token. */
  readonly tokenMayDiffer: boolean;
  readonly data: Uint8Array;
  readonly stat: Stat;
}

/** Looks at queues from outside, without a claim. */
export class QueueInspector {
  readonly #tokenOffset: TokenOffset;
  readonly #keptTokens = new KeptTokens();

  constructor(tokenOffset: TokenOffset) {
    this.#tokenOffset = tokenOffset;
  }

  /** Resolves with the holders and the waiters, each in the order of the queue. */
  async inspect(
    session: Session,
    lockPath: string,
    { holdersOnly = false, keepTokens = false }: InspectOptions = {},
  ): Promise<Omit<LockStatus, "key">> {
    const { holding, waiting } = await this.#describeAll(session, lockPath, holdersOnly);
    const holders = holding.map(({ node, owner, id, fencingToken: read, tokenMayDiffer, stat }): HolderStatus => {
      // Another call may have kept a token since this one read the node.
      const fencingToken = this.#keptTokens.of(id) ?? read;
      if (keepTokens) this.#keptTokens.keep(id, fencingToken);
      const doubt = keepTokens && tokenMayDiffer ? { tokenMayDiffer } : {};
      // No session ends such a node: it stays until somebody removes it.
      const end = stat.ephemeralOwner === 0n ? { expiresIn: Number.POSITIVE_INFINITY } : {};
      return { owner, mode: node.mode, fencingToken, since: stat.ctime, ...end, ...doubt };
    });
    return { holders, waiters: waiting.map(({ node, owner }): WaiterStatus => ({ owner, mode: node.mode })) };
  }

  /** Marks the data of the node that holds with this token. Its claim sees the other length when it checks the node. */
  async revoke(session: Session, lockPath: string, token: FencingToken): Promise<void> {
    const held = await this.#holderWith(session, lockPath, token);
    if (held === undefined || Buffer.from(held.data).includes(revokedMark)) return;
    const marked = Buffer.concat([held.data, Buffer.from(revokedMark)]);
    await session
      .setData(`${lockPath}/${held.node.name}`, marked, held.stat.version)
      .catch(ignoring("NO_NODE", "BAD_VERSION"));
  }

  /** Removes the node that holds with this token. */
  async evict(session: Session, lockPath: string, token: FencingToken): Promise<void> {
    const held = await this.#holderWith(session, lockPath, token);
    if (held === undefined) return;
    // With the order "none", the next holder's node has the same name. It has another version, if this one was revoked before.
    await session.delete(`${lockPath}/${held.node.name}`, held.stat.version).catch((error: unknown) => {
      if (failedWith(error, "BAD_VERSION")) return this.evict(session, lockPath, token);
      if (!failedWith(error, "NO_NODE")) throw error;
    });
  }

  /** Removes the nodes that hold the lock. Resolves with true if there was one. */
  async removeHolders(session: Session, lockPath: string): Promise<boolean> {
    const { queue } = await this.#read(session, lockPath);
    // Only the nodes that were seen to hold: the next ones may hold by now.
    const removed = holdersIn(queue).map(({ name }) =>
      session.delete(`${lockPath}/${name}`, -1).then(() => true, ignoring("NO_NODE")),
    );
    return (await Promise.all(removed)).includes(true);
  }

  async #read(
    session: Session,
    lockPath: string,
  ): Promise<{ readonly queue: readonly QueueNode[]; readonly offset: StoredOffset | undefined }> {
    // Our server may be behind the leader, and not know yet what has just happened elsewhere.
    const synced = session.sync(lockPath);
    const read = readQueue(session, lockPath, this.#tokenOffset.node);
    const [snapshot] = (await Promise.all([read, synced]).catch(ignoring("NO_NODE"))) ?? [];
    return { queue: await orderQueue(session, lockPath, snapshot?.nodes ?? []), offset: snapshot?.offset };
  }

  async #holderWith(session: Session, lockPath: string, token: FencingToken): Promise<NodeDescription | undefined> {
    const { holding } = await this.#describeAll(session, lockPath, true);
    return holding.find(({ fencingToken }) => fencingToken === token);
  }

  async #describeAll(
    session: Session,
    lockPath: string,
    holdersOnly: boolean,
  ): Promise<Readonly<Record<"holding" | "waiting", readonly NodeDescription[]>>> {
    const { queue, offset } = await this.#read(session, lockPath);
    const asked = holdersOnly ? holdersIn(queue) : queue;
    const descriptions = await Promise.all(asked.map((node) => this.#describe(session, lockPath, node, offset)));
    const present = descriptions.filter((one) => one !== undefined);
    const holders = new Set(holdersIn(present.map(({ node }) => node)));
    return {
      holding: present.filter(({ node }) => holders.has(node)),
      waiting: present.filter(({ node }) => !holders.has(node)),
    };
  }

  /** Resolves with `undefined` if the node is gone. There is no `offset` where only Curator has locked so far. */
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
        this.#keptTokens.of(id) ?? (offset === undefined ? czxid : this.#tokenOffset.tokenOf(czxid, offset.value));
      // The node of a downgraded hold is younger than its token.
      const tokenMayDiffer =
        offset !== undefined && offset.version > 0 && (offset.mtime >= stat.ctime || czxid !== stat.czxid);
      return { node, owner: ownerLabel(name, data), id, fencingToken, tokenMayDiffer, data, stat };
    } catch (error) {
      if (!failedWith(error, "NO_NODE")) throw error;
      const reader = await this.#downgraded(session, lockPath, node);
      return reader && this.#describe(session, lockPath, reader, offset);
    }
  }

  /** Resolves with the reader that has taken the place of a node that is gone. */
  async #downgraded(session: Session, lockPath: string, gone: QueueNode): Promise<QueueNode | undefined> {
    if (gone.mode === "shared") return undefined;
    const listed = await session.getChildren(lockPath).catch(ignoring("NO_NODE"));
    const nodes = queueNodesIn(listed?.children ?? []);
    return nodes.find(({ sequence, replacedCzxid }) => sequence === gone.sequence && replacedCzxid !== undefined);
  }
}
