import { type FencingToken, LockBackendError } from "@dlock/core";
import { largestToken } from "@dlock/core/adapter";
import type { Acl } from "../../client/protocol/acl.js";
import { failedWith } from "../../client/protocol/zookeeper-error.js";
import type { ServersStart } from "../../client/servers-start.js";
import type { Session } from "../../client/session.js";
import { markedOffset, markOf, startIn } from "./offset-mark.js";
import { OffsetNode, type StoredOffset } from "./offset-node.js";
import type { Ownership } from "./ownership.js";

/** µs since 1970: a time in the year 2001. Tokens begin at the clock, so none of ours is smaller. */
const leastToken = 10n ** 15n;

/** ms since the last change of an offset without a mark, up to which it counts as new. */
const newFor = 60_000;

/** The node of a claim that is about to be granted its lock. */
export interface GrantedNode {
  readonly czxid: bigint;
  /** Resolves with the time by the leader's clock: ms since 1970. Rejects with `NO_NODE` if the node is gone. */
  clock(): Promise<number>;
}

/**
 * The number that is added to the czxid of a claim's node to get its fencing token. All locks of a namespace share it. It is made
 * such that the first token is the time in µs: so tokens also grow after a change from another backend, and after the servers
 * lost their data. After each start of the servers, the first claim raises it by the time that has passed: they may have been restored
 * from a backup, and then czxids repeat.
 */
export class TokenOffset {
  readonly node: OffsetNode;
  /** The largest offset of which this process has made a token. An offset that makes no valid token does not count, as it will be repaired. */
  #largest: StoredOffset | undefined;
  /** The largest token that this process has made. */
  #lastToken: FencingToken = 0n;
  /** The starts of the servers since which the offset was looked after. Each session has its own object for a start. */
  readonly #caughtUp = new WeakSet<ServersStart>();

  /** With an `ownership`, an offset that others may change is refused. */
  constructor(path: string, acl: readonly Acl[], ownership: Ownership | undefined) {
    this.node = new OffsetNode(path, acl, ownership);
  }

  /** Throws a `LockBackendError` if the sum is not a valid token: then somebody else wrote the offset. It stays as it is. */
  tokenOf(czxid: bigint, offset: bigint): FencingToken {
    const token = czxid + offset;
    if (token >= leastToken && token <= largestToken) return token;
    throw this.node.invalid(`${offset}, which makes ${token} of the next token, outside of 10^15 to 2^63 - 1`);
  }

  /**
   * Resolves with the token of the node. Uses the offset that was `seen`, or a later one. Makes the offset if there is none. Rejects with
   * a `LockBackendError` if tokens would get smaller, and with a `LockConfigError` if others may change the offset.
   */
  async tokenFor(session: Session, seen: StoredOffset | undefined, granted: GrantedNode): Promise<FencingToken> {
    let [offset, before]: (StoredOffset | undefined)[] = [seen];
    for (;;) {
      offset ??= await this.#create(session, granted);
      if (offset !== undefined && (await this.node.isOurs(session, offset, this.#largest))) {
        const token = this.tokenOf(granted.czxid, offset.value);
        if (this.#isCaughtUp(session)) {
          this.#checkGrown(before, offset);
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

  /** Resolves when the offset is at least `least`. */
  async raise(session: Session, least: bigint): Promise<void> {
    for (;;) {
      const before = this.#largest;
      const found = await this.#readLatest(session);
      // The caller would take NO_NODE for the end of its own node.
      if (found === undefined) {
        throw new LockBackendError(`${this.node.path} is gone`, { retryable: true, noEffect: true });
      }
      if (!(await this.node.isOurs(session, found, this.#largest))) continue;
      if (this.#isCaughtUp(session)) this.#checkGrown(before, found);
      const start = startIn(found.value);
      const value = start === undefined ? least : markedOffset(least, start);
      if (found.value >= least || (await this.node.replace(session, found, value))) return;
    }
  }

  /** Another session of this provider may have seen a larger offset than the server of this session has received so far. */
  async #readLatest(session: Session): Promise<StoredOffset | undefined> {
    const [, offset] = await Promise.all([session.sync(this.node.path), this.node.read(session)]);
    return offset;
  }

  /** True if the offset was looked after since the servers started. */
  #isCaughtUp({ start }: Session): boolean {
    return start !== undefined && this.#caughtUp.has(start);
  }

  /** Resolves with `undefined` if somebody else was faster. */
  async #create(session: Session, granted: GrantedNode): Promise<StoredOffset | undefined> {
    const { start } = session;
    const now = microseconds(await granted.clock());
    // Where the chroot is open, others may have removed the offset. The new one is not below the one that we saw.
    const least = largestOf((now > leastToken ? now : leastToken) - granted.czxid, this.#floorFor(granted));
    const made = await this.node.create(session, markedOffset(least, start?.id ?? 0n));
    if (made !== undefined && start !== undefined) this.#caughtUp.add(start);
    return made;
  }

  /**
   * Raises the offset by the time since its last change, unless another claim has done so since the servers started. Resolves with the
   * offset; with `undefined` if somebody else changes it at the same time.
   */
  async #catchUp(session: Session, offset: StoredOffset, granted: GrantedNode): Promise<StoredOffset | undefined> {
    const { start } = session;
    const [marked, floor] = [startIn(offset.value), this.#floorFor(granted)];
    let current: StoredOffset | undefined = offset;
    if (start?.id === undefined || marked !== markOf(start.id) || offset.value < floor) {
      const least = largestOf(grownOffset(offset, granted.czxid, await granted.clock()), floor);
      const value = markedOffset(least, start?.id ?? marked ?? 0n);
      try {
        current = await this.node.replace(session, offset, value);
      } catch (error) {
        // Somebody lets us read the offset and no more.
        if (!failedWith(error, "NO_AUTH")) throw error;
        this.#checkGrown(this.#largest, offset);
      }
    }
    if (current === undefined) return undefined;
    if (start !== undefined) this.#caughtUp.add(start);
    this.#largest = current;
    return current;
  }

  /** The offset with which the node gets a larger token than this process has seen. */
  #floorFor({ czxid }: GrantedNode): bigint {
    const next = this.#lastToken + 1n - czxid;
    return largestOf(next, this.#largest?.value ?? next);
  }

  /** `before`: the largest offset that was known when this one was requested. */
  #checkGrown(before: StoredOffset | undefined, { value }: StoredOffset): void {
    if (before === undefined || value >= before.value) return;
    const message = `${this.node.path} went from ${before.value} to ${value}, so that fencing tokens would repeat: somebody else made it anew, or the servers lost their data`;
    throw new LockBackendError(
      `${message}; set it to ${before.value} or more, and take rights in its parent from others`,
    );
  }
}

/** Returns the offset with which tokens have grown as the clock has since its last change. `now`: ms since 1970. */
function grownOffset({ value, mtime }: StoredOffset, czxid: bigint, now: number): bigint {
  const passed = Math.max(0, now - mtime);
  // Somebody has just set it, and knows why.
  if (startIn(value) === undefined && passed < newFor) return value;
  // Each new leader adds an hour to the tokens. They grow at half the speed until the clock has caught up with them.
  const isAhead = czxid + value > microseconds(now);
  return value + BigInt(Math.round(passed * (isAhead ? 500 : 1_000)));
}

function largestOf(one: bigint, other: bigint): bigint {
  return one > other ? one : other;
}

function microseconds(ms: number): bigint {
  return BigInt(Math.round(ms)) * 1_000n;
}
