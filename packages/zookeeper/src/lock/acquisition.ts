import { type FencingToken, type LockBackendError, LockError } from "@dlock/core";
import { type ClaimRequest, monotonicNow } from "@dlock/core/adapter";
import type { Deployment } from "./namespace/deployment.js";
import { isSetupMismatch, toLockError } from "../client/lock-error.js";
import { failedWith } from "../client/protocol/zookeeper-error.js";
import type { Session } from "../client/session.js";
import { reportDeadline } from "../client/shared-session.js";
import { claimError } from "./claim-error.js";
import type { ClaimLife } from "./claim-life.js";
import type { ClaimNode } from "./claim-node.js";
import { lookAgain, type QueuePosition } from "./queue-position.js";

/** Makes the attempts of one claim to acquire its lock. `ClaimSteps` ensures that they never overlap. */
export class Acquisition {
  readonly #deployment: Deployment;
  readonly #request: ClaimRequest;
  readonly #node: ClaimNode;
  readonly #position: QueuePosition;
  readonly #life: ClaimLife;
  /** True if the claim had no node when the last attempt began. */
  #wasNew = false;

  constructor(
    deployment: Deployment,
    request: ClaimRequest,
    { node, position, life }: { node: ClaimNode; position: QueuePosition; life: ClaimLife },
  ) {
    this.#deployment = deployment;
    this.#request = request;
    this.#node = node;
    this.#position = position;
    this.#life = life;
  }

  /**
   * Resolves with the fencing token, or with `undefined` if the lock is taken. Starts no new try after the deadline.
   */
  async attempt(deadline: number): Promise<FencingToken | undefined> {
    const life = this.#life;
    this.#wasNew = this.#node.location === undefined;
    life.canChangeSession = this.#wasNew;
    try {
      const token = await this.#ask(deadline);
      // A claim that does not join the queue has no node now, and core need not release it. Detach it here, or it would
      // stay registered with the session.
      if (token === undefined && !this.#request.join && !life.isReleased) this.#leaveSession();
      return token;
    } catch (error) {
      throw toLockError(error, this.#request.key);
    } finally {
      life.canChangeSession = false;
      if (life.session?.lost.aborted) life.sessionLost();
    }
  }

  /**
   * Removes the node that the last attempt created, which would otherwise become a hold without an owner. A node from
   * an earlier attempt keeps its position in the queue.
   */
  async withdraw(): Promise<void> {
    const { session, isReleased, isLost } = this.#life;
    if (!this.#wasNew || isReleased || isLost || session === undefined) return;
    this.#node.stopChecking();
    this.#life.token = undefined;
    await this.#position.leave(session);
    // Core need not release a claim after a `noEffect` error, so return its bytes to the session's budget now.
    this.#leaveSession();
  }

  /** Creates the error for an attempt that has reached its deadline. */
  lateError(what = "did not answer in time"): LockBackendError {
    const cause = this.#life.session?.lastError ?? this.#deployment.sessions.lastError;
    return claimError(this.#request.key, what, { noEffect: this.#life.session === undefined, cause });
  }

  /**
   * Retries across reconnects until the outcome is known. If the attempt began without a node, it also retries in a new
   * session when the session is lost.
   */
  async #ask(deadline: number): Promise<FencingToken | undefined> {
    const life = this.#life;
    const { key } = this.#request;
    while (!life.isReleased) {
      if (life.isLost) throw claimError(key, "removed the claim's node", { noEffect: true });
      if (monotonicNow() >= deadline) throw this.lateError("answered too late");
      try {
        const session = life.session ?? (await this.#deployment.sessions.ready(deadline, this.#node.maxBytes));
        if (!session.isReady) await session.ready(reportDeadline(deadline));
        if (life.isReleased) break;
        if (life.session === undefined) {
          // Concurrent claims may have filled the session since it was chosen.
          if (!session.budget.fits(this.#node.maxBytes)) continue;
          this.#begin(session);
        }
        const answer = await this.#look(session);
        if (answer !== lookAgain) return answer;
      } catch (error) {
        // A `LockError` here is permanent. Remove the node, so that it does not block other claims.
        if (error instanceof LockError) await this.#leaveQueue();
        if (failedWith(error, "NO_NODE")) life.lose(error);
        if (life.canChangeSession && life.session?.lost.aborted) {
          this.#leaveSession();
          continue;
        }
        if (!failedWith(error, "CONNECTION_LOSS") || life.session === undefined) throw error;
        // The configuration has worked before, so treat a mismatch as an outage. An earlier request may have arrived,
        // so the outcome is unknown.
        if (isSetupMismatch(error)) throw claimError(key, "cannot be reached", { cause: error });
        if (monotonicNow() >= reportDeadline(deadline)) throw this.lateError();
      }
    }
    return undefined;
  }

  async #look(session: Session): Promise<FencingToken | undefined | typeof lookAgain> {
    const life = this.#life;
    if (life.token !== undefined) {
      await this.#node.verify(session);
      return life.token;
    }
    if (this.#node.isUncertain) await this.#node.find(session);
    const snapshot = life.isReleased ? undefined : await this.#position.look(session);
    if (snapshot === lookAgain) return lookAgain;
    const { location } = this.#node;
    if (snapshot === undefined || location === undefined) return undefined;
    const { tokenOffset } = this.#deployment.namespace;
    const node = { czxid: location.czxid, clock: () => this.#node.clock(session) };
    const token = await tokenOffset.tokenFor(session, snapshot.offset, node);
    if (life.isReleased || life.isLost) return undefined;
    this.#node.keepChecking(session);
    life.token = token;
    return token;
  }

  #begin(session: Session): void {
    this.#life.begin(session, this.#node);
    const { key, ttl } = this.#request;
    if (ttl >= session.timeout) return;
    const message = `a crashed holder keeps its locks for the session timeout of ${session.timeout} ms, not for the ttl of ${ttl} ms`;
    this.#deployment.notice("TTL_RAISED", `${message}. Lower sessionTimeout, within the server's limits`, key);
  }

  #leaveSession(): void {
    this.#life.leaveSession();
    this.#node.forget();
  }

  async #leaveQueue(): Promise<void> {
    try {
      if (this.#life.session) await this.#position.leave(this.#life.session);
    } catch (error) {
      const isForeign = this.#deployment.namespace.ownership !== undefined && failedWith(error, "NO_AUTH");
      if (!isForeign) throw toLockError(error, this.#request.key);
      // Another user created the lock node, and its ACL forbids deleting this claim's node. That blocks no other claim,
      // because all of them reject such a lock node until its ACL is fixed.
      if (this.#life.session) this.#node.abandon(this.#life.session);
    }
  }
}
