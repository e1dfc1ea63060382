import { type FencingToken, LockBackendError } from "@dlock/core";
import { largestToken } from "@dlock/core/adapter";
import type { Acl } from "../../client/protocol/acl.js";
import { failedWith } from "../../client/protocol/zookeeper-error.js";
import type { ServerIncarnation } from "../../client/server-incarnation.js";
import type { Session } from "../../client/session.js";
import { stampedOffset, stampOf, stampedIncarnation } from "./offset-stamp.js";
import { OffsetNode, type StoredOffset } from "./offset-node.js";
import type { AclChecker } from "./acl-checker.js";

/** A time in 2001, in Unix microseconds. Tokens start at the current time, so a valid token is never smaller. */
const minToken = 10n ** 15n;

/**
 * dlock stamps the last digits of each offset that it writes (see offset-stamp.ts). An offset without a stamp was set
 * by an operator, and is not advanced by the elapsed time for this long after that change.
 */
const manualChangeGraceMs = 60_000;

/** The node of a claim that is about to be granted its lock. */
export interface GrantedNode {
  readonly czxid: bigint;
  /** Resolves with the leader's Unix time in milliseconds. Rejects with `NO_NODE` if the node is gone. */
  leaderTime(): Promise<number>;
}

/**
 * Computes fencing tokens as the czxid of the claim's node plus an offset that all locks of a namespace share.
 *
 * The initial offset makes the first token equal to the current time in microseconds, so tokens keep increasing after a
 * migration from another backend and after the servers lose their data. After each server restart, the first claim
 * raises the offset by the elapsed time, because the servers may have been restored from a backup, which makes czxids
 * repeat.
 */
export class TokenOffset {
  readonly node: OffsetNode;
  /**
   * The largest offset that this process has used for a token. An offset that gave an invalid token is not recorded,
   * because its repair may lower it.
   */
  #largest: StoredOffset | undefined;
  /** The largest token that this process has issued. */
  #lastToken: FencingToken = 0n;
  /**
   * The server incarnations for which the offset has been raised. Each session has its own object for an incarnation.
   */
  readonly #caughtUp = new WeakSet<ServerIncarnation>();

  /** With an `aclChecker`, an offset that other users may change is rejected. */
  constructor(path: string, acl: readonly Acl[], aclChecker: AclChecker | undefined) {
    this.node = new OffsetNode(path, acl, aclChecker);
  }

  /**
   * Throws a `LockBackendError` if the sum is not a valid token, which means that another client wrote a bad offset.
   */
  tokenOf(czxid: bigint, offset: bigint): FencingToken {
    const token = czxid + offset;
    if (token >= minToken && token <= largestToken) return token;
    throw this.node.invalidError(`${offset}, which puts the next token (${token}) outside the range 10^15 to 2^63 - 1`);
  }

  /**
   * Resolves with the node's token, computed from the offset `seen` or a later one. Creates the offset if it is
   * missing. Rejects with a `LockBackendError` if tokens would decrease, and with a `LockConfigError` if other users
   * may change the offset.
   */
  async tokenFor(session: Session, seen: StoredOffset | undefined, granted: GrantedNode): Promise<FencingToken> {
    let [offset, before]: (StoredOffset | undefined)[] = [seen];
    for (;;) {
      offset ??= await this.#create(session, granted);
      if (offset !== undefined && (await this.node.checkAcl(session, offset, this.#largest))) {
        const token = this.tokenOf(granted.czxid, offset.value);
        if (this.#isCaughtUp(session)) {
          this.#checkNotDecreased(before, offset);
          if (offset.value >= (this.#largest?.value ?? offset.value)) {
            this.#largest = offset;
            if (token > this.#lastToken) this.#lastToken = token;
            return token;
          }
        } else {
          offset = await this.#catchUp(session, offset, granted);
          if (offset !== undefined) continue;
        }
      }
      before = this.#largest;
      offset = await this.#readLatest(session);
    }
  }

  /** Raises the offset to at least `min`. */
  async raise(session: Session, min: bigint): Promise<void> {
    for (;;) {
      const before = this.#largest;
      const found = await this.#readLatest(session);
      // Do not throw `NO_NODE`, because the caller would conclude that the claim's own node is gone.
      if (found === undefined) {
        throw new LockBackendError(`${this.node.path} is gone`, { retryable: true, noEffect: true });
      }
      if (!(await this.node.checkAcl(session, found, this.#largest))) continue;
      if (this.#isCaughtUp(session)) this.#checkNotDecreased(before, found);
      const incarnation = stampedIncarnation(found.value);
      const value = incarnation === undefined ? min : stampedOffset(min, incarnation);
      if (found.value >= min || (await this.node.replace(session, found, value))) return;
    }
  }

  /**
   * Syncs before reading, because another session of this provider may have seen a larger offset than this session's
   * server has received.
   */
  async #readLatest(session: Session): Promise<StoredOffset | undefined> {
    const [, offset] = await Promise.all([session.sync(this.node.path), this.node.read(session)]);
    return offset;
  }

  /** True if the offset has been raised since the servers last restarted. */
  #isCaughtUp({ incarnation }: Session): boolean {
    return incarnation !== undefined && this.#caughtUp.has(incarnation);
  }

  /** Creates the offset. Resolves with `undefined` if another client created it first. */
  async #create(session: Session, granted: GrantedNode): Promise<StoredOffset | undefined> {
    const { incarnation } = session;
    const now = microseconds(await granted.leaderTime());
    // In an open chroot, another client may have deleted the offset. The new offset must not be below the old one.
    const min = maxOf((now > minToken ? now : minToken) - granted.czxid, this.#floorFor(granted));
    const created = await this.node.create(session, stampedOffset(min, incarnation?.id ?? 0n));
    if (created !== undefined && incarnation !== undefined) this.#caughtUp.add(incarnation);
    return created;
  }

  /**
   * Raises the offset by the time since its last change, unless another claim has already done so since the servers
   * restarted. Resolves with the offset, or with `undefined` if another client changed it concurrently.
   */
  async #catchUp(session: Session, offset: StoredOffset, granted: GrantedNode): Promise<StoredOffset | undefined> {
    const { incarnation } = session;
    const [stamped, floor] = [stampedIncarnation(offset.value), this.#floorFor(granted)];
    let current: StoredOffset | undefined = offset;
    if (incarnation?.id === undefined || stamped !== stampOf(incarnation.id) || offset.value < floor) {
      const min = maxOf(advancedOffset(offset, granted.czxid, await granted.leaderTime()), floor);
      const value = stampedOffset(min, incarnation?.id ?? stamped ?? 0n);
      try {
        current = await this.node.replace(session, offset, value);
      } catch (error) {
        // If this client may only read the offset, use it unchanged, provided that it has not decreased.
        if (!failedWith(error, "NO_AUTH")) throw error;
        this.#checkNotDecreased(this.#largest, offset);
      }
    }
    if (current === undefined) return undefined;
    if (incarnation !== undefined) this.#caughtUp.add(incarnation);
    this.#largest = current;
    return current;
  }

  /** Returns the smallest offset that keeps both the offset and the tokens of this process from going backwards. */
  #floorFor({ czxid }: GrantedNode): bigint {
    const next = this.#lastToken + 1n - czxid;
    return maxOf(next, this.#largest?.value ?? next);
  }

  /** Throws if the offset has decreased. `before` is the largest offset that was known when the read was sent. */
  #checkNotDecreased(before: StoredOffset | undefined, { value }: StoredOffset): void {
    if (before === undefined || value >= before.value) return;
    const message = `${this.node.path} went from ${before.value} to ${value}, so fencing tokens would repeat. Another client recreated the node, or the servers lost their data`;
    throw new LockBackendError(
      `${message}. Set it to ${before.value} or more, and revoke other users' permissions on its parent`,
    );
  }
}

/** Returns the offset, advanced by the microseconds since its last change. `now` is the Unix time in milliseconds. */
function advancedOffset({ value, mtime }: StoredOffset, czxid: bigint, now: number): bigint {
  const elapsedMs = Math.max(0, now - mtime);
  // An operator has just set the offset on purpose, so keep it.
  if (stampedIncarnation(value) === undefined && elapsedMs < manualChangeGraceMs) return value;
  // Each new leader epoch adds 2^32 to the tokens, which is about an hour in microseconds. While the tokens are ahead
  // of the clock, advance them at half speed, so that the clock catches up.
  const isAhead = czxid + value > microseconds(now);
  return value + BigInt(Math.round(elapsedMs * (isAhead ? 500 : 1_000)));
}

function maxOf(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}

function microseconds(ms: number): bigint {
  return BigInt(Math.round(ms)) * 1_000n;
}
