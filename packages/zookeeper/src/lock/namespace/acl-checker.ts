import { LockConfigError } from "@dlock/core";
import type { NodeAcl } from "../../client/node-client.js";
import type { Acl } from "../../client/protocol/acl.js";
import type { CreatedNode } from "../../client/protocol/operation.js";
import { ignoring, ZooKeeperError } from "../../client/protocol/zookeeper-error.js";
import type { Session } from "../../client/session.js";

/** The permissions that allow changes, with their bits in `perms`. This is every permission except `read`. */
const writePermissions = [
  [2, "write"],
  [4, "create"],
  [8, "delete"],
  [16, "admin"],
] as const;

/** The permissions that an ACL gives to other users. */
interface ForeignPermissions {
  /** One entry for each identity, such as `world:anyone (create, delete)`. */
  readonly others: readonly string[];
  /**
   * True if the server hid the password hash of an entry with this client's user name. The entry may then belong to
   * this client or to another user with the same name.
   */
  readonly isHidden: boolean;
}

/** Emits a notice, at most once for each code. */
type Notice = (code: string, message: string) => void;

/**
 * Verifies that only the creator may change a node, as `acl: "creator"` guarantees. The check is needed because a node
 * that already existed keeps its original ACL, which may be open.
 */
export class AclChecker {
  /** The paths of the chroot and its ancestors. */
  readonly #ancestors: readonly string[];
  readonly #notice: Notice;
  /** This client's identities, as they appear in ACLs. */
  #identities: readonly string[] | undefined;

  constructor(chroot: string, notice: Notice) {
    const names = chroot.split("/").slice(1);
    // The root of a new ensemble is open to all clients. That matters only without a chroot, because a chroot that has
    // children cannot be deleted.
    this.#ancestors = chroot === "" ? ["/"] : names.map((_, depth) => `/${names.slice(0, depth + 1).join("/")}`);
    this.#notice = notice;
  }

  /**
   * Rejects with a `LockConfigError` if other users may change the lock node that contains the claim's node. Rejects
   * with `NO_NODE` if the lock node is newer than the claim's node, which means that it was recreated. The caller must
   * read the ACL after creating the claim's node, so that it cannot belong to an earlier lock node.
   */
  async checkLockNode(session: Session, own: CreatedNode, { acl, stat }: NodeAcl, key: string): Promise<void> {
    await this.#learnIdentities(session, own, acl);
    if (stat.czxid > own.czxid) throw new ZooKeeperError("NO_NODE", `${own.path} is gone`, { noEffect: true });
    this.check(own.path.slice(0, own.path.lastIndexOf("/")), acl, key);
  }

  /**
   * Learns this client's identities from the ACL of a node that it created. This happens before the first check, and
   * again whenever `acl` contains unknown identities, which may be this client's after a password rotation. The same
   * round trip reads the ancestors' ACLs, and warns if other users may change them. Rejects with `NO_NODE` if the node
   * was replaced.
   */
  async #learnIdentities(session: Session, { path, czxid }: CreatedNode, acl: readonly Acl[]): Promise<void> {
    if (this.#identities !== undefined && this.#foreignPermissions(acl).others.length === 0) return;
    const [created, ancestors] = await Promise.all([
      session.getAcl(path),
      Promise.all(this.#ancestors.map((ancestor) => session.getAcl(ancestor).catch(ignoring("NO_AUTH", "NO_NODE")))),
    ]);
    if (created.stat.czxid !== czxid) throw new ZooKeeperError("NO_NODE", `${path} is gone`, { noEffect: true });
    // Keep the old identities, because nodes from before a password rotation still belong to this client.
    this.#identities = [...new Set([...(this.#identities ?? []), ...created.acl.map(nameOf)])];
    this.#warn(ancestors.map((ancestor) => ancestor && this.#foreignPermissions(ancestor.acl)));
  }

  /** Throws a `LockConfigError` if the ACL lets other users change the node. `key` is set for a lock node. */
  check(path: string, acl: readonly Acl[], key?: string): void {
    const { others, isHidden } = this.#foreignPermissions(acl);
    // The server shows hashes to clients with the `admin` permission, which the creator always has. A hidden hash
    // therefore means that another user created the node.
    const hidden = isHidden ? ["a user with the same name whose password hash is hidden"] : [];
    const otherUsers = [...others, ...hidden];
    if (otherUsers.length === 0) return;
    const accepted = `"open", or a node ${path} that only its creator may change. The existing node grants permissions to ${otherUsers.join(" and ")}. Revoke them with setAcl ${path} auth::cdrwa, or delete the node so that dlock recreates it`;
    const sharing =
      ". If Curator or another library shares this lock, it keeps recreating the node with its own ACL, so set acl=open in every dlock process instead";
    throw new LockConfigError("acl", "creator", key === undefined ? accepted : accepted + sharing, key);
  }

  #warn(ancestors: readonly (ForeignPermissions | undefined)[]): void {
    const open = ancestors.flatMap((permissions, index) =>
      permissions === undefined || permissions.others.length === 0
        ? []
        : `${this.#ancestors[index]}: ${permissions.others.join(", ")}`,
    );
    const unreadable = this.#ancestors.filter((_, index) => ancestors[index]?.isHidden !== false);
    if (open.length > 0) {
      const message = `other users may change the parent nodes of the locks (${open.join("; ")}). They can delete nodes, or create lock nodes first, which dlock then refuses to use. Unless they are administrators, revoke their permissions with setAcl … auth::cdrwa`;
      this.#notice("ACL_OPEN", message);
    }
    if (unreadable.length > 0) {
      this.#notice("ACL_UNREADABLE", `dlock is not allowed to read the ACL of ${unreadable.join(", ")}`);
    }
  }

  #foreignPermissions(acl: readonly Acl[]): ForeignPermissions {
    const own = this.#identities ?? [];
    const entries = acl.filter((entry) => permissionsOf(entry).length > 0 && !own.includes(nameOf(entry)));
    // The server replaces password hashes with `x` for clients that lack the `admin` permission.
    const mayBeOwn = (entry: Acl): boolean =>
      entry.id.endsWith(":x") && own.some((identity) => userOf(identity) === userOf(nameOf(entry)));
    const others = entries.filter((entry) => !mayBeOwn(entry));
    return {
      // Keep password hashes out of messages.
      others: others.map(
        (entry) =>
          `${entry.scheme === "digest" ? userOf(nameOf(entry)) : nameOf(entry)} (${permissionsOf(entry).join(", ")})`,
      ),
      isHidden: entries.some(mayBeOwn),
    };
  }
}

function nameOf({ scheme, id }: Acl): string {
  return `${scheme}:${id}`;
}

/** Strips the password hash from `digest:user:hash`. */
function userOf(name: string): string {
  return name.replace(/:[^:]*$/, "");
}

function permissionsOf({ perms }: Acl): readonly string[] {
  return writePermissions.filter(([bit]) => (perms & bit) !== 0).map(([, permission]) => permission);
}
