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
 * A claim to a lock that a majority of members has to grant, as the Redlock algorithm does it. It begins as a `Proposal`
 * where it can. Whatever a proposal cannot do is done by `VotingRounds`, with a `MemberSlot` for each member.
 */
export abstract class QuorumClaim {
  readonly raise?: (floor: FencingToken) => Promise<boolean>;
  readonly request: ClaimRequest;
  /** Left out where no member can tell of a loss. */
  readonly lost: Signal | undefined;
  readonly #lost: AbortController | undefined;
  readonly #members: QuorumMembers["members"];
  readonly #needed: number;
  readonly #renewsHere: boolean;
  /** ms that one call to one member may take. */
  readonly #callTimeout: number;
  /** The first claim to each member. */
  readonly #first: readonly Claim[];
  /** Set until the slots are made. */
  #proposal: Proposal | undefined;
  #madeSlots: readonly MemberSlot[] | undefined;
  /** The votes of the attempts that the slots took over from a proposal without a majority. */
  #adopted: readonly Promise<boolean>[] = [];
  /** The token of the hold, while there is one. Every later token exceeds the floor, also those of members that join later. */
  #token: FencingToken | undefined;
  #floor: FencingToken = 0n;
  #ttl: number;
  #released = false;
  #madeRounds: VotingRounds | undefined;

  /** `renewsHere`: members are renewed here also while the lock is held, because core does not renew a session. */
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
    const proposal = (this.#proposal = new Proposal(this.#needed, () => this.#makeSlots()));
    const askedAt = proposal.asked.at;
    const limit = Math.min(deadline, askedAt + this.#callTimeout);
    await proposal.acquire(this.#first, token, limit);
    if (this.#proposal === proposal && lastsLongEnough(askedAt, this.request.ttl)) {
      return (this.#token = this.#floor = token);
    }
    if (this.#proposal === proposal) this.#makeSlots();
    return this.#rounds.resume({ answers: this.#adopted, askedAt, limit }, deadline);
  }

  /**
   * Resolves when so many members have confirmed it that others can get the lock. Goes on with the other members in the
   * background.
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

  /** The members that hold the lock, or are about to. */
  protected get holding(): readonly { readonly claim: Claim }[] {
    return this.#madeSlots === undefined ? (this.#proposal?.attempts ?? []) : this.heldClaims;
  }

  protected get heldClaims(): readonly MemberClaim[] {
    return this.#held.map(({ claim }) => claim);
  }

  /** Monotonic ms up to which a majority certainly holds, while it is renewed here. */
  protected get majorityEnd(): number {
    const ends = this.heldClaims.map((claim) => claim.deadline).sort((one, other) => other - one);
    return ends[this.#needed - 1] ?? Number.NEGATIVE_INFINITY;
  }

  protected async renewMajority(ttl: number): Promise<boolean> {
    this.#ttl = ttl;
    const alive = !this.revoked && (await this.#askHolders((slot) => slot.renew(ttl))) && !this.revoked;
    // Asks members again that lost the lock: otherwise the hold would lose every member that fails once.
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
    return (this.#madeRounds ??= new VotingRounds(this.#slots, {
      request: this.request,
      needed: this.#needed,
      callTimeout: this.#callTimeout,
      isReleased: () => this.#released,
      won: (token) => {
        this.#token = this.#floor = token;
        if (!this.#renewsHere) for (const claim of this.heldClaims) claim.stopRenewing();
      },
    }));
  }

  /** Makes the slots, which go on with the attempts of the proposal. */
  #makeSlots(): readonly MemberSlot[] {
    const terms = { callTimeout: this.#callTimeout, onDoubt: (reason: unknown) => this.#doubt(reason) };
    const request = () => ({ ...this.request, ttl: this.#ttl });
    const slots = this.#members.map((member, index) => new MemberSlot(member, request, terms, this.#first[index]));
    this.#madeSlots = slots;
    this.#adopted = this.#proposal?.leaveTo(slots, this.#token) ?? [];
    this.#proposal = undefined;
    // The release has returned at the majority, and nobody waits for the others.
    if (this.#released) for (const slot of slots) slot.close().catch(() => {});
    return slots;
  }

  readonly #raiseTo = async (floor: FencingToken): Promise<boolean> => {
    if (floor > this.#floor) this.#floor = floor;
    return this.#askHolders((slot) => slot.raise(floor));
  };

  /** Asks the members that granted the lock whether they still hold it. That restarts their leases. */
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

  /** Asks the members that hold the lock. Resolves with true when a majority agrees. Rejects when nobody knows. */
  async #askHolders(ask: (slot: MemberSlot) => Promise<boolean>): Promise<boolean> {
    if (this.#token === undefined) return false;
    const slots = this.#held;
    const votes = await countVotes(slots.map(ask), this.#needed);
    if (votes.yes >= this.#needed) return !this.#released;
    if (votes.yes + votes.failed.size < this.#needed) return false;
    throw noMajority(slots, this.#needed, votes.failed, this.request.key);
  }
}
