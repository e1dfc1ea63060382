import { type FencingToken, type Signal } from "@dlock/core";
import {
  checkFloor,
  type ClaimRequest,
  ClaimSteps,
  monotonicNow,
  withDeadline,
  type SessionClaim,
} from "@dlock/core/adapter";
import type { Deployment } from "./namespace/deployment.js";
import type { Namespace } from "./namespace/namespace.js";
import { toLockError } from "../client/lock-error.js";
import { failedWith } from "../client/protocol/zookeeper-error.js";
import { retryOnConnectionLoss } from "../client/retry-on-connection-loss.js";
import type { Session } from "../client/session.js";
import { Acquisition } from "./acquisition.js";
import { claimError } from "./claim-error.js";
import { ClaimLife } from "./claim-life.js";
import { ClaimNode } from "./claim-node.js";
import { markersOf } from "./queue/markers.js";
import { QueuePosition } from "./queue-position.js";

/**
 * One claim on one lock: an ephemeral node in the queue of the lock. Its members do what `SessionClaim` says. It makes its four parts, each of
 * which calls only those before it: life, node, position, acquisition.
 */
export class ZooKeeperClaim implements SessionClaim {
  /** Only where shared holds are possible, and not for a semaphore. */
  readonly downgrade?: () => Promise<boolean>;
  readonly #namespace: Namespace;
  readonly #request: ClaimRequest;
  readonly #steps: ClaimSteps = new ClaimSteps(() => this.#acquisition.lateError(), {
    withdraw: () => this.#acquisition.withdraw(),
  });
  readonly #life = new ClaimLife(this.#steps.released);
  readonly #node: ClaimNode;
  readonly #position: QueuePosition;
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
    this.#node = new ClaimNode(lockPath, spec, this.#life);
    this.#position = new QueuePosition(deployment, lockPath, request, this.#node, this.#life.wakeUp);
    this.#acquisition = new Acquisition(deployment, request, {
      node: this.#node,
      position: this.#position,
      life: this.#life,
    });
    if (settings.order === "fifo" && request.limit === 1) this.downgrade = this.#downgrade.bind(this);
  }

  get lost(): Signal {
    return this.#life.lost;
  }

  get revoked(): boolean {
    return this.#node.isRevoked;
  }

  get ttl(): number | undefined {
    return this.#life.session?.timeout;
  }

  certainUntil(): number {
    const { session, holds } = this.#life;
    return session !== undefined && holds ? session.certainUntil() : Number.NEGATIVE_INFINITY;
  }

  tryAcquire(deadline: number): Promise<FencingToken | undefined> {
    return this.#steps.tryAcquire(deadline, () => this.#acquisition.attempt(deadline));
  }

  waitTurn(signal: Signal): Promise<void> {
    return this.#life.wakeUp.wait(signal);
  }

  async renew(ttl: number): Promise<boolean> {
    return (await this.#verified(ttl, (session) => this.#node.verify(session))) && !this.revoked;
  }

  async raise(floor: FencingToken): Promise<boolean> {
    checkFloor(floor, this.#request.key);
    return this.#verified(this.#request.ttl, async (session) => {
      await this.#node.verify(session);
      // Every later node has a larger czxid, and so a larger token.
      await this.#namespace.tokenOffset.raise(session, floor - (await this.#position.oldestCzxid(session)));
    });
  }

  release(): Promise<void> {
    const left = this.#steps.release(() => this.#leave());
    this.#node.stopChecking();
    this.#life.wakeUp.now();
    // Without a session nothing was sent, and nothing will be: an attempt that waits for one holds nobody up.
    return this.#life.session === undefined ? Promise.resolve() : left;
  }

  /** Does the work over as many connections as its time allows. The work has to begin with `ClaimNode.verify`. */
  #verified(ttl: number, work: (session: Session) => Promise<void>): Promise<boolean> {
    return this.#whileHeld((session) => retryOnConnectionLoss(session, () => work(session), callDeadline(ttl)));
  }

  /** The downgrade itself goes on until its outcome is certain, also after the caller has given up. */
  #downgrade(): Promise<boolean> {
    const { key, ttl } = this.#request;
    const late = () => claimError(key, "did not answer in time");
    return this.#whileHeld((session) =>
      withDeadline(() => this.#node.downgrade(session), callDeadline(ttl), late, { background: false }),
    );
  }

  /** Resolves with true if the claim still holds after the work. */
  async #whileHeld(work: (session: Session) => Promise<void>): Promise<boolean> {
    const life = this.#life;
    const { session } = life;
    if (session === undefined || !life.holds) return false;
    try {
      await work(session);
    } catch (error) {
      if (failedWith(error, "NO_NODE", "SESSION_LOST")) life.lose(error);
      else if (life.holds) throw toLockError(error, this.#request.key);
    }
    return life.holds;
  }

  /** Leaves a node that the server does not let us remove. */
  async #leaveBehind(session: Session): Promise<void> {
    // Others have made the lock node. Our other holds must not end because of it. A name that others may use next cannot be removed later.
    if (this.#namespace.ownership === undefined && !this.#node.isSole) this.#node.abandon(session);
    // Since its password changed, this session is somebody else at the server. Only its end removes the node.
    else await session.close();
  }

  async #leave(): Promise<void> {
    const life = this.#life;
    await this.#node.settled();
    const { session } = life;
    try {
      // Otherwise the servers have removed the node, or will.
      if (session?.lost.aborted === false && !life.isLost) await this.#position.leave(session);
      else this.#position.vacate();
    } catch (error) {
      if (session === undefined || session.lost.aborted) return;
      if (failedWith(error, "NO_AUTH")) await this.#leaveBehind(session);
      throw toLockError(error, this.#request.key);
    } finally {
      life.end(this.#node);
    }
  }
}

/** Returns the monotonic ms at which a call about a hold gives up: a third of its ttl leaves time for another one. */
function callDeadline(ttl: number): number {
  return monotonicNow() + Math.max(ttl / 3, 5);
}
