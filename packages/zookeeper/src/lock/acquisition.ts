// ZooKeeper's lock recipe, for one claim:
//
// 1. Create an ephemeral sequential node below the key's node, and list the key's children in the same round trip. The
//    servers delete the node when its session ends, so a crashed holder frees its lock.
// 2. The claim holds the lock if no earlier node blocks it. Any earlier node blocks a writer, an earlier writer blocks
//    a reader, and `limit` earlier nodes block a claim on a semaphore.
// 3. Otherwise, watch the nearest earlier node that blocks it, so that a release wakes only the claims right behind it.
//    When the watch fires, list the children again and repeat step 2, because that node may have been only a waiter.
//    The first waiter of a semaphore watches all children, and a claim that will not wait deletes its node.
// 4. Return the fencing token: the id of the transaction that created the node (its czxid), plus a stored offset that
//    keeps tokens increasing if the servers lose data. From then on, each heartbeat checks that the node exists.
// 5. To release, delete the node.
//
// The node's name contains a random id, so that the claim finds its node again if the reply to step 1 is lost. A second
// node would wait behind the first for as long as the session lives.
//
// `#tryOnce` runs one pass: `QueueEntry.poll` has steps 1 to 3, and `TokenOffset` step 4. The rest of this file repeats
// that pass across lost connections and sessions.

import { type FencingToken, type LockBackendError, LockError } from "@dlock/core";
import { type ClaimRequest, monotonicNow } from "@dlock/core/adapter";
import type { Deployment } from "./namespace/deployment.js";
import { claimError, isSetupMismatch, toLockError } from "../client/lock-error.js";
import { failedWith } from "../client/protocol/zookeeper-error.js";
import type { Session } from "../client/session.js";
import { reportDeadline } from "../client/shared-session.js";
import type { ClaimState } from "./claim-state.js";
import type { ClaimNode } from "./claim-node.js";
import { readAgain, type QueueEntry } from "./queue-entry.js";

/** Makes the attempts of one claim to acquire its lock. `ClaimSteps` ensures that they never overlap. */
export class Acquisition {
  readonly #deployment: Deployment;
  readonly #request: ClaimRequest;
  readonly #node: ClaimNode;
  readonly #queueEntry: QueueEntry;
  readonly #state: ClaimState;
  /** True if the claim had no node when the last attempt began. */
  #beganWithoutNode = false;

  constructor(
    deployment: Deployment,
    request: ClaimRequest,
    { node, queueEntry, state }: { node: ClaimNode; queueEntry: QueueEntry; state: ClaimState },
  ) {
    this.#deployment = deployment;
    this.#request = request;
    this.#node = node;
    this.#queueEntry = queueEntry;
    this.#state = state;
  }

  /**
   * Resolves with the fencing token, or with `undefined` if the lock is taken. Starts no new try after the deadline.
   */
  async attempt(deadline: number): Promise<FencingToken | undefined> {
    const state = this.#state;
    this.#beganWithoutNode = this.#node.location === undefined;
    state.canChangeSession = this.#beganWithoutNode;
    try {
      const token = await this.#acquireWithRetries(deadline);
      // A claim that does not join the queue has no node now, and core need not release it. Detach it here, or it would
      // stay registered with the session.
      if (token === undefined && !this.#request.join && !state.isReleased) this.#leaveSession();
      return token;
    } catch (error) {
      throw toLockError(error, this.#request.key);
    } finally {
      state.canChangeSession = false;
      if (state.session?.lost.aborted) state.onSessionLost();
    }
  }

  /**
   * Removes the node that the last attempt created, which would otherwise become a hold without an owner. A node from
   * an earlier attempt keeps its position in the queue.
   */
  async withdraw(): Promise<void> {
    const { session, isReleased, isLost } = this.#state;
    if (!this.#beganWithoutNode || isReleased || isLost || session === undefined) return;
    this.#node.stopChecking();
    this.#state.token = undefined;
    await this.#queueEntry.leave(session);
    // Core need not release a claim after a `noEffect` error, so return its bytes to the session's budget now.
    this.#leaveSession();
  }

  /** Creates the error for an attempt that has reached its deadline. */
  timeoutError(problem = "did not answer in time"): LockBackendError {
    const cause = this.#state.session?.lastError ?? this.#deployment.sessions.lastError;
    return claimError(this.#request.key, problem, { noEffect: this.#state.session === undefined, cause });
  }

  /**
   * Retries across reconnects until the outcome is known. If the attempt began without a node, it also retries in a new
   * session when the session is lost.
   */
  async #acquireWithRetries(deadline: number): Promise<FencingToken | undefined> {
    const state = this.#state;
    const { key } = this.#request;
    while (!state.isReleased) {
      if (state.isLost) throw claimError(key, "removed the claim's node", { noEffect: true });
      if (monotonicNow() >= deadline) throw this.timeoutError("answered too late");
      try {
        const session = state.session ?? (await this.#deployment.sessions.ready(deadline, this.#node.maxBytes));
        if (!session.isReady) await session.ready(reportDeadline(deadline));
        if (state.isReleased) break;
        if (state.session === undefined) {
          // Concurrent claims may have filled the session since it was chosen.
          if (!session.budget.fits(this.#node.maxBytes)) continue;
          this.#bindToSession(session);
        }
        const outcome = await this.#tryOnce(session);
        if (outcome !== readAgain) return outcome;
      } catch (error) {
        // A `LockError`, such as a conflict of limits, ends the attempt. Remove the node, so that it blocks no other
        // claim.
        if (error instanceof LockError) await this.#leaveQueue();
        if (failedWith(error, "NO_NODE")) state.lose(error);
        if (state.canChangeSession && state.session?.lost.aborted) {
          this.#leaveSession();
          continue;
        }
        if (!failedWith(error, "CONNECTION_LOSS") || state.session === undefined) throw error;
        // This session has connected before, so treat an error that suggests a wrong configuration as an outage. An
        // earlier request may have arrived, so the outcome is unknown.
        if (isSetupMismatch(error)) throw claimError(key, "cannot be reached", { cause: error });
        if (monotonicNow() >= reportDeadline(deadline)) throw this.timeoutError();
      }
    }
    return undefined;
  }

  async #tryOnce(session: Session): Promise<FencingToken | undefined | typeof readAgain> {
    const state = this.#state;
    if (state.token !== undefined) {
      await this.#node.verify(session);
      return state.token;
    }
    if (this.#node.isUncertain) await this.#node.find(session);
    const snapshot = state.isReleased ? undefined : await this.#queueEntry.poll(session);
    if (snapshot === readAgain) return readAgain;
    const { location } = this.#node;
    if (snapshot === undefined || location === undefined) return undefined;
    const { tokenOffset } = this.#deployment.namespace;
    const node = { czxid: location.czxid, leaderTime: () => this.#node.leaderTime(session) };
    const token = await tokenOffset.tokenFor(session, snapshot.offset, node);
    if (state.isReleased || state.isLost) return undefined;
    this.#node.keepChecking(session);
    state.token = token;
    return token;
  }

  #bindToSession(session: Session): void {
    this.#state.bindToSession(session, this.#node);
    const { key, ttl } = this.#request;
    if (ttl >= session.timeoutMs) return;
    const message = `a crashed holder keeps its locks for the session timeout of ${session.timeoutMs} ms, not for the ttl of ${ttl} ms`;
    this.#deployment.notice("TTL_RAISED", `${message}. Lower sessionTimeout, within the server's limits`, key);
  }

  #leaveSession(): void {
    this.#state.leaveSession();
    this.#node.forget();
  }

  async #leaveQueue(): Promise<void> {
    try {
      if (this.#state.session) await this.#queueEntry.leave(this.#state.session);
    } catch (error) {
      const isForeign = this.#deployment.namespace.aclChecker !== undefined && failedWith(error, "NO_AUTH");
      if (!isForeign) throw toLockError(error, this.#request.key);
      // Another user created the lock node, and its ACL forbids deleting this claim's node. That blocks no other claim,
      // because all of them reject such a lock node until its ACL is fixed.
      if (this.#state.session) this.#node.abandon(this.#state.session);
    }
  }
}
