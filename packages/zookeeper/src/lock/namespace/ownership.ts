import { LockConfigError } from "@dlock/core";
import type { NodeAcl } from "../../client/node-client.js";
import type { Acl } from "../../client/protocol/acl.js";
import type { CreatedNode } from "../../client/protocol/operation.js";
import { ignoring, ZooKeeperError } from "../../client/protocol/zookeeper-error.js";
import type { Session } from "../../client/session.js";

/** The rights that change something, by their bits in `perms`. To read changes nothing. */
const changes = [
  [2, "write"],
  [4, "create"],
  [8, "delete"],
  [16, "admin"],
] as const;

/** The rights that an ACL gives to others than us. */
interface ForeignRights {
  /** One entry for each identity, such as `world:anyone (create, delete)`. */
  readonly others: readonly string[];
  /** True if an entry may be ours or another user's of our name: the server hid the hash of its password. */
  readonly isHidden: boolean;
}

/** Reports a notice, each code only once. */
type Notice = (code: string, message: string) => void;

/**
 * Checks that nobody but the creator may change a node, as `acl: "creator"` promises. A node that existed before us has the ACL
 * that it was made with, which may be an open one.
 */
export class Ownership {
  /** The paths of the chroot and of the nodes above it. */
  readonly #above: readonly string[];
  readonly #notice: Notice;
  /** Our identities, as the servers write them. */
  #own: readonly string[] | undefined;

  constructor(chroot: string, notice: Notice) {
    const names = chroot.split("/").slice(1);
    // A new ensemble gives everybody all rights to its root. That matters only without a chroot: nobody can delete a chroot that has children.
    this.#above = chroot === "" ? ["/"] : names.map((_, depth) => `/${names.slice(0, depth + 1).join("/")}`);
    this.#notice = notice;
  }

  /**
   * Rejects with a `LockConfigError` if others may change the lock node that our node is in. Rejects with `NO_NODE` if the ACL is that of a later
   * lock node, made after the one that ours was in. It cannot be that of an earlier one, as it has to be read after our node was made.
   */
  async checkLockNode(session: Session, own: CreatedNode, { acl, stat }: NodeAcl, key: string): Promise<void> {
    await this.#learnIdentities(session, own, acl);
    if (stat.czxid > own.czxid) throw new ZooKeeperError("NO_NODE", `${own.path} is gone`, { noEffect: true });
    this.check(own.path.slice(0, own.path.lastIndexOf("/")), acl, key);
  }

  /**
   * Reads our identities from the ACL of a node that we made, before the first check, and again when `acl` has others in it: they
   * may be ours since our password was changed. In the same round trip it looks at the nodes above the locks, and warns if others
   * may change them. Rejects with `NO_NODE` if another node has that path now.
   */
  async #learnIdentities(session: Session, { path, czxid }: CreatedNode, acl: readonly Acl[]): Promise<void> {
    if (this.#own !== undefined && this.#foreignRights(acl).others.length === 0) return;
    const [made, above] = await Promise.all([
      session.getAcl(path),
      Promise.all(this.#above.map((each) => session.getAcl(each).catch(ignoring("NO_AUTH", "NO_NODE")))),
    ]);
    if (made.stat.czxid !== czxid) throw new ZooKeeperError("NO_NODE", `${path} is gone`, { noEffect: true });
    // What we made before a change of our password stays ours.
    this.#own = [...new Set([...(this.#own ?? []), ...made.acl.map(nameOf)])];
    this.#warn(above.map((each) => each && this.#foreignRights(each.acl)));
  }

  /** Throws a `LockConfigError` if others than us may change a node with this ACL. */
  check(path: string, acl: readonly Acl[], key?: string): void {
    const { others, isHidden } = this.#foreignRights(acl);
    // The server shows the hashes to whoever has the right `admin`, which we have for each node that we made. So this one is another's.
    const hidden = isHidden ? ["a user of our name, with a password that we may not read"] : [];
    const strangers = [...others, ...hidden];
    if (strangers.length === 0) return;
    const accepted = `"open", or a node ${path} that nobody else may change: there is one, with rights for ${strangers.join(" and ")}. Take them away with setAcl ${path} auth::cdrwa, or delete it: it is made anew`;
    throw new LockConfigError("acl", "creator", accepted, key);
  }

  #warn(above: readonly (ForeignRights | undefined)[]): void {
    const open = above.flatMap((rights, index) =>
      rights === undefined || rights.others.length === 0 ? [] : `${this.#above[index]}: ${rights.others.join(", ")}`,
    );
    const unread = this.#above.filter((_, index) => above[index]?.isHidden !== false);
    if (open.length > 0) {
      const message = `others may change what locks stand in (${open.join("; ")}): they can remove nodes, and make some before us, whose locks are refused then; setAcl … auth::cdrwa takes that away`;
      this.#notice("ACL_OPEN", message);
    }
    if (unread.length > 0) {
      this.#notice("ACL_UNREADABLE", `we may not read who else may change ${unread.join(", ")}`);
    }
  }

  #foreignRights(acl: readonly Acl[]): ForeignRights {
    const own = this.#own ?? [];
    const entries = acl.filter((entry) => rightsOf(entry).length > 0 && !own.includes(nameOf(entry)));
    // The server writes `x` instead of a password's hash for whoever has no right `admin`.
    const mayBeOurs = (entry: Acl): boolean =>
      entry.id.endsWith(":x") && own.some((one) => userOf(one) === userOf(nameOf(entry)));
    const others = entries.filter((entry) => !mayBeOurs(entry));
    return {
      // The hash of a password is left out.
      others: others.map(
        (entry) =>
          `${entry.scheme === "digest" ? userOf(nameOf(entry)) : nameOf(entry)} (${rightsOf(entry).join(", ")})`,
      ),
      isHidden: entries.some(mayBeOurs),
    };
  }
}

function nameOf({ scheme, id }: Acl): string {
  return `${scheme}:${id}`;
}

/** Removes the hash of the password, which follows the user's name. */
function userOf(name: string): string {
  return name.replace(/:[^:]*$/, "");
}

function rightsOf({ perms }: Acl): readonly string[] {
  return changes.filter(([bit]) => (perms & bit) !== 0).map(([, right]) => right);
}
