import { LockBackendError } from "@dlock/core";
import { monotonicNow } from "@dlock/core/adapter";
import type { Acl } from "../../client/protocol/acl.js";
import type { Stat } from "../../client/protocol/stat.js";
import { ignoring } from "../../client/protocol/zookeeper-error.js";
import type { Session } from "../../client/session.js";
import type { Ownership } from "./ownership.js";

/** ms after which the offset is read again without a change: servers do not tell of a new ACL. */
const longestUnread = 10_000;

/** The offset as it was read, with what tells if the node was replaced or changed since. */
export interface StoredOffset extends Pick<Stat, "czxid" | "version" | "aversion" | "mtime"> {
  readonly value: bigint;
}

/** The node that keeps the offset of the fencing tokens. */
export class OffsetNode {
  readonly path: string;
  readonly #acl: readonly Acl[];
  readonly #ownership: Ownership | undefined;
  /** The offset as a session has read it, until its server tells of a change. */
  #watched: { readonly session: Session; readonly offset: StoredOffset; readonly until: number } | undefined;
  /** The number of changes that servers have told of. */
  #changes = 0;

  /** With an `ownership`, an offset that others may change is refused. */
  constructor(path: string, acl: readonly Acl[], ownership: Ownership | undefined) {
    this.path = path;
    this.#acl = acl;
    this.#ownership = ownership;
  }

  /** Returns the offset if the session has read it, and its server has told of no change since. */
  known(session: Session): StoredOffset | undefined {
    const known = this.#watched;
    return known?.session === session && monotonicNow() < known.until ? known.offset : undefined;
  }

  /** Reads the offset, whoever made it. Resolves with `undefined` if there is none yet. */
  async read(session: Session): Promise<StoredOffset | undefined> {
    const changes = this.#changes;
    const node = await session.getData(this.path, this.#changed).catch(ignoring("NO_NODE"));
    if (node === undefined) return undefined;
    const text = Buffer.from(node.data).toString();
    if (!/^(?:0|-?[1-9]\d{0,29})$/.test(text)) throw this.invalid("not a whole number");
    const offset = { ...node.stat, value: BigInt(text) };
    if (changes === this.#changes) this.#watched = { session, offset, until: monotonicNow() + longestUnread };
    return offset;
  }

  /** Resolves with `undefined` if somebody else was faster. */
  async create(session: Session, value: bigint): Promise<StoredOffset | undefined> {
    const made = await session
      .create(this.path, Buffer.from(String(value)), { kind: "persistent", acl: this.#acl })
      .catch(ignoring("NODE_EXISTS"));
    return made && { value, version: 0, czxid: made.czxid, aversion: 0, mtime: Date.now() };
  }

  /** Replaces the offset that was read. Resolves with `undefined` if somebody else has changed or removed it since. */
  async replace(session: Session, { version }: StoredOffset, value: bigint): Promise<StoredOffset | undefined> {
    const stat = await session
      .setData(this.path, Buffer.from(String(value)), version)
      .catch(ignoring("BAD_VERSION", "NO_NODE"));
    return stat && { ...stat, value };
  }

  /**
   * Rejects with a `LockConfigError` if others may change the offset, for example because they made it. Resolves with false if the node was
   * replaced or changed meanwhile. `checked`: an offset that has passed this before.
   */
  async isOurs(session: Session, { czxid, aversion }: StoredOffset, checked?: StoredOffset): Promise<boolean> {
    const isKnown = checked?.czxid === czxid && checked.aversion === aversion;
    if (this.#ownership === undefined || isKnown) return true;
    const node = await session.getAcl(this.path).catch(ignoring("NO_NODE"));
    if (node?.stat.czxid !== czxid || node.stat.aversion !== aversion) return false;
    this.#ownership.check(this.path, node.acl);
    return true;
  }

  /** Returns the error for an offset that gives no tokens. We do not repair it: only somebody who knows how large the tokens were can set it. */
  invalid(what: string): LockBackendError {
    return new LockBackendError(
      `the offset of the fencing tokens in ${this.path} is ${what}; nobody is granted a lock below it, and it stays as it is. ` +
        `To repair it, set it to the largest token that any resource has seen; ` +
        `where none has seen a larger one than the clock in microseconds, delete it`,
      { retryable: false, noEffect: true },
    );
  }

  readonly #changed = (): void => {
    this.#changes += 1;
    this.#watched = undefined;
  };
}
