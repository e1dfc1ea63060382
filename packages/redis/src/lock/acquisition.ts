import { type FencingToken, LockBackendError, type Signal } from "@dlock/core";
import { type ClaimRequest, monotonicNow, onAbort } from "@dlock/core/adapter";
import { toLockError } from "../client/errors/lock-error.js";
import type { Layout } from "../client/keys/layout.js";
import { lockKeysOf } from "../client/keys/lock-keys.js";
import type { Deployment, Unacknowledged } from "./deployment.js";
import { newClaimName, type Standing } from "./names/claim-name.js";
import { QueuePlace } from "./queue-place.js";
import { claimError } from "./script-error.js";
import type { TryReply } from "./scripts/try-reply.js";
import type { TryArgs } from "./scripts/try.js";

/** Tokens that resources can keep and compare. */
const validToken = /^[1-9]\d{0,18}$/;

/**
 * Requests that one attempt may repeat at once: because they arrived after their deadline, where each answer corrects what is known of the server's
 * clock, or because the claim had to ask in another layout.
 */
const mostRepeats = 3;
/** ms before its deadline at which an attempt says what it knows: at the deadline itself, nobody would hear it. */
const reportMargin = 20;
/** ms that the withdrawal of a hold may wait for a connection. */
const withdrawTimeout = 4_000;

/** One request for the lock. */
interface Request {
  readonly mode: TryArgs["mode"];
  /** Monotonic ms. */
  readonly deadline: number;
  /** Number of requests of the same attempt that it repeats. */
  readonly repeats: number;
  /** True if the claim waits and was not told to ask. */
  readonly wasUncalled: boolean;
  /** Monotonic ms. */
  readonly askedAt: number;
}

/** The requests of one claim for its lock: runs the script `try` until there is a token or a refusal. */
export class Acquisition {
  /** The claim in the layout in which it asks. */
  standing: Standing;
  /** Every standing that the claim has had. */
  readonly standings: Standing[] = [];
  /** The number of requests that may have taken the lock for this claim. After the first one, the server may know of it. */
  requests = 0;
  readonly #deployment: Deployment;
  readonly #request: ClaimRequest;
  readonly #released: Signal;
  /** Without the mark of a layout. */
  readonly #name: string;
  #place: QueuePlace | undefined;
  /** Fence of a hold that was taken back, perhaps without an answer: it does not count any more. */
  #withdrawn: string | undefined;
  /** Fence of the hold that the claim was told to have. */
  #won: string | undefined;
  /** Reason why Redis could not be reached at the last attempt. */
  #unreachable: string | undefined;

  /** No request is sent after `released` has aborted. */
  constructor(deployment: Deployment, request: ClaimRequest, released: Signal) {
    this.#deployment = deployment;
    this.#request = request;
    this.#released = released;
    this.#name = newClaimName(deployment.process, request);
    this.standing = this.#standingIn(deployment.layout);
  }

  /** Made when it is needed: a claim for a free lock has none. */
  get place(): QueuePlace {
    return (this.#place ??= new QueuePlace(this.#deployment, this.#request.key));
  }

  /**
   * Resolves with the token if the claim holds the lock, with `undefined` if it has to wait. `deadline`: monotonic ms.
   * `proposed` is left out after a wait for a connection: it was not made from the clock of the server that answers then.
   */
  ask(deadline: number, repeats = 0, proposed?: FencingToken): Promise<FencingToken | undefined> {
    if (!this.#deployment.connections.isReady(this.standing.keys.slot)) {
      return this.#connected(deadline).then(() => this.#send(deadline, repeats));
    }
    this.#unreachable = undefined;
    return this.#send(deadline, repeats, proposed);
  }

  /** Returns true if the claim asks in this layout. A claim that never asked may begin anywhere. */
  joins(layout: Layout): boolean {
    if (this.requests === 0) this.standing = this.#standingIn(layout);
    return this.standing.layout === layout;
  }

  /** The claim gives up. The script `release` removes its place at the server. */
  leave(): void {
    this.#place?.leave(this.standings);
  }

  /** Returns the fence of a hold as a token. Throws when it is none. */
  tokenOf(fence: string): FencingToken {
    if (validToken.test(fence)) return BigInt(fence);
    throw claimError(this.#request.key, "gave what is no fencing token", { retryable: false });
  }

  #standingIn(layout: Layout): Standing {
    const known = this.standings.find((one) => one.layout === layout);
    if (known !== undefined) return known;
    // The user has no right to the keys of any other.
    if (layout.neighbour === undefined) this.standings.length = 0;
    const keys = lockKeysOf(this.#deployment.settings.namespace + this.#request.key, layout);
    const standing = { layout, keys, claimName: layout.mark + this.#name };
    this.standings.push(standing);
    return standing;
  }

  /** A claim joins the queue only when the channel was opened: before, nobody could notify it. */
  get #mode(): TryArgs["mode"] {
    if (!this.#request.join) return "once";
    if (this.#deployment.settings.order === "none") return "barge";
    return this.#deployment.hasOpenedChannel(this.standing.layout) ? "join" : "once";
  }

  #send(deadline: number, repeats: number, proposed?: FencingToken): Promise<FencingToken | undefined> {
    if (this.#released.aborted) return Promise.resolve(undefined);
    const deployment = this.#deployment;
    const { standing } = this;
    const { keys, layout, claimName } = standing;
    const mode = this.#mode;
    const place = mode === "join" ? this.place : this.#place;
    const wasUncalled = repeats === 0 && place?.waitsUncalled === true;
    place?.asking(standing, mode);
    this.requests++;
    const request = { mode, deadline, repeats, wasUncalled, askedAt: monotonicNow() };
    const [ticket, polls] = [place?.ticket, place?.polls ?? mode === "barge"];
    const serverDeadline = deployment.connections.serverTime(keys.slot, deadline);
    const args = { claimName, ttl: this.#request.ttl, deadline: serverDeadline, mode, ticket, polls, proposed };
    return deployment.tryAcquire(keys, args, deadline).then(
      (reply) => {
        if (reply.outcome !== "held" || reply.fence === this.#withdrawn) return this.#notHeld(reply, request);
        if (this.requests === 1) place?.notNeeded(standing);
        if (reply.serverMicros !== undefined) {
          deployment.connections.clockOf(keys.slot).learn(reply.serverMicros, request.askedAt);
        }
        this.#won = reply.fence;
        return this.tokenOf(reply.fence);
      },
      async (error: unknown) => {
        // It was not sent, as to a node of a cluster that is away: there is nothing to release.
        if (error instanceof LockBackendError && error.noEffect) this.requests--;
        if (!(await deployment.lacksNewRights(error, layout, keys.lock))) throw error;
        this.standing = this.#standingIn(deployment.layout);
        return this.ask(deadline, repeats);
      },
    );
  }

  async #notHeld(
    reply: TryReply | Unacknowledged,
    { mode, deadline, repeats, wasUncalled, askedAt }: Request,
  ): Promise<FencingToken | undefined> {
    const { keys, layout } = this.standing;
    if ("fence" in reply) {
      const token = this.tokenOf(reply.fence);
      // Enough replicas have this hold since an earlier request. Only its new end may be unknown to them, as after a renewal.
      if (reply.fence === this.#won) return token;
      return this.#withdraw(reply.fence, "refusal" in reply ? reply.refusal : undefined);
    }
    this.#deployment.connections.clockOf(keys.slot).learn(reply.serverMicros, askedAt);
    if (this.#released.aborted) return undefined;
    if (reply.outcome === "late") {
      if (monotonicNow() < deadline && repeats < mostRepeats) return this.ask(deadline, repeats + 1);
      throw claimError(this.#request.key, "got the request after its deadline", { noEffect: true });
    }
    if (reply.elsewhere) {
      if (layout.neighbour !== undefined) {
        this.standing = this.#standingIn(layout.neighbour);
        this.#deployment.wentTo(layout.neighbour);
      }
      if (repeats < mostRepeats) return this.ask(deadline, repeats + 1);
    } else if (this.#request.join && mode === "once") {
      // Whoever waits no longer than it takes to subscribe learns in time that the lock is held.
      const reportAt = deadline - reportMargin;
      await this.#unlessReleased(this.#deployment.channelIn(layout).open(reportAt));
      if (monotonicNow() < reportAt) return this.ask(deadline, repeats);
    }
    if (this.#place === undefined) this.place.asking(this.standing, mode);
    this.place.refused(this.standing, reply, askedAt, wasUncalled);
    return undefined;
  }

  /**
   * Resolves when Redis can be reached, or the claim has given up. A claim that waits hears once why it cannot be reached. From then on it waits until Redis can be
   * reached, or until there is another reason.
   */
  async #connected(deadline: number): Promise<void> {
    const known = this.#unreachable;
    const toleratesFailure = (error: unknown) => this.#request.join && String(error) === known;
    try {
      await this.#unlessReleased(this.#deployment.connections.ready(deadline, { toleratesFailure }));
      this.#unreachable = undefined;
    } catch (error) {
      this.#unreachable = String(error);
      throw error;
    }
  }

  /** A release waits for the attempt, so the attempt stops waiting then. */
  #unlessReleased(wait: Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      const stopListening = onAbort(this.#released, resolve);
      void wait.then(resolve, reject).then(stopListening);
    });
  }

  /** Takes back a hold that too few replicas have: it does not count. `refusal`: what the server said, if it does not let us ask them. */
  async #withdraw(fence: string, refusal: unknown): Promise<never> {
    const { connections, scripts, settings } = this.#deployment;
    const { keys, claimName } = this.standing;
    this.#withdrawn = fence;
    const args = { claimName, ticket: this.#place?.ticket, polls: this.#place?.polls === true, fence };
    await connections.run(scripts.undo, keys, args, monotonicNow() + withdrawTimeout);
    const tooFew = `has fewer than ${settings.replicas} replicas that acknowledged the hold in time`;
    throw refusal === undefined ? claimError(this.#request.key, tooFew) : toLockError(refusal, this.#request.key);
  }
}
