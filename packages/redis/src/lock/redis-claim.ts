import type { FencingToken, Signal } from "@dlock/core";
import {
  checkFloor,
  type Claim,
  type ClaimRequest,
  ClaimSteps,
  delay,
  type LeaseClaim,
  monotonicNow,
  withDeadline,
} from "@dlock/core/adapter";
import type { Script } from "../client/driver/script.js";
import { Acquisition } from "./acquisition.js";
import type { Deployment } from "./deployment.js";
import { Lease } from "./lease.js";
import type { Standing } from "./names/claim-name.js";
import { claimError, isOtherType, scriptError } from "./script-error.js";
import { downgradeScript } from "./scripts/downgrade.js";

/** How long a call without its own deadline waits for a connection. */
const connectTimeout = 4_000;

/**
 * A release need not wait for an attempt in flight, because the scripts reject a request that arrives after its
 * deadline. This keeps a quorum's release from waiting for its slowest server.
 */
const pipelined = { pipelined: true };

/**
 * One claim on one Redis lock. `ClaimSteps` enforces each attempt's deadline, and makes sure that a release also undoes
 * an attempt that is still in flight.
 */
export class RedisClaim implements LeaseClaim {
  readonly waitTurn?: (signal: Signal) => Promise<void>;
  readonly handOver?: (next: Claim, deadline: number) => Promise<FencingToken | undefined>;
  revoked = false;
  readonly acquisition: Acquisition;
  readonly #deployment: Deployment;
  readonly #request: ClaimRequest;
  readonly #late = (): Error => claimError(this.#request.key, "did not answer in time");
  readonly #steps = new ClaimSteps(this.#late, pipelined);
  /** Created on the first renewal, because most locks are released before then. */
  #lease: Lease | undefined;
  /**
   * True if no other claim can hold the lock at the same time. It becomes false as soon as `downgrade` is called,
   * because that request may take effect even without a reply.
   */
  #alone: boolean;
  /** True once the server has no trace of this claim and no request of it is in flight. */
  #gone = false;

  constructor(deployment: Deployment, request: ClaimRequest) {
    this.#deployment = deployment;
    this.#request = request;
    this.acquisition = new Acquisition(deployment, request, this.#steps.released);
    this.#alone = request.mode === "exclusive" && request.limit === 1;
    const { order, replicas } = deployment.settings;
    // Without a queue there is no direct hand-over either, because other processes would never find the lock free.
    if (order !== "fifo") return;
    this.waitTurn = this.#waitTurn.bind(this);
    // With replicas, a new hold must wait for their acknowledgement, and a release must not be delayed by that.
    if (this.#alone && replicas === 0) this.handOver = this.#handOver.bind(this);
  }

  get tokenClock(): number | undefined {
    return this.#deployment.connections.clockOf(this.acquisition.standing.keys.slot).reached;
  }

  tryAcquire(deadline: number, proposed?: FencingToken): Promise<FencingToken | undefined> {
    return this.#steps.tryAcquire(deadline, () => this.acquisition.ask(deadline, 0, proposed).catch(this.#fail));
  }

  async renew(ttl: number): Promise<boolean> {
    this.#lease ??= new Lease(this.#deployment, this.#request);
    const lease = this.#lease;
    const doubt = lease.doubtAbout(ttl);
    if (doubt > 0) await delay(doubt, { background: true });
    return this.#whileHeld(async () => {
      const { outcome, left } = await lease.renew(this.acquisition.standing, ttl, this.#alone);
      this.revoked ||= outcome === "revoked";
      // If the server's clock was set back, renew again to shorten the lease. Otherwise a crash of this holder would
      // block others for too long.
      return lease.outlasts(left) ? this.renew(ttl) : outcome === "held";
    });
  }

  downgrade(): Promise<boolean> {
    this.#alone = false;
    return this.#whileHeld(() => this.#run(downgradeScript, {}));
  }

  raise(floor: FencingToken): Promise<boolean> {
    return this.#whileHeld(() => {
      checkFloor(floor, this.#request.key);
      return this.#run(this.#deployment.scripts.raise, { floor });
    });
  }

  release(): Promise<void> {
    this.acquisition.leave();
    return this.#steps.release(() => this.#free());
  }

  /** Releases the hold or the queue entry in every layout that the claim has used. */
  async #free(): Promise<void> {
    const { acquisition } = this;
    const { standings } = acquisition;
    // If no request was ever sent, there is nothing to release, and an unreachable server must not delay the caller.
    if (this.#gone || acquisition.requests === 0) return;
    const release = (standing?: Standing) => this.#run(this.#deployment.scripts.release, {}, standing);
    try {
      const ended = await (standings.length === 1 ? release() : Promise.all(standings.map(release)));
      // The claim's only request created the hold that we just released, so nothing else is in flight, even if its
      // reply is still unread.
      this.#gone ||= ended === true && acquisition.requests === 1;
    } catch (error) {
      this.#fail(error);
    }
  }

  #waitTurn(signal: Signal): Promise<void> {
    return this.acquisition.place.wakeUp.wait(signal);
  }

  #handOver(next: Claim, deadline: number): Promise<FencingToken | undefined> {
    const canTake = #alone in next && next.#alone && !next.#steps.released.aborted;
    // An attempt in flight needs a second release after it, which a hand-over cannot provide.
    if (!canTake || this.#steps.isBusy || !next.acquisition.joins(this.acquisition.standing.layout)) {
      return withDeadline(() => this.release().then(() => undefined), deadline, this.#late, { background: false });
    }
    this.acquisition.leave();
    // One request serves as both this claim's release and the next claim's attempt.
    const take = () => this.#releaseTo(next, deadline).catch(next.#fail);
    return this.#steps.release(() => next.#steps.tryAcquire(deadline, take));
  }

  /** Releases the lock, and acquires it for `next` in the same request unless another waiter is ahead in the queue. */
  async #releaseTo(next: RedisClaim, deadline: number): Promise<FencingToken | undefined> {
    const { connections, scripts } = this.#deployment;
    const { keys, claimName } = next.acquisition.standing;
    await connections.ready(deadline);
    next.acquisition.requests += 1;
    const successor = { claimName, ttl: next.#request.ttl, deadline: connections.serverTime(keys.slot, deadline) };
    const fence = await this.#run(scripts.release, { successor });
    return typeof fence === "string" ? next.acquisition.tokenOf(fence) : undefined;
  }

  /**
   * Runs `call`, but resolves with false if the hold is gone because the claim was released or the key now has another
   * type.
   */
  async #whileHeld(call: () => Promise<boolean>): Promise<boolean> {
    try {
      return !this.#steps.released.aborted && (await call());
    } catch (error) {
      return isOtherType(error) ? false : this.#fail(error);
    }
  }

  /** Runs a script with this claim's name and keys. Rejects with the driver's error. */
  #run<Args, Reply>(
    script: Script<NoInfer<Args> & { readonly claimName: string }, Reply>,
    args: Args,
    { keys, claimName }: Standing = this.acquisition.standing,
  ): Promise<Reply> {
    return this.#deployment.connections.run(script, keys, { claimName, ...args }, monotonicNow() + connectTimeout);
  }

  readonly #fail = (error: unknown): never => {
    throw scriptError(error, this.acquisition.standing.keys, this.#request);
  };
}
