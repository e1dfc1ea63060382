import type { Settings } from "../../config/options.js";
import { type Acl, openAcl } from "../../client/protocol/acl.js";
import type { NodeKind } from "../../client/protocol/operation.js";
import { failedWith, ignoring } from "../../client/protocol/zookeeper-error.js";
import type { Session } from "../../client/session.js";
import type { ContainerSweeper } from "./container-sweeper.js";
import { keyOf, nodeName, offsetName } from "./node-name.js";
import { Ownership } from "./ownership.js";
import { TokenOffset } from "./token-offset.js";

/** The scheme `auth` stands for every identity of the session that makes the node. */
const creatorAcl: readonly Acl[] = [{ perms: 31, scheme: "auth", id: "" }];
const noData = new Uint8Array();

/** The nodes of all locks below one chroot. */
export class Namespace {
  /** The ACL of every node that we make. */
  readonly acl: readonly Acl[];
  readonly tokenOffset: TokenOffset;
  /** Only with `acl: "creator"`, where nobody else may change our nodes. */
  readonly ownership: Ownership | undefined;
  readonly #chroot: string;
  readonly #sweeper: ContainerSweeper;
  /** Servers before 3.5 have no containers. */
  #lockNodeKind: NodeKind;
  /** Even a refused `create` is a transaction on the servers' disks, so the chroot is not created again for each new key. */
  #hasChroot = false;

  constructor(
    chroot: string,
    { acl, curator }: Pick<Settings, "acl" | "curator">,
    sweeper: ContainerSweeper,
    notice: (code: string, message: string) => void,
  ) {
    this.acl = acl === "creator" ? creatorAcl : openAcl;
    this.ownership = acl === "creator" ? new Ownership(chroot, notice) : undefined;
    this.tokenOffset = new TokenOffset(`${chroot}/${offsetName}`, this.acl, this.ownership);
    this.#chroot = chroot;
    this.#sweeper = sweeper;
    // A lock of kazoo makes its node once. If the server removes that node later, every further acquire fails.
    this.#lockNodeKind = curator === "kazoo" ? "persistent" : "container";
  }

  /** Returns the path of the key's lock node. The claims of the lock are its children. */
  lockPath(key: string): string {
    return `${this.#chroot}/${nodeName(key)}`;
  }

  /** Resolves with the keys that have a node. Others than dlock may have made some of them. */
  async keys(session: Session): Promise<readonly string[]> {
    const path = this.#chroot === "" ? "/" : this.#chroot;
    // The server of this session may be behind those on which other sessions have taken locks.
    const [, listed] = await Promise.all([session.sync(path), session.getChildren(path).catch(ignoring("NO_NODE"))]);
    return listed?.children.map(keyOf).filter((key) => key !== undefined) ?? [];
  }

  /**
   * Makes a lock node, and the nodes above it that are missing. Sends all requests before it returns, so that later ones find the nodes.
   * If the chroot was deleted since the last call, it resolves without a lock node, and the next call creates both.
   */
  async createLockNode(session: Session, path: string): Promise<void> {
    const hadChroot = this.#hasChroot;
    const names = hadChroot ? [] : this.#chroot.split("/").slice(1);
    const parents = names.map((_, depth) => `/${names.slice(0, depth + 1).join("/")}`);
    const made = parents.map((parent) => this.#create(session, parent, "persistent"));
    const outcomes = await Promise.allSettled([...made, this.#create(session, path, this.#lockNodeKind)]);
    // A refusal for a node above does not matter if the node exists: we may still have the right to make one below it.
    const last = outcomes.at(-1);
    this.#hasChroot = last?.status === "fulfilled";
    if (last?.status !== "rejected") return;
    if (hadChroot && failedWith(last.reason, "NO_NODE")) return;
    // The parent is missing. The reason is the first node that could not be made.
    const first = outcomes.find(({ status }) => status === "rejected") ?? last;
    if (failedWith(last.reason, "NO_NODE") && first.status === "rejected") throw first.reason;
    if (!failedWith(last.reason, "UNIMPLEMENTED")) throw last.reason;
    this.#lockNodeKind = "persistent";
    await this.#create(session, path, this.#lockNodeKind);
  }

  async #create(session: Session, path: string, kind: NodeKind): Promise<void> {
    const made = await session.create(path, noData, { kind, acl: this.acl }).catch(ignoring("NODE_EXISTS"));
    if (made !== undefined && kind === "container") this.#sweeper.add(path, made.czxid);
  }
}
