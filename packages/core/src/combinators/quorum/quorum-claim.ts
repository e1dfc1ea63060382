import type { ClaimRequest } from "../../contract/claim-request.js";
import type { Claim } from "../../contract/claim.js";
import type { FencingToken } from "../../contract/fencing-token.js";
import type { Signal } from "../../contract/signal.js";
import { monotonicNow } from "../../time/clock.js";
import { type MemberClaim, newClaim } from "../member-claim.js";
import { countVotes } from "./count-votes.js";
import { MemberSlot } from "./member-slot.js";
import { Proposal, tokenToPropose } from "./proposal.js";
import type { QueueDirectory } from "./queue-directory.js";
import { QueuePlace } from "./queue-place.js";
import { lastsLongEnough, noMajorityError, type QuorumMembers } from "./quorum-members.js";
import { releaseAll, VotingRounds } from "./voting-rounds.js";

/**
 * A claim that a majority of the members must grant, as in the Redlock algorithm. It starts on the fast path, a
 * `Proposal`, whenever possible. All other cases are handled by `VotingRounds`, with one `MemberSlot` per member.
 * Between its attempts, a refused claim waits in a `QueuePlace`.
 */
export abstract class QuorumClaim {
  readonly raise?: (floor: FencingToken) => Promise<boolean>;
  readonly request: ClaimRequest;
  /** `undefined` if no member can report a lost hold. */
  readonly lost: Signal | undefined;
  readonly #lost: AbortController | undefined;
  readonly #members: QuorumMembers["members"];
  readonly #needed: number;
  readonly #renewsLeases: boolean;
  /** The timeout for one request to one member. */
  readonly #callTimeoutMs: number;
  /** The initial claim on each member. */
  readonly #initialClaims: readonly Claim[];
  /** Set while the claim is on the fast path, which ends when the slots are created. */
  #proposal: Proposal | undefined;
  #createdSlots: readonly MemberSlot[] | undefined;
  /** The votes of the attempts that the slots took over from a proposal that did not win a majority. */
  #adoptedVotes: readonly Promise<boolean>[] = [];
  /** The hold's token, or `undefined` if the lock is not held. */
  #token: FencingToken | undefined;
  /** All later tokens must exceed this value. Members that join the hold later have their tokens raised to it too. */
  #floor: FencingToken = 0n;
  #ttl: number;
  #isReleased = false;
  #createdRounds: VotingRounds | undefined;
  /** `undefined` if the claim does not wait, or if no member can keep a queue. */
  readonly #queues: QueueDirectory | undefined;
  #place: QueuePlace | undefined;
  /** True once the claim has met another client, on any member or in the queue. */
  #isContended = false;

  /**
   * With `renewsLeases`, this claim keeps renewing the members' leases while the lock is held, because core does not
   * renew a session claim.
   */
  constructor(
    { members, needed, callTimeout, raisesTokens }: QuorumMembers,
    queues: QueueDirectory | undefined,
    request: ClaimRequest,
    renewsLeases: boolean,
  ) {
    this.request = { ...request, join: false };
    this.#queues = request.join ? queues : undefined;
    this.#needed = needed;
    this.#renewsLeases = renewsLeases;
    this.#ttl = request.ttl;
    this.#callTimeoutMs = callTimeout(request.ttl);
    this.#members = members;
    this.#initialClaims = members.map(({ provider }) => newClaim(provider, this.request));
    if (renewsLeases || this.#initialClaims.some(({ lost }) => lost !== undefined)) this.#lost = new AbortController();
    this.lost = this.#lost?.signal;
    if (raisesTokens) this.raise = this.#raiseTo;
  }

  get holder(): string | undefined {
    return this.#createdRounds?.holder;
  }

  get revoked(): boolean {
    return this.holding.some(({ claim }) => claim.revoked);
  }

  get waitTurn(): Claim["waitTurn"] {
    const queues = this.#queues;
    if (queues === undefined) return undefined;
    return async (signal) => {
      if (!this.#isReleased) await this.#placeIn(queues).waitTurn(signal);
    };
  }

  tryAcquire(deadline: number): Promise<FencingToken | undefined> {
    if (this.#token !== undefined) return this.#confirm(deadline);
    // A reader always tries first, because it may be able to share the lock with the current holders.
    const isNewWriter = this.#isFirstVote && this.#place === undefined && this.request.mode === "exclusive";
    if (isNewWriter && this.#queues?.isContended(this.request.key)) return this.#voteInTurn(this.#queues, deadline);
    return this.#vote(deadline);
  }

  get #isFirstVote(): boolean {
    return this.#proposal === undefined && this.#createdSlots === undefined;
  }

  #placeIn(queues: QueueDirectory): QueuePlace {
    this.#place ??= new QueuePlace(queues, this.request, this.#callTimeoutMs);
    return this.#place;
  }

  /** Queues before trying. A client that has just released the lock would otherwise beat the waiter that it woke. */
  async #voteInTurn(queues: QueueDirectory, deadline: number): Promise<FencingToken | undefined> {
    const place = this.#placeIn(queues);
    // Half of the time is left for the vote, in case the queue's host does not respond.
    await place.refresh((monotonicNow() + deadline) / 2);
    if (place.isBehind) {
      this.#isContended = true;
      return undefined;
    }
    queues.forgetContention(this.request.key);
    return this.#vote(deadline);
  }

  /** Joins the queue, and resolves with true if another client has the turn. */
  async #giveWay(queues: QueueDirectory, deadline: number): Promise<boolean> {
    // A claim that has already queued either has the turn, or tries out of turn because the queue may be stuck.
    if (this.#place !== undefined || this.#isReleased) return false;
    const place = this.#placeIn(queues);
    await place.refresh((monotonicNow() + deadline) / 2);
    return place.isBehind;
  }

  async #vote(deadline: number): Promise<FencingToken | undefined> {
    const canPropose = this.#isFirstVote && this.#lost === undefined && this.request.mode === "exclusive";
    const token = canPropose ? tokenToPropose(this.#initialClaims, this.#needed) : undefined;
    if (token === undefined) return this.#rounds.begin(deadline);
    const proposal = new Proposal(this.#needed, () => this.#createSlots());
    this.#proposal = proposal;
    const sentAt = proposal.sent.at;
    const roundDeadline = Math.min(deadline, sentAt + this.#callTimeoutMs);
    await proposal.acquire(this.#initialClaims, token, roundDeadline);
    if (this.#proposal === proposal && lastsLongEnough(sentAt, this.request.ttl)) {
      this.#floor = token;
      this.#token = token;
      return token;
    }
    if (this.#proposal === proposal) this.#createSlots();
    return this.#rounds.resume({ responses: this.#adoptedVotes, sentAt, roundDeadline }, deadline);
  }

  /**
   * Resolves once a majority has confirmed the release, so that other clients can acquire the lock. The remaining
   * members are released in the background.
   */
  release(): Promise<void> {
    if (this.#isContended && this.#token !== undefined) this.#queues?.recordContention(this.request.key);
    const released = this.#releaseMembers();
    // The turn passes on after the releases were sent, so that the next waiter finds the lock free.
    this.#place?.leave();
    return released;
  }

  async #releaseMembers(): Promise<void> {
    const proposal = this.#token === undefined ? undefined : this.#proposal;
    this.#isReleased = true;
    this.#token = undefined;
    if (proposal !== undefined && (await proposal.release(monotonicNow() + this.#callTimeoutMs))) return;
    const freed = await countVotes(
      this.#slots.map((slot) => slot.close().then(() => true)),
      this.#needed,
    );
    if (freed.yes < this.#needed) throw noMajorityError(this.#slots, this.#needed, freed.failed, this.request.key);
  }

  /** The members that hold the lock or, on the fast path, are expected to grant it. */
  protected get holding(): readonly { readonly claim: Claim }[] {
    return this.#createdSlots === undefined ? (this.#proposal?.attempts ?? []) : this.heldClaims;
  }

  protected get heldClaims(): readonly MemberClaim[] {
    return this.#heldSlots.map(({ claim }) => claim);
  }

  /**
   * The monotonic time until which a majority certainly holds the lock. Valid only while this claim renews the leases
   * itself.
   */
  protected checkMajorityDeadline(): number {
    const ends = this.heldClaims.map((claim) => claim.checkDeadline()).sort((a, b) => b - a);
    return ends[this.#needed - 1] ?? Number.NEGATIVE_INFINITY;
  }

  protected async renewMajority(ttl: number): Promise<boolean> {
    this.#ttl = ttl;
    const alive = !this.revoked && (await this.#sendToHolders((slot) => slot.renew(ttl))) && !this.revoked;
    // Reacquire the lock on members that lost it. Otherwise every transient failure would shrink the majority
    // permanently.
    if (alive) {
      for (const slot of this.#slots) {
        if (slot.isEmpty) void this.#rejoin(slot);
      }
    }
    return alive;
  }

  get #heldSlots(): readonly MemberSlot[] {
    return this.#slots.filter((slot) => slot.isHeld);
  }

  get #slots(): readonly MemberSlot[] {
    return this.#createdSlots ?? this.#createSlots();
  }

  get #rounds(): VotingRounds {
    const queues = this.request.mode === "exclusive" ? this.#queues : undefined;
    this.#createdRounds ??= new VotingRounds(this.#slots, {
      request: this.request,
      needed: this.#needed,
      callTimeoutMs: this.#callTimeoutMs,
      giveWay: queues && ((deadline) => this.#giveWay(queues, deadline)),
      isReleased: () => this.#isReleased,
      onRefused: () => {
        this.#isContended = true;
      },
      onWon: (token) => {
        this.#floor = token;
        this.#token = token;
        if (!this.#renewsLeases) {
          for (const claim of this.heldClaims) claim.stopRenewing();
        }
      },
    });
    return this.#createdRounds;
  }

  /** Leaves the fast path: creates the slots, which take over the attempts of the proposal, if there is one. */
  #createSlots(): readonly MemberSlot[] {
    const options = {
      callTimeoutMs: this.#callTimeoutMs,
      onUncertain: (reason: unknown) => this.#onMemberUncertain(reason),
    };
    const request = () => ({ ...this.request, ttl: this.#ttl });
    const slots = this.#members.map(
      (member, index) => new MemberSlot(member, request, options, this.#initialClaims[index]),
    );
    this.#createdSlots = slots;
    this.#adoptedVotes = this.#proposal?.transferTo(slots, this.#token) ?? [];
    this.#proposal = undefined;
    // A refusal that arrives after the majority's grants reaches no voting round.
    const onVote = (isGranted: boolean): void => {
      if (!isGranted) this.#isContended = true;
    };
    for (const vote of this.#adoptedVotes) vote.then(onVote, () => {});
    // `release` may already have resolved on a majority, so the remaining members have to be released from here.
    if (this.#isReleased) {
      for (const slot of slots) slot.close().catch(() => {});
    }
    return slots;
  }

  readonly #raiseTo = async (floor: FencingToken): Promise<boolean> => {
    if (floor > this.#floor) this.#floor = floor;
    return this.#sendToHolders((slot) => slot.raise(floor));
  };

  /**
   * Confirms that a majority still holds the lock, which also restarts the leases. Releases all members if it does not.
   */
  async #confirm(deadline: number): Promise<FencingToken | undefined> {
    const roundDeadline = Math.min(deadline, monotonicNow() + this.#callTimeoutMs);
    if (await this.#sendToHolders((slot) => slot.confirm(roundDeadline, this.#renewsLeases))) return this.#token;
    this.#token = undefined;
    if (!this.#isReleased) await releaseAll(this.#slots, roundDeadline);
    return undefined;
  }

  async #rejoin(slot: MemberSlot): Promise<void> {
    if (this.#token === undefined) return;
    await slot.rejoin(this.#floor, monotonicNow() + this.#callTimeoutMs, this.#renewsLeases);
  }

  #onMemberUncertain(reason: unknown): void {
    if (this.#token === undefined) return;
    if (this.revoked || this.heldClaims.filter((claim) => claim.checkCertain()).length < this.#needed) {
      this.#lost?.abort(reason);
    }
  }

  /**
   * Sends a request to each member that holds the lock. Resolves with true if a majority confirms, and with false if a
   * majority is impossible. Rejects if failed requests leave the outcome unknown.
   */
  async #sendToHolders(send: (slot: MemberSlot) => Promise<boolean>): Promise<boolean> {
    if (this.#token === undefined) return false;
    const slots = this.#heldSlots;
    const votes = await countVotes(slots.map(send), this.#needed);
    if (votes.yes >= this.#needed) return !this.#isReleased;
    if (votes.yes + votes.failed.size < this.#needed) return false;
    throw noMajorityError(slots, this.#needed, votes.failed, this.request.key);
  }
}
