import { newId } from "@dlock/core/adapter";
import type { Markers } from "./queue/markers.js";
import { type LockKind, parseQueueNode, soleNodeName, unnumberedName } from "./queue/queue-node.js";
import type { Acl } from "../client/protocol/acl.js";
import { ignoring } from "../client/protocol/zookeeper-error.js";
import type { Session } from "../client/session.js";
import type { Watch } from "../client/watches.js";

export interface NodeSpec extends LockKind {
  /** The label of the claim's owner. */
  readonly owner: string;
  readonly acl: readonly Acl[];
  readonly markers: Markers;
  /** True with `order: "none"`. All claims then race to create one node with a fixed name, called the sole node. */
  readonly isSole: boolean;
}

/** A node that the server has confirmed. */
export interface NodeLocation {
  readonly name: string;
  /** After a downgrade, this remains the czxid of the exclusive node, because the token is derived from it. */
  readonly czxid: bigint;
}

/** The name and data by which a claim recognises its own node, for example after the reply to `create` was lost. */
export class NodeIdentity {
  readonly guid: string = newId();
  /** The name without the sequence number that the server appends. */
  readonly name: string;
  readonly data: Uint8Array;
  readonly #lockPath: string;
  readonly #isSole: boolean;

  constructor(lockPath: string, spec: NodeSpec) {
    const { isSole, owner, markers } = spec;
    this.#lockPath = lockPath;
    this.#isSole = isSole;
    this.name = isSole ? soleNodeName : unnumberedName(this.guid, spec, markers);
    // All sole nodes have the same name, so the guid goes into the data instead.
    this.data = Buffer.from(isSole ? `${this.guid} ${owner}` : owner);
  }

  /** Resolves with the node's location, or `undefined` if it does not exist. `known` is the last confirmed location. */
  find(session: Session, known: NodeLocation | undefined): Promise<NodeLocation | undefined> {
    return this.#isSole ? this.findSole(session, known) : this.#findSequential(session);
  }

  /** Finds this claim's sole node. Sets the watch if any sole node exists, even one that belongs to another claim. */
  async findSole(
    session: Session,
    known: NodeLocation | undefined,
    onChange?: Watch,
  ): Promise<NodeLocation | undefined> {
    const node = await session.getData(`${this.#lockPath}/${soleNodeName}`, onChange).catch(ignoring("NO_NODE"));
    if (node?.stat.ephemeralOwner !== session.id) return undefined;
    const { czxid } = node.stat;
    // Prefer the czxid once it is known, because other clients may have changed the data.
    const isOurs = known ? czxid === known.czxid : Buffer.from(node.data).equals(this.data);
    return isOurs ? { name: soleNodeName, czxid } : undefined;
  }

  async #findSequential(session: Session): Promise<NodeLocation | undefined> {
    const listing = await session.getChildren(this.#lockPath).catch(ignoring("NO_NODE"));
    const names = listing?.children.filter((child) => child.startsWith(`_c_${this.guid}-`)) ?? [];
    // Any client can see the guid and create nodes with it, so the owning session must match too.
    const stats = await Promise.all(names.map((name) => session.exists(`${this.#lockPath}/${name}`)));
    for (const [index, name] of names.entries()) {
      const stat = stats[index];
      if (stat?.ephemeralOwner === session.id) {
        return { name, czxid: parseQueueNode(name)?.replacedCzxid ?? stat.czxid };
      }
    }
    return undefined;
  }
}
