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

/** The attempts of one claim to get its lock. `ClaimSteps` runs them one after the other. */
export class Acquisition {
  readonly #deployment: Deployment;
  readonly #request: ClaimRequest;
  readonly #node: ClaimNode;
  readonly #position: QueuePosition;
  readonly #life: ClaimLife;
  /** True if the last attempt began without a node. */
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

  /** Resolves with the token, or with `undefined` if the claim has to wait. Begins no request after the deadline (monotonic ms). */
  async attempt(deadline: number): Promise<FencingToken | undefined> {
    const life = this.#life;
    this.#wasNew = life.canChangeSession = this.#node.location === undefined;
    try {
      const token = await this.#ask(deadline);
      // It has left nothing, and need not be released: nothing else would end its interest in the session.
      if (token === undefined && !this.#request.join && !life.isReleased) this.#leaveSession();
      return token;
    } catch (error) {
      throw toLockError(error, this.#request.key);
    } finally {
      life.canChangeSession = false;
      if (life.session?.lost.aborted) life.sessionLost();
    }
  }

  /** Removes the node that the last attempt has made: it would become a hold of which nobody knows. A node that waited before keeps its place. */
  async withdraw(): Promise<void> {
    const { session, isReleased, isLost } = this.#life;
    if (!this.#wasNew || isReleased || isLost || session === undefined) return;
    this.#node.stopChecking();
    this.#life.token = undefined;
    await this.#position.leave(session);
    // After an error with `noEffect` the claim need not be released, and would keep its bytes of the session's budget.
    this.#leaveSession();
  }

  /** Returns the error for an attempt that has come to its deadline. */
  lateError(what = "did not answer in time"): LockBackendError {
    const cause = this.#life.session?.lastError ?? this.#deployment.sessions.lastError;
    return claimError(this.#request.key, what, { noEffect: this.#life.session === undefined, cause });
  }

  /**
   * Asks until there is an answer, over as many connections as that takes. If the attempt began without a node, also over as many
   * sessions.
   */
  async #ask(deadline: number): Promise<FencingToken | undefined> {
    const life = this.#life;
    const { key } = this.#request;
    while (!life.isReleased) {
      if (life.isLost) throw claimError(key, "has taken the node of a claim away", { noEffect: true });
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
        // The claim is refused for good. Its node must not keep others waiting.
        if (error instanceof LockError) await this.#leaveQueue();
        if (failedWith(error, "NO_NODE")) life.lose(error);
        if (life.canChangeSession && life.session?.lost.aborted) this.#leaveSession();
        else if (!failedWith(error, "CONNECTION_LOSS") || life.session === undefined) throw error;
        // An outage, as the configuration has worked before. An earlier request may have arrived, so its effect is not known.
        else if (isSetupMismatch(error)) throw claimError(key, "cannot be reached", { cause: error });
        else if (monotonicNow() >= reportDeadline(deadline)) throw this.lateError();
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
    return (life.token = token);
  }

  #begin(session: Session): void {
    this.#life.begin(session, this.#node);
    const { key, ttl } = this.#request;
    if (ttl >= session.timeout) return;
    const message = `a dead holder keeps its locks for ${session.timeout} ms, which its session lasts, not for ${ttl} ms`;
    this.#deployment.notice("TTL_RAISED", `${message}; sessionTimeout sets it, within what the server allows`, key);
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
      // Whoever made the lock node keeps ours in it. That keeps nobody out, since all refuse such a lock node, until somebody gives us the right.
      if (this.#life.session) this.#node.abandon(this.#life.session);
    }
  }
}
