import type { ClaimRequest } from "../../contract/claim-request.js";
import type { Claim } from "../../contract/claim.js";
import type { FencingToken } from "../../contract/fencing-token.js";
import { monotonicNow } from "../../time/clock.js";
import { DeadlineTimer } from "../../time/deadline-timer.js";
import { settledWithin } from "../../time/delay.js";
import type { MemberClaim } from "../member-claim.js";
import { PendingReleases } from "../pending-releases.js";
import { countVotes, type VoteCount } from "./count-votes.js";
import { MemberSlot } from "./member-slot.js";
import { Proposal, tokenToPropose } from "./proposal.js";
import { lastsLongEnough, majorityHolder, noMajorityError, type QuorumMember } from "./quorum-members.js";

/** The pauses before a hold asks again for the members that refused it. The loser of a race soon frees them. */
const retryDelaysMs: readonly number[] = [50, 100, 200, 400, 800];

/**
 * The hold's token, `"split"` if competing claims each won a minority, or `undefined` if the lock was denied. A split
 * is `"undecided"` if the members that did not vote could have completed a majority.
 */
export type Outcome = FencingToken | "split" | "undecided" | undefined;

/** The members that a round still waits for, once a majority has voted without agreeing. */
export type Awaited = "all" | "responsive" | "none";

/** What the rounds of one quorum claim share. It offers no way to reach another round's claims. */
export interface RoundContext {
  readonly request: ClaimRequest;
  readonly members: readonly QuorumMember[];
  /** The size of a majority. */
  readonly needed: number;
  /** The timeout for one request to one member. */
  readonly callTimeoutMs: number;
  /** True if the members' leases are renewed here, because core does not renew a session claim. */
  readonly renewsLeases: boolean;
  /** `undefined` if no member can report a lost hold. */
  readonly lost: AbortController | undefined;
  /** By member. The entries are created on first use, because the fast path needs none. */
  readonly releases: PendingReleases[];
  /** True once the claim has met another client, on any member or in the queue. */
  isContended: boolean;
  /** The holder that a majority reported in the most recent lost round. */
  holder: string | undefined;
}

/**
 * One vote of all members and, if it is won, the hold that results. A round opens its own claims and can release no
 * others, so however late it finishes, it cannot harm a later round.
 *
 * It starts on the fast path, a `Proposal`, whenever possible. All other cases use one `MemberSlot` per member.
 */
export class Round {
  readonly #context: RoundContext;
  /** Set while the round is on the fast path, which ends when the slots are created. */
  #proposal: Proposal | undefined;
  #createdSlots: readonly MemberSlot[] | undefined;
  /** By member. Each promise resolves with true if its member grants the lock. */
  #votes: readonly Promise<boolean>[] = [];
  /** The token that the majority's grants have given the round. It is valid only once the round is won. */
  #token: FencingToken = 0n;
  /** All later tokens must exceed this value. Members that join the hold have their tokens raised to it too. */
  #floor: FencingToken = 0n;
  #ttl: number;
  #winners: readonly MemberClaim[] = [];
  #isWon = false;
  #isClosed = false;
  #retryTimer: DeadlineTimer | undefined;

  constructor(context: RoundContext) {
    this.#context = context;
    this.#ttl = context.request.ttl;
  }

  /** The hold's token, or `undefined` if the lock is not held. */
  get token(): FencingToken | undefined {
    return this.#isWon && !this.#isClosed ? this.#token : undefined;
  }

  get isRevoked(): boolean {
    return this.holding.some(({ claim }) => claim.revoked);
  }

  /** The members that hold the lock or, on the fast path, are expected to grant it. */
  get holding(): readonly { readonly claim: Claim }[] {
    return this.#proposal?.attempts ?? this.#heldClaims;
  }

  /** The members whose grants won the vote. Empty on the fast path. */
  get winners(): readonly MemberClaim[] {
    return this.#winners;
  }

  /** The monotonic time until which a majority certainly holds the lock. */
  checkMajorityDeadline(): number {
    const ends = this.#heldClaims.map((claim) => claim.checkProvenUntil()).sort((a, b) => b - a);
    return ends[this.#context.needed - 1] ?? Number.NEGATIVE_INFINITY;
  }

  /** Asks every member, and rolls back unless a majority grants the lock. `unused` has a claim for each member. */
  async vote(deadline: number, awaited: Awaited, unused?: readonly Claim[]): Promise<Outcome> {
    const { request, members, needed, callTimeoutMs, lost } = this.#context;
    const sentAt = monotonicNow();
    const replyDeadline = Math.min(deadline, sentAt + callTimeoutMs);
    const canPropose = unused !== undefined && lost === undefined && request.mode === "exclusive";
    const proposed = canPropose ? tokenToPropose(unused, needed) : undefined;
    if (canPropose && proposed !== undefined) {
      this.#proposal = new Proposal(members, needed, () => this.#createSlots());
      await this.#proposal.acquire(request.key, unused, proposed, replyDeadline);
      if (this.#proposal !== undefined && lastsLongEnough(sentAt, request.ttl)) {
        this.#token = proposed;
        this.#floor = proposed;
        this.#isWon = true;
        return proposed;
      }
    } else {
      this.#votes = this.#slots.map((slot, index) => slot.tryAcquire(request, replyDeadline, unused?.[index]));
    }
    const isDispensable = this.#slots.map((slot) => awaited === "none" || (awaited === "responsive" && slot.isFailing));
    const votes = await countVotes(this.#votes, needed, sentAt, isDispensable);
    if (votes.no > 0) this.#context.isContended = true;
    if (this.#isClosed) return undefined;
    if (votes.yes < needed) return this.#lose(votes, replyDeadline);
    if (lastsLongEnough(sentAt, request.ttl)) return this.#agreeOnToken(deadline);
    await this.rollBack(replyDeadline);
    return undefined;
  }

  /** Resolves with true if a majority still holds the lock, which also restarts the leases. */
  confirm(deadline: number): Promise<boolean> {
    return this.#sendToHolders((slot) => slot.confirm(deadline, this.#context.renewsLeases));
  }

  async renew(ttl: number): Promise<boolean> {
    this.#ttl = ttl;
    const isAlive = !this.isRevoked && (await this.#sendToHolders((slot) => slot.renew(ttl))) && !this.isRevoked;
    // Reacquire the lock on members that lost it. Otherwise every transient failure would shrink the majority
    // permanently.
    if (isAlive) {
      for (const slot of this.#slots) this.#rejoin(slot);
    }
    return isAlive;
  }

  raise(floor: FencingToken): Promise<boolean> {
    if (floor > this.#floor) this.#floor = floor;
    return this.#sendToHolders((slot) => slot.raise(floor));
  }

  /** Releases the claims on all members in the background. */
  close(): void {
    this.#isClosed = true;
    this.#retryTimer?.clear();
    for (const slot of this.#slots) slot.close();
  }

  /** Like `close`, but waits until `deadline` for the members that had granted the lock. */
  async rollBack(deadline: number): Promise<void> {
    const holding = this.#slots.filter((slot) => slot.held);
    this.close();
    const releases = holding.map((slot) => slot.released());
    await settledWithin(Math.max(1, deadline - monotonicNow()), releases);
  }

  /** Like `close`, but resolves once a majority has confirmed the release. */
  async release(): Promise<void> {
    const { request, needed, callTimeoutMs } = this.#context;
    const proposal = this.#isWon ? this.#proposal : undefined;
    this.#isClosed = true;
    if (proposal !== undefined && (await proposal.release(monotonicNow() + callTimeoutMs))) return;
    this.close();
    const releases = this.#slots.map((slot) => slot.released().then(() => true));
    const freed = await countVotes(releases, needed);
    if (freed.yes < needed) throw noMajorityError(this.#slots, needed, freed.failed, request.key);
  }

  get #heldClaims(): readonly MemberClaim[] {
    return this.#slots.map((slot) => slot.held).filter((claim) => claim !== undefined);
  }

  get #slots(): readonly MemberSlot[] {
    return this.#createdSlots ?? this.#createSlots();
  }

  /** Leaves the fast path: creates the slots, which take over the attempts of the proposal, if there is one. */
  #createSlots(): readonly MemberSlot[] {
    const { request, members, callTimeoutMs, releases } = this.#context;
    const options = { callTimeoutMs, onUncertain: (reason: unknown) => this.#onMemberUncertain(reason) };
    const slots = members.map((member, index) => {
      releases[index] ??= new PendingReleases();
      return new MemberSlot(member, request.key, options, releases[index]);
    });
    this.#createdSlots = slots;
    this.#votes = this.#proposal?.transferTo(slots, request, !this.#isWon) ?? [];
    this.#proposal = undefined;
    // `release` may already have resolved on a majority, so the remaining members have to be released from here.
    if (this.#isClosed) this.close();
    else if (this.#isWon) this.#awaitLateVotes();
    return slots;
  }

  async #lose(votes: VoteCount, deadline: number): Promise<Outcome> {
    const { request, needed } = this.#context;
    const holders = this.#slots.map((slot) => slot.holder);
    this.#context.holder = majorityHolder(holders, needed);
    await this.rollBack(deadline);
    // Throw only if fewer than a majority responded and the failed members could have completed a majority of grants.
    // The first condition is not enough: with an even number of members, denials from half of them are fewer than a
    // majority, but they already rule out a win.
    const isUnknown = votes.yes + votes.failed.size >= needed;
    if (isUnknown && votes.yes + votes.no < needed) {
      throw noMajorityError(this.#slots, needed, votes.failed, request.key);
    }
    // If no member granted the lock, another client holds it or is about to, so an immediate retry is pointless.
    if (votes.yes === 0) return undefined;
    return isUnknown ? "undecided" : "split";
  }

  /**
   * Gives the hold the largest of its members' tokens, and raises the others to it. This must happen before the caller
   * gets the token: the next majority overlaps this one, but might not include the member that issued the token.
   *
   * The median would need no raise. But if a member has lost its counter, only the largest may exceed the last hold's.
   */
  async #agreeOnToken(deadline: number): Promise<FencingToken | undefined> {
    const { request, needed, callTimeoutMs, renewsLeases } = this.#context;
    this.#winners = this.#heldClaims;
    const token = this.#winners.reduce((max, { token: issued = 0n }) => (issued > max ? issued : max), 0n);
    this.#token = token;
    this.#floor = token;
    this.#awaitLateVotes();
    const slots = this.#slots.filter((slot) => slot.held);
    const raises = slots.map((slot) => slot.raise(token, deadline));
    const votes = await countVotes(raises, needed);
    if (votes.yes < needed) {
      await this.rollBack(Math.min(deadline, monotonicNow() + callTimeoutMs));
      if (votes.yes + votes.failed.size >= needed) throw noMajorityError(slots, needed, votes.failed, request.key);
      return undefined;
    }
    this.#isWon = true;
    if (!renewsLeases) {
      for (const claim of this.#heldClaims) claim.stopRenewing();
    }
    return this.token;
  }

  /** Lets the other members join, because a hold on a bare majority would not survive the loss of one member. */
  #awaitLateVotes(): void {
    for (const [index, slot] of this.#slots.entries()) {
      const vote = this.#votes[index];
      if (vote === undefined || slot.held) continue;
      this.#join(slot, vote).catch(async () => {
        // A healthy member misses the vote if the caller's deadline was near, or if earlier rounds were in the way.
        // The release only has to be over: the next attempt has its own claim, which a late release cannot end.
        await slot.released().catch(() => {});
        if (!slot.isFailing) this.#rejoin(slot);
      });
    }
  }

  #scheduleRetry(retries: number): void {
    const delayMs = retryDelaysMs[retries];
    if (delayMs === undefined || this.#isClosed || this.#slots.every((slot) => slot.held)) return;
    const next = (): void => this.#scheduleRetry(retries + 1);
    const retry = (): void => {
      this.#retryMissing().then(next, next);
    };
    this.#retryTimer = new DeadlineTimer(retry, { background: true });
    this.#retryTimer.set(monotonicNow() + delayMs);
  }

  async #retryMissing(): Promise<void> {
    const missing = this.#slots.filter((slot) => slot.canRejoin && !slot.isFailing);
    if (missing.length === 0 || this.token === undefined) return;
    // A hold that was ended by force must not regain a majority. Unlike a renewal, `raise` leaves the lease as it is.
    const checks = await Promise.all(this.holding.map(async ({ claim }) => claim.raise?.(this.#floor)));
    if (checks.includes(false) || this.isRevoked || this.checkMajorityDeadline() <= monotonicNow()) return;
    for (const slot of missing) this.#rejoin(slot);
  }

  #rejoin(slot: MemberSlot): void {
    if (!slot.canRejoin) return;
    const { request, callTimeoutMs } = this.#context;
    const vote = slot.tryAcquire({ ...request, ttl: this.#ttl }, monotonicNow() + callTimeoutMs);
    // The majority holds the lock without this member, so a failure to join is not an error.
    this.#join(slot, vote).catch(() => {});
  }

  async #join(slot: MemberSlot, vote: Promise<boolean>): Promise<void> {
    // A larger token may follow that of another holder, unless a majority has kept the lock all along.
    await slot.join(vote, (token) => token <= this.#token || this.checkMajorityDeadline() > monotonicNow());
    if (!slot.held) {
      this.#context.isContended = true;
      if (this.#retryTimer === undefined) this.#scheduleRetry(0);
    }
    if (!this.#context.renewsLeases) slot.held?.stopRenewing();
    await slot.raise(this.#floor);
  }

  #onMemberUncertain(reason: unknown): void {
    if (this.token === undefined) return;
    const { needed, lost } = this.#context;
    if (this.isRevoked || this.#heldClaims.filter((claim) => claim.checkCertain()).length < needed) lost?.abort(reason);
  }

  /**
   * Sends a request to each member that holds the lock. Resolves with true if a majority confirms, and with false if a
   * majority is impossible. Rejects if failed requests leave the outcome unknown.
   */
  async #sendToHolders(send: (slot: MemberSlot) => Promise<boolean>): Promise<boolean> {
    if (this.token === undefined) return false;
    const { request, needed } = this.#context;
    const slots = this.#slots.filter((slot) => slot.held !== undefined || slot.isJoining);
    const votes = await countVotes(slots.map(send), needed);
    if (votes.yes >= needed) return !this.#isClosed;
    if (votes.yes + votes.failed.size < needed) return false;
    throw noMajorityError(slots, needed, votes.failed, request.key);
  }
}
