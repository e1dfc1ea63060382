import { type FencingToken, type Signal } from "@dlock/core";
import {
  checkFloor,
  type ClaimRequest,
  ClaimSteps,
  type MissingHold,
  monotonicNow,
  withDeadline,
  type SessionClaim,
} from "@dlock/core/adapter";
import type { Deployment } from "./namespace/deployment.js";
import type { Namespace } from "./namespace/namespace.js";
import { claimError, toLockError } from "../client/lock-error.js";
import { failedWith } from "../client/protocol/zookeeper-error.js";
import { retryOnConnectionLoss } from "../client/retry-on-connection-loss.js";
import type { Session } from "../client/session.js";
import { Acquisition } from "./acquisition.js";
import { ClaimState } from "./claim-state.js";
import { ClaimNode } from "./claim-node.js";
import { markersOf } from "./queue/markers.js";
import { QueueEntry } from "./queue-entry.js";

/**
 * A claim on a lock, represented by an ephemeral node in the lock's queue. `SessionClaim` documents its members. It
 * consists of four parts, each of which depends only on the earlier ones: `ClaimState`, `ClaimNode`, `QueueEntry` and
 * `Acquisition`.
 */
export class ZooKeeperClaim implements SessionClaim {
  /** Defined only if the provider supports shared holds and the claim is not for a semaphore. */
  readonly downgrade?: () => Promise<boolean>;
  missingAtRelease: MissingHold | undefined;
  readonly #namespace: Namespace;
  readonly #request: ClaimRequest;
  readonly #steps: ClaimSteps = new ClaimSteps(() => this.#acquisition.timeoutError(), {
    withdraw: () => this.#acquisition.withdraw(),
  });
  readonly #state = new ClaimState(this.#steps.released);
  readonly #node: ClaimNode;
  readonly #queueEntry: QueueEntry;
  readonly #acquisition: Acquisition;

  constructor(deployment: Deployment, request: ClaimRequest) {
    const { namespace, settings } = deployment;
    this.#namespace = namespace;
    this.#request = request;
    const spec = {
      ...request,
      acl: namespace.acl,
      isSole: settings.order === "none",
      markers: markersOf[settings.curator],
    };
    const lockPath = namespace.lockPath(request.key);
    this.#node = new ClaimNode(lockPath, spec, this.#state);
    this.#queueEntry = new QueueEntry(deployment, lockPath, request, this.#node, this.#state.wakeUp);
    this.#acquisition = new Acquisition(deployment, request, {
      node: this.#node,
      queueEntry: this.#queueEntry,
      state: this.#state,
    });
    if (settings.order === "fifo" && request.limit === 1) this.downgrade = this.#downgrade.bind(this);
  }

  get lost(): Signal {
    return this.#state.lost;
  }

  get revoked(): boolean {
    return this.#node.isRevoked;
  }

  get ttl(): number | undefined {
    return this.#state.session?.timeoutMs;
  }

  certainUntil(): number {
    const { session, isHolding } = this.#state;
    return session !== undefined && isHolding ? session.certainUntil() : Number.NEGATIVE_INFINITY;
  }

  tryAcquire(deadline: number): Promise<FencingToken | undefined> {
    return this.#steps.tryAcquire(deadline, () => this.#acquisition.attempt(deadline));
  }

  waitTurn(signal: Signal): Promise<void> {
    return this.#state.wakeUp.wait(signal);
  }

  async renew(ttl: number): Promise<boolean> {
    return (await this.#verified(ttl, (session) => this.#node.verify(session))) && !this.revoked;
  }

  async raise(floor: FencingToken): Promise<boolean> {
    checkFloor(floor, this.#request.key);
    return this.#verified(this.#request.ttl, async (session) => {
      await this.#node.verify(session);
      // Every later node has a larger czxid, and so a larger token.
      await this.#namespace.tokenOffset.raise(session, floor - (await this.#queueEntry.oldestCzxid(session)));
    });
  }

  release(): Promise<void> {
    // Only the first release can prove a loss by finding the node gone. For a repeated one, `wasHolding` is false.
    const wasHolding = this.#state.isHolding;
    const released = this.#steps.release(() => this.#leave(wasHolding));
    this.#node.stopChecking();
    this.#state.wakeUp.now();
    // A claim without a session has sent nothing and now never will, so do not wait for an attempt that is still
    // connecting.
    return this.#state.session === undefined ? Promise.resolve() : released;
  }

  /**
   * Runs `work` while the lock is held, retrying across reconnects until `callDeadline`. `work` must start with
   * `ClaimNode.verify`.
   */
  #verified(ttl: number, work: (session: Session) => Promise<void>): Promise<boolean> {
    return this.#whileHeld((session) => retryOnConnectionLoss(session, () => work(session), callDeadline(ttl)));
  }

  /** If the call times out, the downgrade continues in the background until its outcome is known. */
  #downgrade(): Promise<boolean> {
    const { key, ttl } = this.#request;
    const timeoutError = () => claimError(key, "did not answer in time");
    return this.#whileHeld((session) =>
      withDeadline(() => this.#node.downgrade(session), callDeadline(ttl), timeoutError, { background: false }),
    );
  }

  /** Runs `work` if the claim holds the lock. Resolves with true if it still holds the lock afterwards. */
  async #whileHeld(work: (session: Session) => Promise<void>): Promise<boolean> {
    const state = this.#state;
    const { session } = state;
    if (session === undefined || !state.isHolding) return false;
    try {
      await work(session);
    } catch (error) {
      if (failedWith(error, "NO_NODE", "SESSION_LOST")) state.lose(error);
      else if (state.isHolding) throw toLockError(error, this.#request.key);
    }
    return state.isHolding;
  }

  /** Handles a node that the server does not allow this session to delete. */
  async #handleUndeletableNode(session: Session): Promise<void> {
    if (this.#namespace.aclChecker === undefined && !this.#node.isSole) {
      // Another user created the lock node. Retry in the background, because closing the session would end its other
      // holds too. That is not safe for a sole node, whose name another claim may reuse.
      this.#node.abandon(session);
    } else {
      // After a password rotation, the server sees this session as a different user. Only closing it removes the node.
      await session.close();
    }
  }

  async #removeNode(session: Session, wasHolding: boolean): Promise<void> {
    const wasMissing = await this.#queueEntry.leave(session);
    if (!wasMissing || !wasHolding) return;
    // ZooKeeper keeps no history, so only a claim that is there now shows that the lock was taken.
    this.missingAtRelease = (await this.#queueEntry.hasClaims(session)) ? "lost" : "erased";
  }

  async #leave(wasHolding: boolean): Promise<void> {
    const state = this.#state;
    await this.#node.settled();
    const { session } = state;
    try {
      // If the session or the claim is lost, the servers have deleted the node or soon will.
      if (session?.lost.aborted === false && !state.isLost) await this.#removeNode(session, wasHolding);
      else this.#queueEntry.vacate();
    } catch (error) {
      if (session === undefined || session.lost.aborted) return;
      if (failedWith(error, "NO_AUTH")) await this.#handleUndeletableNode(session);
      throw toLockError(error, this.#request.key);
    } finally {
      state.end(this.#node);
    }
  }
}

/** Returns the deadline for an operation on a hold. A third of the ttl leaves time for a retry. */
function callDeadline(ttl: number): number {
  return monotonicNow() + Math.max(ttl / 3, 5);
}
