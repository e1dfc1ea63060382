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

/** A positive integer of at most 19 digits, which protected resources can store and compare. */
const validToken = /^[1-9]\d{0,18}$/;

/**
 * How often one attempt may resend its request immediately. It does so when the request must go to another layout, or
 * when the server saw it as late, in which case the reply has corrected our estimate of the server's clock.
 */
const mostRepeats = 3;
/**
 * An attempt reports its result this long before its deadline, because at the deadline the caller has stopped waiting.
 */
const reportMargin = 20;
/** How long the rollback of a hold may wait for a connection. */
const withdrawTimeout = 4_000;

/** One run of the `try` script. */
interface Request {
  readonly mode: TryArgs["mode"];
  readonly deadline: number;
  /** How many requests of the same attempt preceded this one. */
  readonly repeats: number;
  /** True if the claim was queued and sent this request without having been notified. */
  readonly wasUncalled: boolean;
  readonly askedAt: number;
}

/** The acquire side of one claim. It runs the `try` script until the server grants the lock or refuses it. */
export class Acquisition {
  /** The claim's name and keys in the layout that it currently uses. */
  standing: Standing;
  /** The claim's identity in every layout that it has used. A release must clean up all of them. */
  readonly standings: Standing[] = [];
  /** How many requests may have acquired the lock for this claim. While it is 0, the server does not know the claim. */
  requests = 0;
  readonly #deployment: Deployment;
  readonly #request: ClaimRequest;
  readonly #released: Signal;
  /** The claim's name without the layout mark. */
  readonly #name: string;
  #place: QueuePlace | undefined;
  /** The token of a hold that we rolled back. It must not count as a grant, even if the rollback never arrived. */
  #withdrawn: string | undefined;
  /** The token that we last returned to the caller. */
  #won: string | undefined;
  /** The connection error of the previous attempt. */
  #unreachable: string | undefined;

  /** No request is sent after `released` has aborted. */
  constructor(deployment: Deployment, request: ClaimRequest, released: Signal) {
    this.#deployment = deployment;
    this.#request = request;
    this.#released = released;
    this.#name = newClaimName(deployment.process, request);
    this.standing = this.#standingIn(deployment.layout);
  }

  /** Created lazily, because an uncontended claim never needs it. */
  get place(): QueuePlace {
    this.#place ??= new QueuePlace(this.#deployment, this.#request.key);
    return this.#place;
  }

  /**
   * Resolves with the fencing token if the claim holds the lock, or with `undefined` if it must wait.
   *
   * If we have to connect first, `proposed` is dropped, because it was not derived from the clock of the server that we
   * then reach.
   */
  ask(deadline: number, repeats = 0, proposed?: FencingToken): Promise<FencingToken | undefined> {
    if (!this.#deployment.connections.isReady(this.standing.keys.slot)) {
      return this.#connected(deadline).then(() => this.#send(deadline, repeats));
    }
    this.#unreachable = undefined;
    return this.#send(deadline, repeats, proposed);
  }

  /** Returns true if the claim uses this layout. A claim that has sent no request yet is switched to it. */
  joins(layout: Layout): boolean {
    if (this.requests === 0) this.standing = this.#standingIn(layout);
    return this.standing.layout === layout;
  }

  /** Stops waiting locally. The `release` script removes the queue entry on the server. */
  leave(): void {
    this.#place?.leave(this.standings);
  }

  /** Parses the token in a reply. Throws if it is not a valid fencing token. */
  tokenOf(fence: string): FencingToken {
    if (validToken.test(fence)) return BigInt(fence);
    throw claimError(this.#request.key, "gave what is no fencing token", { retryable: false });
  }

  #standingIn(layout: Layout): Standing {
    const known = this.standings.find((one) => one.layout === layout);
    if (known !== undefined) return known;
    // The user may only access this layout, so a release must not touch the others.
    if (layout.neighbour === undefined) this.standings.length = 0;
    const keys = lockKeysOf(this.#deployment.settings.namespace + this.#request.key, layout);
    const standing = { layout, keys, claimName: layout.mark + this.#name };
    this.standings.push(standing);
    return standing;
  }

  /**
   * A claim only joins the queue after we have tried to subscribe to the channel. Before that, a release could not
   * notify it.
   */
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
    this.requests += 1;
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
        // The request was never sent, for example because its cluster node is down, so there is nothing to release.
        if (error instanceof LockBackendError && error.noEffect) this.requests -= 1;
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
      // Enough replicas acknowledged this hold after an earlier request. They may only lack its new expiry, as after
      // any renewal.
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
      // Stop waiting for the subscription just before the deadline, so that a caller with a short timeout still learns
      // that the lock is held.
      const reportAt = deadline - reportMargin;
      await this.#unlessReleased(this.#deployment.channelIn(layout).open(reportAt));
      if (monotonicNow() < reportAt) return this.ask(deadline, repeats);
    }
    if (this.#place === undefined) this.place.asking(this.standing, mode);
    this.place.refused(this.standing, reply, askedAt, wasUncalled);
    return undefined;
  }

  /**
   * Resolves when Redis is reachable or the claim is released. A waiting claim reports each connection error once.
   * After that it keeps waiting until the connection succeeds or fails with a different error.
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

  /** Resolves early when the claim is released, because `release` waits for the attempt to finish. */
  #unlessReleased(wait: Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      const stopListening = onAbort(this.#released, resolve);
      void wait.then(resolve, reject).then(stopListening);
    });
  }

  /**
   * Rolls back a hold that too few replicas acknowledged, and rejects. `waitError` is set if the server refuses WAIT.
   */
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
