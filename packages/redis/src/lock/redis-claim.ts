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
import { transferHold } from "./transfer.js";

/** ms that calls without a deadline may wait for a connection. */
const connectTimeout = 4_000;

/** The scripts refuse a request that arrives after its deadline. And a quorum must not wait for its slowest server to release. */
const pipelined = { pipelined: true };

/** One claim for one lock: waiting, holding, or gone. `ClaimSteps` keeps the deadline of an attempt, and lets no release miss it. */
export class RedisClaim implements LeaseClaim {
  readonly waitTurn?: (signal: Signal) => Promise<void>;
  readonly handOver?: (next: Claim, deadline: number) => Promise<FencingToken | undefined>;
  revoked = false;
  /** Runs the script `try`. */
  readonly acquisition: Acquisition;
  readonly #deployment: Deployment;
  readonly #request: ClaimRequest;
  readonly #late = (): Error => claimError(this.#request.key, "did not answer in time");
  readonly #steps = new ClaimSteps(this.#late, pipelined);
  /** Made by the first renewal: most holds are over before it. */
  #lease: Lease | undefined;
  /** True if no other claim can hold beside this one. False from the first call of `downgrade` on, for that may take effect without an answer. */
  #alone: boolean;
  /** True if nothing of this claim is left at the server, nor on its way there. */
  #gone = false;

  constructor(deployment: Deployment, request: ClaimRequest) {
    this.#deployment = deployment;
    this.#request = request;
    this.acquisition = new Acquisition(deployment, request, this.#steps.released);
    this.#alone = request.mode === "exclusive" && request.limit === 1;
    const { order, replicas } = deployment.settings;
    if (order !== "fifo") return;
    this.waitTurn = this.#waitTurn.bind(this);
    // Without a queue, other processes would never find the lock free. And replicas have to acknowledge a new hold, behind which no release may wait.
    if (this.#alone && replicas === 0) this.handOver = this.#handOver.bind(this);
  }

  get tokenClock(): number | undefined {
    return this.#deployment.connections.clockOf(this.acquisition.standing.keys.slot).reached;
  }

  tryAcquire(deadline: number, proposed?: FencingToken): Promise<FencingToken | undefined> {
    return this.#steps.tryAcquire(deadline, () => this.acquisition.ask(deadline, 0, proposed).catch(this.#fail));
  }

  async renew(ttl: number): Promise<boolean> {
    const lease = (this.#lease ??= new Lease(this.#deployment, this.#request));
    const doubt = lease.doubtAbout(ttl);
    if (doubt > 0) await delay(doubt, { background: true });
    return this.#whileHeld(async () => {
      const { outcome, left } = await lease.renew(this.acquisition.standing, ttl, this.#alone);
      this.revoked ||= outcome === "revoked";
      // Otherwise others would wait so long for a holder that died.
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

  get transfer(): LeaseClaim["transfer"] {
    // Redisson's layouts store a hash, which the script does not read.
    if (this.#deployment.settings.layout !== "dlock") return undefined;
    return (transfer, deadline) =>
      this.#steps.tryAcquire(deadline, () =>
        transferHold(this.#deployment, this.acquisition, this.#request.key, transfer, deadline).catch(this.#fail),
      );
  }

  release(): Promise<void> {
    this.acquisition.leave();
    return this.#steps.release(() => this.#free());
  }

  /** Gives up the hold or the place in the queue, in every layout in which the claim has asked. */
  async #free(): Promise<void> {
    const { acquisition } = this;
    const { standings } = acquisition;
    // A server that is out of reach holds nobody up who never got through to it.
    if (this.#gone || acquisition.requests === 0) return;
    const release = (standing?: Standing) => this.#run(this.#deployment.scripts.release, {}, standing);
    try {
      const ended = await (standings.length === 1 ? release() : Promise.all(standings.map(release)));
      // The only request has made the hold that has ended here, even if its answer has not been read yet.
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
    // An attempt that is under way needs another release after it.
    if (!canTake || this.#steps.isBusy || !next.acquisition.joins(this.acquisition.standing.layout)) {
      return withDeadline(() => this.release().then(() => undefined), deadline, this.#late, { background: false });
    }
    this.acquisition.leave();
    // One request is the release of this claim, and an attempt of the next one.
    const take = () => this.#releaseTo(next, deadline).catch(next.#fail);
    return this.#steps.release(() => next.#steps.tryAcquire(deadline, take));
  }

  /** Releases the lock, and takes it for the other claim if nobody is before that one. */
  async #releaseTo(next: RedisClaim, deadline: number): Promise<FencingToken | undefined> {
    const { connections, scripts } = this.#deployment;
    const { keys, claimName } = next.acquisition.standing;
    await connections.ready(deadline);
    next.acquisition.requests++;
    const successor = { claimName, ttl: next.#request.ttl, deadline: connections.serverTime(keys.slot, deadline) };
    const fence = await this.#run(scripts.release, { successor });
    return typeof fence === "string" ? next.acquisition.tokenOf(fence) : undefined;
  }

  /** Resolves as `call` does, or with false if the claim was released or something else has the lock's name: then the hold is gone. */
  async #whileHeld(call: () => Promise<boolean>): Promise<boolean> {
    try {
      return !this.#steps.released.aborted && (await call());
    } catch (error) {
      return isOtherType(error) ? false : this.#fail(error);
    }
  }

  /** Runs a script about this claim. Rejects with the driver's error. */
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
