import { LockBackendError } from "@dlock/core";
import { monotonicNow } from "@dlock/core/adapter";
import type { Acl } from "../../client/protocol/acl.js";
import type { Stat } from "../../client/protocol/stat.js";
import { ignoring } from "../../client/protocol/zookeeper-error.js";
import type { Session } from "../../client/session.js";
import type { AclChecker } from "./acl-checker.js";

/** The cached offset expires after this long, because watches do not fire when an ACL changes. */
const cacheTtlMs = 10_000;

/** An offset with the node metadata that reveals whether the node was later changed or recreated. */
export interface StoredOffset extends Pick<Stat, "czxid" | "version" | "aversion" | "mtime"> {
  readonly value: bigint;
}

/** Reads, caches and writes the node that stores the fencing token offset. */
export class OffsetNode {
  readonly path: string;
  readonly #acl: readonly Acl[];
  readonly #aclChecker: AclChecker | undefined;
  /** The offset that a session last read. A watch invalidates it. */
  #cached: { readonly session: Session; readonly offset: StoredOffset; readonly until: number } | undefined;
  /** Counts watch events, so that a read that overlaps a change is not cached. */
  #changeCount = 0;

  /** With an `aclChecker`, an offset that other users may change is rejected. */
  constructor(path: string, acl: readonly Acl[], aclChecker: AclChecker | undefined) {
    this.path = path;
    this.#acl = acl;
    this.#aclChecker = aclChecker;
  }

  /** Returns the cached offset if this session read it and it is still valid. */
  cached(session: Session): StoredOffset | undefined {
    const cached = this.#cached;
    return cached?.session === session && monotonicNow() < cached.until ? cached.offset : undefined;
  }

  /** Reads the offset without checking its ACL. Resolves with `undefined` if the node does not exist. */
  async read(session: Session): Promise<StoredOffset | undefined> {
    const changeCount = this.#changeCount;
    const node = await session.getData(this.path, this.#onChange).catch(ignoring("NO_NODE"));
    if (node === undefined) return undefined;
    const text = Buffer.from(node.data).toString();
    if (!/^(?:0|-?[1-9]\d{0,29})$/.test(text)) throw this.invalidError("not a whole number");
    const offset = { ...node.stat, value: BigInt(text) };
    if (changeCount === this.#changeCount) this.#cached = { session, offset, until: monotonicNow() + cacheTtlMs };
    return offset;
  }

  /** Creates the node. Resolves with `undefined` if another client created it first. */
  async create(session: Session, value: bigint): Promise<StoredOffset | undefined> {
    const created = await session
      .create(this.path, Buffer.from(String(value)), { kind: "persistent", acl: this.#acl })
      .catch(ignoring("NODE_EXISTS"));
    return created && { value, version: 0, czxid: created.czxid, aversion: 0, mtime: Date.now() };
  }

  /**
   * Replaces the offset by compare-and-set. Resolves with `undefined` if the node was changed or deleted since it was
   * read.
   */
  async replace(session: Session, { version }: StoredOffset, value: bigint): Promise<StoredOffset | undefined> {
    const stat = await session
      .setData(this.path, Buffer.from(String(value)), version)
      .catch(ignoring("BAD_VERSION", "NO_NODE"));
    return stat && { ...stat, value };
  }

  /**
   * Checks the offset's ACL, and rejects with a `LockConfigError` if other users may change the offset. Resolves with
   * false if the node was recreated or its ACL changed since the offset was read. `checked` is an offset that passed
   * this check earlier. If it has the same node and ACL version, no request is sent.
   */
  async checkAcl(session: Session, { czxid, aversion }: StoredOffset, checked?: StoredOffset): Promise<boolean> {
    const isKnown = checked?.czxid === czxid && checked.aversion === aversion;
    if (this.#aclChecker === undefined || isKnown) return true;
    const node = await session.getAcl(this.path).catch(ignoring("NO_NODE"));
    if (node?.stat.czxid !== czxid || node.stat.aversion !== aversion) return false;
    this.#aclChecker.check(this.path, node.acl);
    return true;
  }

  /**
   * Creates the error for an unusable offset. dlock does not repair it, because only an operator can know how large the
   * earlier tokens were.
   */
  invalidError(problem: string): LockBackendError {
    return new LockBackendError(
      `the offset of the fencing tokens in ${this.path} is ${problem}, so no lock under this chroot can be acquired. ` +
        `To repair it, set it to the largest token that any resource has seen. ` +
        `If no resource has seen a token above the current time in microseconds, you can delete the node instead`,
      { retryable: false, noEffect: true },
    );
  }

  readonly #onChange = (): void => {
    this.#changeCount += 1;
    this.#cached = undefined;
  };
}
