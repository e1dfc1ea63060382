import type { Settings } from "../../config/options.js";
import { type Acl, openAcl } from "../../client/protocol/acl.js";
import type { NodeKind } from "../../client/protocol/operation.js";
import { failedWith, ignoring } from "../../client/protocol/zookeeper-error.js";
import type { Session } from "../../client/session.js";
import type { ContainerSweeper } from "./container-sweeper.js";
import { keyOf, nodeName, offsetName } from "./node-name.js";
import { AclChecker } from "./acl-checker.js";
import { TokenOffset } from "./token-offset.js";

/** The server replaces the scheme `auth` with every identity of the session that creates the node. */
const creatorAcl: readonly Acl[] = [{ perms: 31, scheme: "auth", id: "" }];
const noData = new Uint8Array();

/** The nodes of all locks under one chroot. */
export class Namespace {
  /** The ACL of every node that dlock creates. */
  readonly acl: readonly Acl[];
  readonly tokenOffset: TokenOffset;
  /** Set only with `acl: "creator"`, where other users must not be able to change the nodes. */
  readonly aclChecker: AclChecker | undefined;
  readonly #chroot: string;
  readonly #sweeper: ContainerSweeper;
  /** Falls back to `persistent` on servers before 3.5, which have no containers. */
  #lockNodeKind: NodeKind;
  /**
   * Avoids creating the chroot for each new key. Even a rejected `create` writes a transaction to the servers' disks.
   */
  #hasChroot = false;

  constructor(
    chroot: string,
    { acl, curator }: Pick<Settings, "acl" | "curator">,
    sweeper: ContainerSweeper,
    notice: (code: string, message: string) => void,
  ) {
    this.acl = acl === "creator" ? creatorAcl : openAcl;
    this.aclChecker = acl === "creator" ? new AclChecker(chroot, notice) : undefined;
    this.tokenOffset = new TokenOffset(`${chroot}/${offsetName}`, this.acl, this.aclChecker);
    this.#chroot = chroot;
    this.#sweeper = sweeper;
    // A kazoo lock object creates its lock node only once. If the server removes that node, every later acquire fails.
    this.#lockNodeKind = curator === "kazoo" ? "persistent" : "container";
  }

  /** Returns the path of the key's lock node, whose children are the claims on the lock. */
  lockPath(key: string): string {
    return `${this.#chroot}/${nodeName(key)}`;
  }

  /** Resolves with the keys that have a lock node, including nodes that other applications created. */
  async keys(session: Session): Promise<readonly string[]> {
    const path = this.#chroot === "" ? "/" : this.#chroot;
    // Sync first, because this session's server may lag behind the servers on which other sessions acquired locks.
    const [, listing] = await Promise.all([session.sync(path), session.getChildren(path).catch(ignoring("NO_NODE"))]);
    return listing?.children.map(keyOf).filter((key) => key !== undefined) ?? [];
  }

  /**
   * Creates a lock node and any missing ancestors. The requests are sent synchronously, so requests that are pipelined
   * after them find the nodes. If the chroot was deleted since the last call, this resolves without creating the lock
   * node, and the next call creates both.
   */
  async createLockNode(session: Session, path: string): Promise<void> {
    const hadChroot = this.#hasChroot;
    const names = hadChroot ? [] : this.#chroot.split("/").slice(1);
    const parents = names.map((_, depth) => `/${names.slice(0, depth + 1).join("/")}`);
    const created = parents.map((parent) => this.#create(session, parent, "persistent"));
    const outcomes = await Promise.allSettled([...created, this.#create(session, path, this.#lockNodeKind)]);
    // An error for an ancestor does not matter if the ancestor exists, because the client may still have permission to
    // create nodes under it.
    const last = outcomes.at(-1);
    this.#hasChroot = last?.status === "fulfilled";
    if (last?.status !== "rejected") return;
    if (hadChroot && failedWith(last.reason, "NO_NODE")) return;
    // If the parent is missing, the root cause is the error of the first ancestor that could not be created.
    const first = outcomes.find(({ status }) => status === "rejected") ?? last;
    if (failedWith(last.reason, "NO_NODE") && first.status === "rejected") throw first.reason;
    if (!failedWith(last.reason, "UNIMPLEMENTED")) throw last.reason;
    this.#lockNodeKind = "persistent";
    await this.#create(session, path, this.#lockNodeKind);
  }

  async #create(session: Session, path: string, kind: NodeKind): Promise<void> {
    const created = await session.create(path, noData, { kind, acl: this.acl }).catch(ignoring("NODE_EXISTS"));
    if (created !== undefined && kind === "container") this.#sweeper.add(path, created.czxid);
  }
}
