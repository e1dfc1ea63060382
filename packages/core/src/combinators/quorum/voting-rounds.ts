import type { ClaimRequest } from "../../contract/claim-request.js";
import type { FencingToken } from "../../contract/fencing-token.js";
import { monotonicNow } from "../../time/clock.js";
import { delay, settledWithin } from "../../time/delay.js";
import { countVotes } from "./count-votes.js";
import type { MemberSlot } from "./member-slot.js";
import { lastsLongEnough, majorityHolder, noMajorityError } from "./quorum-members.js";

/**
 * The maximum number of retries when competing claims split the vote. Retries use exponential backoff with full jitter.
 */
const maxRetries = 6;
/** The upper bound of the delay before the first retry. */
const initialBackoffMs = 10;

/**
 * The hold's token, `"split"` if competing claims each won a minority, or `undefined` if the lock was denied. A split
 * is `"undecided"` if the members that did not vote could have completed a majority.
 */
type Outcome = FencingToken | "split" | "undecided" | undefined;

/** One attempt on every member. */
interface Round {
  /** Each promise resolves with true if its member grants the lock. */
  readonly responses: readonly Promise<boolean>[];
  readonly sentAt: number;
  /** The monotonic time by which the members must respond. */
  readonly roundDeadline: number;
}

/** What `VotingRounds` needs from its `QuorumClaim`. */
interface VotingOptions {
  readonly request: ClaimRequest;
  /** The size of a majority. */
  readonly needed: number;
  /** The timeout for one request to one member. */
  readonly callTimeoutMs: number;
  /**
   * Resolves with true if the claim should wait for another client's turn instead of retrying. If this is set, a split
   * first round does not wait for an unresponsive member, because its grants would block that client in the meantime.
   * Retries do wait, since the member may be merely slow.
   */
  readonly giveWay: ((deadline: number) => Promise<boolean>) | undefined;
  isReleased(): boolean;
  /** Called when any member refuses an attempt, even if the majority grants it. */
  onRefused(): void;
  /**
   * Called synchronously when the lock is won, so that a release cannot run before the claim has recorded its token.
   */
  onWon(token: FencingToken): void;
}

/**
 * Acquires a quorum lock through rounds of voting. A round that does not win a majority is rolled back on every member.
 */
export class VotingRounds {
  #holder: string | undefined;
  readonly #slots: readonly MemberSlot[];
  readonly #needed: number;
  readonly #options: VotingOptions;

  constructor(slots: readonly MemberSlot[], options: VotingOptions) {
    this.#slots = slots;
    this.#needed = options.needed;
    this.#options = options;
  }

  /** The holder that a majority reported in the most recent lost round. */
  get holder(): string | undefined {
    return this.#holder;
  }

  /** Tries to acquire the lock. Has the same contract as `Claim.tryAcquire`. */
  begin(deadline: number): Promise<FencingToken | undefined> {
    return this.#retrySplitVotes(deadline, this.#runRound(deadline, 0));
  }

  /** Like `begin`, but for a first round whose requests have already been sent. */
  resume(first: Round, deadline: number): Promise<FencingToken | undefined> {
    return this.#retrySplitVotes(deadline, this.#decide(first, 0));
  }

  /** Retries while the vote is split, up to the retry limit or half of the time to the deadline. */
  async #retrySplitVotes(deadline: number, first: Promise<Outcome>): Promise<FencingToken | undefined> {
    // Start no retry after half of the time has passed, so that the last round has the other half for its replies. A
    // round that runs into the deadline would look like an outage.
    const lastRoundAt = (monotonicNow() + deadline) / 2;
    for (let round = 0; ; round++) {
      const outcome = await (round === 0 ? first : this.#runRound(deadline, round));
      if (outcome !== "split" && outcome !== "undecided") return outcome;
      if (outcome === "undecided" && (await this.#options.giveWay?.(lastRoundAt))) return undefined;
      const delayMs = initialBackoffMs * 2 ** round * Math.random();
      if (round === maxRetries || monotonicNow() + delayMs >= lastRoundAt) return undefined;
      await delay(delayMs, { background: false });
    }
  }

  async #runRound(deadline: number, round: number): Promise<Outcome> {
    if (this.#options.isReleased()) return undefined;
    const sentAt = monotonicNow();
    const roundDeadline = Math.min(deadline, sentAt + this.#options.callTimeoutMs);
    for (const slot of this.#slots) slot.replace();
    const responses = this.#slots.map((slot) => slot.tryAcquire(roundDeadline));
    return this.#decide({ responses, sentAt, roundDeadline }, round);
  }

  async #decide({ responses, sentAt, roundDeadline }: Round, round: number): Promise<Outcome> {
    const stopsAtSplit = round === 0 && this.#options.giveWay !== undefined;
    const votes = await countVotes(responses, this.#needed, sentAt, { stopsAtSplit });
    if (votes.no > 0) this.#options.onRefused();
    if (this.#options.isReleased()) return undefined;
    if (votes.yes < this.#needed) {
      this.#holder = majorityHolder(
        this.#slots.map(({ claim }) => claim.claim.holder),
        this.#needed,
      );
      await releaseAll(this.#slots, roundDeadline);
      // Throw only if fewer than a majority responded and the failed members could have completed a majority of grants.
      // The first condition is not enough: with an even number of members, denials from half of them are fewer than a
      // majority, but they already rule out a win.
      const isUnknown = votes.yes + votes.failed.size >= this.#needed;
      if (isUnknown && votes.yes + votes.no < this.#needed) throw this.#noMajorityError(this.#slots, votes.failed);
      // If no member granted the lock, another client holds it or is about to, so an immediate retry is pointless.
      if (votes.yes === 0) return undefined;
      return isUnknown ? "undecided" : "split";
    }
    // Release the attempts on the other members: a grant that arrives from now on is too late to join the hold.
    for (const slot of this.#slots) {
      if (!slot.isHeld) slot.replace();
    }
    if (lastsLongEnough(sentAt, this.#options.request.ttl)) return this.#raiseTokens();
    await releaseAll(this.#slots, roundDeadline);
    return undefined;
  }

  /**
   * Picks the largest of the members' tokens for the hold, and raises each granting member's token to that value. This
   * must happen before the caller gets the token: the next majority overlaps this one, but might not include the member
   * that issued the token.
   */
  async #raiseTokens(): Promise<FencingToken | undefined> {
    const slots = this.#slots.filter((slot) => slot.isHeld);
    const token = slots.reduce((max, { claim }) => (claim.token && claim.token > max ? claim.token : max), 0n);
    const votes = await countVotes(
      slots.map((slot) => slot.raise(token)),
      this.#needed,
    );
    if (this.#options.isReleased()) return undefined;
    if (votes.yes < this.#needed) {
      await releaseAll(this.#slots, monotonicNow() + this.#options.callTimeoutMs);
      if (votes.yes + votes.failed.size >= this.#needed) throw this.#noMajorityError(slots, votes.failed);
      return undefined;
    }
    this.#options.onWon(token);
    return token;
  }

  #noMajorityError(slots: readonly MemberSlot[], failed: ReadonlyMap<number, unknown>): Error {
    return noMajorityError(slots, this.#needed, failed, this.#options.request.key);
  }
}

/** Releases the claims on all members. Waits until `deadline` for the members that had granted the lock. */
export async function releaseAll(slots: readonly MemberSlot[], deadline: number): Promise<void> {
  const holding = slots.filter((slot) => slot.isHeld);
  for (const slot of slots) slot.replace();
  await settledWithin(
    Math.max(1, deadline - monotonicNow()),
    holding.flatMap((slot) => slot.pendingReleases()),
  );
}
