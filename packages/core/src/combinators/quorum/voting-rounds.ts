import type { ClaimRequest } from "../../contract/claim-request.js";
import type { FencingToken } from "../../contract/fencing-token.js";
import { monotonicNow } from "../../time/clock.js";
import { delay, settledWithin } from "../../time/delay.js";
import { countVotes } from "./count-votes.js";
import type { MemberSlot } from "./member-slot.js";
import { lastsLongEnough, majorityHolder, noMajority } from "./quorum-members.js";

/** The most rounds after the first one, when several claims split the votes. The pauses between them grow. */
const moreRounds = 6;
/** ms of the first pause, at most. */
const firstPause = 10;

type Outcome = FencingToken | "split" | undefined;

/** One question to all members. */
interface Round {
  /** True for a member that grants the lock. */
  readonly answers: readonly Promise<boolean>[];
  /** Monotonic ms. */
  readonly askedAt: number;
  /** Monotonic ms until which the members may answer. */
  readonly limit: number;
}

/** What the rounds know of the claim that they vote on. */
interface VotingTerms {
  readonly request: ClaimRequest;
  /** The number of members that are a majority. */
  readonly needed: number;
  /** ms that one call to one member may take. */
  readonly callTimeout: number;
  isReleased(): boolean;
  /** Called as soon as the claim holds the lock, so that no release comes in between. */
  won(token: FencingToken): void;
}

/** Takes the lock of a quorum by rounds of votes. A round without a majority is undone at every member. */
export class VotingRounds {
  /** The owner that a majority named in the last round that was lost. */
  holder: string | undefined;
  readonly #slots: readonly MemberSlot[];
  readonly #needed: number;
  readonly #terms: VotingTerms;

  constructor(slots: readonly MemberSlot[], terms: VotingTerms) {
    this.#slots = slots;
    this.#needed = terms.needed;
    this.#terms = terms;
  }

  /** Settles as `tryAcquire` of a claim does. */
  begin(deadline: number): Promise<FencingToken | undefined> {
    return this.#rounds(deadline, this.#round(deadline));
  }

  /** Like `begin`, where the members were asked already for the first round. */
  resume(first: Round, deadline: number): Promise<FencingToken | undefined> {
    return this.#rounds(deadline, this.#decide(first));
  }

  /** Votes again as long as the votes are split. */
  async #rounds(deadline: number, first: Promise<Outcome>): Promise<FencingToken | undefined> {
    // A round that the deadline cuts off looks like an outage, so the last one keeps half of the time for its replies.
    const lastRoundAt = (monotonicNow() + deadline) / 2;
    for (let round = 0; ; round++) {
      const outcome = await (round === 0 ? first : this.#round(deadline));
      if (outcome !== "split") return outcome;
      const pause = firstPause * 2 ** round * Math.random();
      if (round === moreRounds || monotonicNow() + pause >= lastRoundAt) return undefined;
      await delay(pause, { background: false });
    }
  }

  async #round(deadline: number): Promise<Outcome> {
    if (this.#terms.isReleased()) return undefined;
    const askedAt = monotonicNow();
    const limit = Math.min(deadline, askedAt + this.#terms.callTimeout);
    for (const slot of this.#slots) slot.replace();
    return this.#decide({ answers: this.#slots.map((slot) => slot.ask(limit)), askedAt, limit });
  }

  async #decide({ answers, askedAt, limit }: Round): Promise<Outcome> {
    const votes = await countVotes(answers, this.#needed, askedAt);
    if (this.#terms.isReleased()) return undefined;
    if (votes.yes < this.#needed) {
      this.holder = majorityHolder(
        this.#slots.map(({ claim }) => claim.claim.holder),
        this.#needed,
      );
      await giveUpAll(this.#slots, limit);
      // Of an even number of members, fewer than a majority can refuse.
      const isUnknown = votes.yes + votes.failed.size >= this.#needed;
      if (isUnknown && votes.yes + votes.no < this.#needed) throw this.#noMajority(this.#slots, votes.failed);
      // Without any grant there is a holder, or somebody will soon be one.
      return votes.yes > 0 ? "split" : undefined;
    }
    // An answer that comes after this is too late.
    for (const slot of this.#slots) if (!slot.held) slot.replace();
    if (lastsLongEnough(askedAt, this.#terms.request.ttl)) return this.#raiseTokens();
    await giveUpAll(this.#slots, limit);
    return undefined;
  }

  /**
   * Chooses the token of a hold that was won, the largest of all, and makes every later token of the members larger. This comes before
   * anybody sees the token: the next majority shares a member with this one, but perhaps not the one that gave it.
   */
  async #raiseTokens(): Promise<FencingToken | undefined> {
    const slots = this.#slots.filter((slot) => slot.held);
    const token = slots.reduce((most, { claim }) => (claim.token && claim.token > most ? claim.token : most), 0n);
    const votes = await countVotes(
      slots.map((slot) => slot.raise(token)),
      this.#needed,
    );
    if (this.#terms.isReleased()) return undefined;
    if (votes.yes < this.#needed) {
      await giveUpAll(this.#slots, monotonicNow() + this.#terms.callTimeout);
      if (votes.yes + votes.failed.size >= this.#needed) throw this.#noMajority(slots, votes.failed);
      return undefined;
    }
    this.#terms.won(token);
    return token;
  }

  #noMajority(slots: readonly MemberSlot[], failed: ReadonlyMap<number, unknown>): Error {
    return noMajority(slots, this.#needed, failed, this.#terms.request.key);
  }
}

/** Gives up all claims to members. Waits until `until` (monotonic ms) for those that held the lock. */
export async function giveUpAll(slots: readonly MemberSlot[], until: number): Promise<void> {
  const holding = slots.filter((slot) => slot.held);
  for (const slot of slots) slot.replace();
  await settledWithin(
    Math.max(1, until - monotonicNow()),
    holding.flatMap((slot) => slot.left()),
  );
}
