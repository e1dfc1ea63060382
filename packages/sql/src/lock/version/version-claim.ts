import type { FencingToken, Signal } from "@dlock/core";
import {
  checkFloor,
  type ClaimRequest,
  ClaimSteps,
  hadNoEffect,
  isRetryable,
  type LeaseClaim,
  monotonicNow,
} from "@dlock/core/adapter";
import type { CallLimits } from "../../families/contract/database.js";
import type { Leases } from "../leases/leases.js";
import { revokedId } from "../leases/revoked-claim.js";
import { callTimeout, type LeaseAccess, TurnWait } from "./turn-wait.js";

/** The table that stores a claim's hold, and the request as that table knows it. */
interface HoldPlace {
  readonly table: Leases;
  readonly request: ClaimRequest;
}

const longestRenewal = 60_000;
/** After this long without a reply, a renewal's connection stops counting against the pool size. */
const slowRenewal = 2_000;
/**
 * The timeout for changing a hold. It is generous, because a timeout destroys a connection that the next renewal needs.
 */
const changeTimeout = 5_000;

/**
 * A claim for the `version` strategy. The lease is a row, and one statement both checks it and increments its version.
 */
export class VersionClaim implements LeaseClaim {
  revoked = false;
  readonly #access: LeaseAccess;
  readonly #request: ClaimRequest;
  readonly #turn: TurnWait;
  /** This has more than one element only while the outcome of a downgrade is unknown. */
  #places: readonly HoldPlace[];
  /** Serializes the claim's operations. Renewals bypass it, because they must not wait. */
  readonly #steps = new ClaimSteps("the database");
  #mayHold = false;
  /**
   * Whether an attempt had an unknown outcome or stopped halfway. A later failed attempt does not clear this. Core
   * calls `release` once more when such an attempt can no longer take effect.
   */
  #inDoubt = false;
  /** The latest expiry time that any request has set for the lease. */
  #ends = 0;
  #renewals = 0;
  /** The token of the most recent hold. */
  #token: FencingToken | undefined;
  readonly #floors = new Set<FencingToken>();

  constructor(access: LeaseAccess, request: ClaimRequest) {
    this.#access = access;
    this.#request = request;
    const shares = request.mode === "shared" || request.limit > 1;
    this.#places = [{ table: shares ? access.holders : access.leases, request }];
    this.#turn = new TurnWait(access, request, shares, this.#steps);
  }

  get silentSince(): number | undefined {
    return this.#turn.silentSince;
  }

  tryAcquire(deadline: number): Promise<FencingToken | undefined> {
    return this.#steps.tryAcquire(
      deadline,
      () => this.#attempt(deadline),
      () => this.#giveUp(monotonicNow() + callTimeout),
    );
  }

  waitTurn(signal: Signal): Promise<void> {
    return this.#turn.wait(signal);
  }

  async renew(ttl: number): Promise<boolean> {
    if (this.#steps.released.aborted) return false;
    const now = monotonicNow();
    const ends = now + ttl;
    const shorter = ends < this.#ends;
    this.#ends = Math.max(this.#ends, ends);
    // A reply is useful for as long as the renewed lease would last, so wait that long. Core sends further renewals
    // meanwhile.
    const deadline = now + Math.min(ttl, longestRenewal);
    const slowFrom = now + Math.min(Math.max(ttl / 3, 5), slowRenewal);
    // Do not queue for a connection behind an earlier renewal. The ttl counts from now, so a fresh renewal later gains
    // more time.
    const limits = { deadline, slowFrom, atOnce: this.#renewals > 0, signal: this.#steps.released };
    this.#renewals += 1;
    try {
      const renewed = await this.#anywhere(({ table, request }) => table.renew(request, ttl, limits, { shorter }));
      // If another renewal is in flight, it may still set a later expiry.
      if (renewed && this.#renewals === 1) this.#ends = ends;
      if (!renewed) this.revoked ||= await this.#isRevoked();
      return renewed;
    } finally {
      this.#renewals -= 1;
    }
  }

  async raise(floor: FencingToken): Promise<boolean> {
    if (this.#steps.released.aborted || this.#token === undefined) return false;
    checkFloor(floor, this.#request.key);
    this.#floors.add(floor);
    const raised = await this.#anywhere(({ table, request }) => table.raise(request, floor, this.#limits()));
    if (!raised) this.#floors.delete(floor);
    return raised;
  }

  downgrade(): Promise<boolean> {
    return this.#steps.run(async () => {
      if (this.#steps.released.aborted) return false;
      const before = this.#places;
      const { holders } = this.#access;
      const place: HoldPlace = { table: holders, request: { ...this.#request, mode: "shared" } };
      this.#places = [place, ...before];
      const done = await holders.downgrade(this.#request, this.#limits());
      this.#places = done ? [place] : before;
      return done;
    });
  }

  release(): Promise<void> {
    return this.#steps.release(async () => {
      const deadline = monotonicNow() + callTimeout;
      if (this.#mayHold || this.#inDoubt) await this.#giveUp(deadline);
      await this.#turn.withdraw(deadline);
    });
  }

  async #attempt(deadline: number): Promise<FencingToken | undefined> {
    this.#ends = Math.max(this.#ends, monotonicNow() + this.#request.ttl);
    try {
      let token = await this.#take(deadline);
      while (token === undefined && (await this.#turn.triesAgain(deadline))) token = await this.#take(deadline);
      this.#mayHold = token !== undefined;
      return this.#tokenOf(token);
    } catch (error) {
      this.#inDoubt ||= !hadNoEffect(error) || this.#access.holders.mayHaveRow(this.#request);
      // A retryable error alone leaves nothing to undo. Trying to undo it would keep sending releases to an
      // unresponsive server.
      this.#mayHold ||= !isRetryable(error);
      if (this.#steps.released.aborted) return undefined;
      throw error;
    }
  }

  async #take(deadline: number): Promise<FencingToken | undefined> {
    for (const place of this.#places) {
      const taken = await place.table.take(place.request, { deadline, signal: this.#steps.released }, this.#turn.turn);
      this.#turn.tried(taken);
      if (taken.token === undefined) continue;
      this.#places = [place];
      return taken.token;
    }
    return undefined;
  }

  async #giveUp(deadline: number): Promise<void> {
    for (const { table, request } of this.#places) await table.giveUp(request, { deadline });
    this.#mayHold = false;
    this.#access.queues?.released(this.#access.leases.stored(this.#request.key));
  }

  /**
   * Runs `work` on each location until it succeeds. During a downgrade the hold moves between tables, so the order is
   * new, old, new. It is most likely in the new table, and it is certainly gone only if it is missing from the old
   * table and then still missing from the new one.
   */
  async #anywhere(work: (place: HoldPlace) => Promise<boolean>): Promise<boolean> {
    const places = this.#places;
    for (const place of [...places, ...places.toReversed().slice(1)]) {
      if (await work(place)) return true;
    }
    return false;
  }

  /**
   * Probes for the revoked id with a raise to 0, which changes nothing. The hold is over either way, so an error counts
   * as not revoked.
   */
  #isRevoked(): Promise<boolean> {
    const id = revokedId(this.#request.id);
    return this.#anywhere(({ table, request }) => table.raise({ ...request, id }, 0n, this.#limits())).catch(
      () => false,
    );
  }

  #limits(): CallLimits {
    return { deadline: monotonicNow() + changeTimeout, signal: this.#steps.released };
  }

  /**
   * Maps the row's version to the hold's token. After `raise`, the version is one of this hold's floors and the token
   * stays the same. Any other version belongs to a new hold.
   */
  #tokenOf(version: FencingToken | undefined): FencingToken | undefined {
    if (version === this.#token) return version;
    if (version === undefined || !this.#floors.has(version)) {
      this.#floors.clear();
      this.#token = version;
    }
    return this.#token;
  }
}
