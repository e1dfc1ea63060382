import type { FencingToken, Signal } from "@dlock/core";
import {
  checkFloor,
  type ClaimRequest,
  ClaimSteps,
  hadNoEffect,
  isRetryable,
  type LeaseClaim,
  monotonicNow,
  type Transfer,
} from "@dlock/core/adapter";
import type { CallLimits } from "../../families/contract/database.js";
import { transferLease } from "../leases/lease-transfer.js";
import type { Leases } from "../leases/leases.js";
import { revokedId } from "../leases/revoked-claim.js";
import { callTimeout, type LeaseAccess, TurnWait } from "./turn-wait.js";

/** The table in which a claim has its hold, and the request as it stands there. */
interface HoldPlace {
  readonly table: Leases;
  readonly request: ClaimRequest;
}

/** ms that a renewal waits for its answer at most. */
const longestRenewal = 60_000;
/** ms after which a renewal without an answer keeps no connection from others. */
const slowRenewal = 2_000;
/** ms that a change of a hold may take. A statement that is cut off costs its connection, which the next renewal needs. */
const changeTimeout = 5_000;

/** A claim of the strategy `version`: a lease is a row that compares and bumps its version in one statement. */
export class VersionClaim implements LeaseClaim {
  revoked = false;
  readonly #access: LeaseAccess;
  readonly #request: ClaimRequest;
  readonly #turn: TurnWait;
  /** More than one while it is not known whether a downgrade took effect. */
  #places: readonly HoldPlace[];
  /** Renewals are no steps: they must not wait for one. */
  readonly #steps = new ClaimSteps("the database");
  /** The claim may have the lease. */
  #mayHold = false;
  /**
   * An attempt had no known outcome, or stopped halfway: a later refusal does not undo it. Core has the claim release once more when such an
   * attempt can take effect no more.
   */
  #inDoubt = false;
  /** Monotonic ms at which the lease ends at the latest, as far as was asked for. */
  #ends = 0;
  /** Renewals that are under way. */
  #renewals = 0;
  /** The token of the last hold. */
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
    // An answer proves something for as long as the lease can last that it is about. Core asks again in the meantime.
    const deadline = now + Math.min(ttl, longestRenewal);
    const slowFrom = now + Math.min(Math.max(ttl / 3, 5), slowRenewal);
    // A renewal that would have to wait behind the last one is better asked for anew when that is answered: its time counts from now.
    const limits = { deadline, slowFrom, atOnce: this.#renewals > 0, signal: this.#steps.released };
    this.#renewals++;
    try {
      const renewed = await this.#anywhere(({ table, request }) => table.renew(request, ttl, limits, { shorter }));
      // Another one that is under way may still make it later.
      if (renewed && this.#renewals === 1) this.#ends = ends;
      if (!renewed) this.revoked ||= await this.#isRevoked();
      return renewed;
    } finally {
      this.#renewals--;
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

  transfer(transfer: Transfer, deadline: number): Promise<FencingToken | undefined> {
    return this.#steps.tryAcquire(deadline, async () => {
      const limits = { deadline, signal: this.#steps.released };
      const isResuming = transfer.toTicket === undefined;
      // The statement may take effect without a reply, so from now on a release has to reach the database.
      this.#inDoubt ||= isResuming;
      const token = await transferLease(this.#access.leases.table, this.#request, transfer, limits);
      return isResuming ? this.#tokenOf(token) : token;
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
      // A claim that was not served has nothing to undo, for which a silent server would be asked again and again.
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
   * Resolves with true if `work` does in one of the places. The hold may be on its way from one to another: most likely it is there by now,
   * and it is in none only if it is not in the old one, and then not in the new one.
   */
  async #anywhere(work: (place: HoldPlace) => Promise<boolean>): Promise<boolean> {
    const places = this.#places;
    for (const place of [...places, ...places.toReversed().slice(1)]) if (await work(place)) return true;
    return false;
  }

  /** A raise to 0 changes nothing, and tells whether a claim holds. The hold is over in any case, so an error counts as no. */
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
   * Returns the token of the hold. The row of a hold that was raised has a floor for its version; that of another hold has a larger one.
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
