import type { Markers } from "./queue/markers.js";
import { type LockKind, parseQueueNode, soleNodeName, unnumberedName } from "./queue/queue-node.js";
import type { Acl } from "../client/protocol/acl.js";
import { ignoring } from "../client/protocol/zookeeper-error.js";
import type { Session } from "../client/session.js";
import type { Watch } from "../client/watches.js";

/** The node that a claim makes. */
export interface NodeSpec extends LockKind {
  /** The label of the claim's owner. */
  readonly owner: string;
  readonly acl: readonly Acl[];
  readonly markers: Markers;
  /** True with `order: "none"`: every claim of a lock then makes a node of the same name, and only one can. */
  readonly isSole: boolean;
}

/** A node that the server has confirmed. */
export interface NodeLocation {
  readonly name: string;
  /** After a downgrade, the czxid of the exclusive node: the token is counted from it. */
  readonly czxid: bigint;
}

/** The name and the data by which a claim recognises its own node. */
export class NodeIdentity {
  readonly guid: string = crypto.randomUUID();
  /** The name without the number that the server adds. */
  readonly name: string;
  readonly data: Uint8Array;
  readonly #lockPath: string;
  readonly #isSole: boolean;

  constructor(lockPath: string, spec: NodeSpec) {
    const { isSole, owner, markers } = spec;
    this.#lockPath = lockPath;
    this.#isSole = isSole;
    this.name = isSole ? soleNodeName : unnumberedName(this.guid, spec, markers);
    // All sole nodes have one name. So the guid is in the data.
    this.data = Buffer.from(isSole ? `${this.guid} ${owner}` : owner);
  }

  /** Resolves with `undefined` if the node does not exist. `known`: its location, if the server has confirmed it before. */
  find(session: Session, known: NodeLocation | undefined): Promise<NodeLocation | undefined> {
    return this.#isSole ? this.findSole(session, known) : this.#findSequential(session);
  }

  /** Finds the sole node. Sets the watch if any sole node exists, also another claim's. */
  async findSole(
    session: Session,
    known: NodeLocation | undefined,
    changed?: Watch,
  ): Promise<NodeLocation | undefined> {
    const node = await session.getData(`${this.#lockPath}/${soleNodeName}`, changed).catch(ignoring("NO_NODE"));
    if (node?.stat.ephemeralOwner !== session.id) return undefined;
    const { czxid } = node.stat;
    // Others may have changed the data. So the czxid counts as soon as it is known.
    const isOurs = known ? czxid === known.czxid : Buffer.from(node.data).equals(this.data);
    return isOurs ? { name: soleNodeName, czxid } : undefined;
  }

  async #findSequential(session: Session): Promise<NodeLocation | undefined> {
    const listed = await session.getChildren(this.#lockPath).catch(ignoring("NO_NODE"));
    const names = listed?.children.filter((child) => child.startsWith(`_c_${this.guid}-`)) ?? [];
    // Everybody can see our guid once the node exists, and make nodes with it. So the session counts too.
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
