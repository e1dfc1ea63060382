import type { ClaimRequest } from "../../contract/claim-request.js";
import type { Claim } from "../../contract/claim.js";
import type { FencingToken } from "../../contract/fencing-token.js";
import type { Signal } from "../../contract/signal.js";
import { monotonicNow } from "../../time/clock.js";
import { type MemberClaim, newClaim } from "../member-claim.js";
import { countVotes } from "./count-votes.js";
import { MemberSlot } from "./member-slot.js";
import { Proposal, tokenToPropose } from "./proposal.js";
import { lastsLongEnough, noMajority, type QuorumMembers } from "./quorum-members.js";
import { giveUpAll, VotingRounds } from "./voting-rounds.js";

/**
 * A claim that a majority of the members must grant, as in the Redlock algorithm. It starts on the fast path, a
 * `Proposal`, whenever possible. All other cases are handled by `VotingRounds`, with one `MemberSlot` per member.
 */
export abstract class QuorumClaim {
  readonly raise?: (floor: FencingToken) => Promise<boolean>;
  readonly request: ClaimRequest;
  /** `undefined` if no member can report a lost hold. */
  readonly lost: Signal | undefined;
  readonly #lost: AbortController | undefined;
  readonly #members: QuorumMembers["members"];
  readonly #needed: number;
  readonly #renewsHere: boolean;
  /** The timeout for one request to one member. */
  readonly #callTimeout: number;
  /** The initial claim on each member. */
  readonly #first: readonly Claim[];
  /** Set while the claim is on the fast path, which ends when the slots are created. */
  #proposal: Proposal | undefined;
  #madeSlots: readonly MemberSlot[] | undefined;
  /** The votes of the attempts that the slots took over from a proposal that did not win a majority. */
  #adopted: readonly Promise<boolean>[] = [];
  /** The hold's token, or `undefined` if the lock is not held. */
  #token: FencingToken | undefined;
  /** All later tokens must exceed this value. Members that join the hold later are raised to it too. */
  #floor: FencingToken = 0n;
  #ttl: number;
  #released = false;
  #madeRounds: VotingRounds | undefined;

  /**
   * With `renewsLeases`, this claim keeps renewing the members' leases while the lock is held, because core does not
   * renew a session claim.
   */
  constructor(
    { members, needed, callTimeout, raisesTokens }: QuorumMembers,
    request: ClaimRequest,
    renewsHere: boolean,
  ) {
    this.request = { ...request, join: false };
    this.#needed = needed;
    this.#renewsHere = renewsHere;
    this.#ttl = request.ttl;
    this.#callTimeout = callTimeout(request.ttl);
    this.#members = members;
    this.#first = members.map(({ provider }) => newClaim(provider, this.request));
    if (renewsHere || this.#first.some(({ lost }) => lost !== undefined)) this.#lost = new AbortController();
    this.lost = this.#lost?.signal;
    if (raisesTokens) this.raise = this.#raiseTo;
  }

  get holder(): string | undefined {
    return this.#madeRounds?.holder;
  }

  get revoked(): boolean {
    return this.holding.some(({ claim }) => claim.revoked);
  }

  async tryAcquire(deadline: number): Promise<FencingToken | undefined> {
    if (this.#token !== undefined) return this.#prove(deadline);
    const isFirst = this.#proposal === undefined && this.#madeSlots === undefined && this.#lost === undefined;
    const token = isFirst && this.request.mode === "exclusive" ? tokenToPropose(this.#first, this.#needed) : undefined;
    if (token === undefined) return this.#rounds.begin(deadline);
    const proposal = new Proposal(this.#needed, () => this.#makeSlots());
    this.#proposal = proposal;
    const askedAt = proposal.asked.at;
    const limit = Math.min(deadline, askedAt + this.#callTimeout);
    await proposal.acquire(this.#first, token, limit);
    if (this.#proposal === proposal && lastsLongEnough(askedAt, this.request.ttl)) {
      this.#floor = token;
      this.#token = token;
      return token;
    }
    if (this.#proposal === proposal) this.#makeSlots();
    return this.#rounds.resume({ answers: this.#adopted, askedAt, limit }, deadline);
  }

  /**
   * Resolves once a majority has confirmed the release, so that other clients can acquire the lock. The remaining
   * members are released in the background.
   */
  async release(): Promise<void> {
    const proposal = this.#token === undefined ? undefined : this.#proposal;
    this.#released = true;
    this.#token = undefined;
    if (proposal !== undefined && (await proposal.release(monotonicNow() + this.#callTimeout))) return;
    const freed = await countVotes(
      this.#slots.map((slot) => slot.close().then(() => true)),
      this.#needed,
    );
    if (freed.yes < this.#needed) throw noMajority(this.#slots, this.#needed, freed.failed, this.request.key);
  }

  /** The members that hold the lock or, on the fast path, are expected to grant it. */
  protected get holding(): readonly { readonly claim: Claim }[] {
    return this.#madeSlots === undefined ? (this.#proposal?.attempts ?? []) : this.heldClaims;
  }

  protected get heldClaims(): readonly MemberClaim[] {
    return this.#held.map(({ claim }) => claim);
  }

  /**
   * The monotonic time until which a majority certainly holds the lock. Valid only while this claim renews the leases
   * itself.
   */
  protected get majorityEnd(): number {
    const ends = this.heldClaims.map((claim) => claim.deadline).sort((one, other) => other - one);
    return ends[this.#needed - 1] ?? Number.NEGATIVE_INFINITY;
  }

  protected async renewMajority(ttl: number): Promise<boolean> {
    this.#ttl = ttl;
    const alive = !this.revoked && (await this.#askHolders((slot) => slot.renew(ttl))) && !this.revoked;
    // Reacquire the lock on members that lost it. Otherwise every transient failure would shrink the majority
    // permanently.
    if (alive) for (const slot of this.#slots) if (slot.empty) void this.#fill(slot);
    return alive;
  }

  get #held(): readonly MemberSlot[] {
    return this.#slots.filter((slot) => slot.held);
  }

  get #slots(): readonly MemberSlot[] {
    return this.#madeSlots ?? this.#makeSlots();
  }

  get #rounds(): VotingRounds {
    this.#madeRounds ??= new VotingRounds(this.#slots, {
      request: this.request,
      needed: this.#needed,
      callTimeout: this.#callTimeout,
      isReleased: () => this.#released,
      won: (token) => {
        this.#floor = token;
        this.#token = token;
        if (!this.#renewsHere) for (const claim of this.heldClaims) claim.stopRenewing();
      },
    });
    return this.#madeRounds;
  }

  /** Leaves the fast path: creates the slots, which take over the attempts of the proposal, if there is one. */
  #makeSlots(): readonly MemberSlot[] {
    const terms = { callTimeout: this.#callTimeout, onDoubt: (reason: unknown) => this.#doubt(reason) };
    const request = () => ({ ...this.request, ttl: this.#ttl });
    const slots = this.#members.map((member, index) => new MemberSlot(member, request, terms, this.#first[index]));
    this.#madeSlots = slots;
    this.#adopted = this.#proposal?.leaveTo(slots, this.#token) ?? [];
    this.#proposal = undefined;
    // `release` may already have resolved on a majority, so the remaining members have to be released from here.
    if (this.#released) for (const slot of slots) slot.close().catch(() => {});
    return slots;
  }

  readonly #raiseTo = async (floor: FencingToken): Promise<boolean> => {
    if (floor > this.#floor) this.#floor = floor;
    return this.#askHolders((slot) => slot.raise(floor));
  };

  /**
   * Confirms that a majority still holds the lock, which also restarts the leases. Releases all members if it does not.
   */
  async #prove(deadline: number): Promise<FencingToken | undefined> {
    const limit = Math.min(deadline, monotonicNow() + this.#callTimeout);
    if (await this.#askHolders((slot) => slot.prove(limit, this.#renewsHere))) return this.#token;
    this.#token = undefined;
    if (!this.#released) await giveUpAll(this.#slots, limit);
    return undefined;
  }

  async #fill(slot: MemberSlot): Promise<void> {
    if (this.#token === undefined) return;
    await slot.fill(this.#floor, monotonicNow() + this.#callTimeout, this.#renewsHere);
  }

  #doubt(reason: unknown): void {
    if (this.#token === undefined) return;
    if (this.revoked || this.heldClaims.filter((claim) => claim.certain).length < this.#needed) {
      this.#lost?.abort(reason);
    }
  }

  /**
   * Sends a request to each member that holds the lock. Resolves with true if a majority confirms, and with false if a
   * majority is impossible. Rejects if failed requests leave the outcome unknown.
   */
  async #askHolders(ask: (slot: MemberSlot) => Promise<boolean>): Promise<boolean> {
    if (this.#token === undefined) return false;
    const slots = this.#held;
    const votes = await countVotes(slots.map(ask), this.#needed);
    if (votes.yes >= this.#needed) return !this.#released;
    if (votes.yes + votes.failed.size < this.#needed) return false;
    throw noMajority(slots, this.#needed, votes.failed, this.request.key);
  }
}
