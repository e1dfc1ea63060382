import type { Claim } from "../../contract/claim.js";
import type { FencingToken } from "../../contract/fencing-token.js";
import { monotonicNow } from "../../time/clock.js";
import { delay } from "../../time/delay.js";
import type { RoundContext } from "./round-context.js";
import { type Awaited, Round } from "./round.js";

/**
 * The maximum number of retries when competing claims split the vote. A doubted majority gets one more. Retries use
 * exponential backoff with full jitter.
 */
const maxRetries = 6;
/** The upper bound of the delay before the first retry. */
const initialBackoffMs = 10;

/** Resolves with true if the claim should wait for another client's turn instead of retrying. */
export type GiveWay = (deadline: number) => Promise<boolean>;

/**
 * One call of a quorum claim's `tryAcquire`. Core may call again while an attempt that has timed out is still running.
 * The claim then ends that attempt, which takes its round away and keeps it from opening another.
 */
export class Attempt {
  readonly #context: RoundContext;
  readonly #deadline: number;
  #round: Round | undefined;
  #hasEnded = false;
  #retryAt: number | undefined;

  /** `round` is the last round of the previous attempt. */
  constructor(context: RoundContext, deadline: number, round: Round | undefined) {
    this.#context = context;
    this.#deadline = deadline;
    this.#round = round;
  }

  get round(): Round | undefined {
    return this.#round;
  }

  get retryAt(): number | undefined {
    return this.#retryAt;
  }

  /** Ends the attempt and returns its round, for which the caller is responsible from now on. */
  end(): Round | undefined {
    const round = this.#round;
    this.#round = undefined;
    this.#hasEnded = true;
    return round;
  }

  /** Confirms the hold of an earlier attempt. Releases all members if it has lost its majority. */
  async confirm(): Promise<FencingToken | undefined> {
    const deadline = Math.min(this.#deadline, monotonicNow() + this.#context.callTimeoutMs);
    const isHeld = await this.#round?.confirm(deadline);
    if (!isHeld) await this.#round?.rollBack(deadline);
    return this.#round?.token;
  }

  /** Repeats a split vote, but only once if `isBrief`. The claim's very first round uses `initialClaims`. */
  async vote(
    initialClaims: readonly Claim[],
    isBrief: boolean,
    giveWay: GiveWay | undefined,
  ): Promise<FencingToken | undefined> {
    // Start no retry after half of the time has passed, so that the last round has the other half for its replies. A
    // round that runs into the deadline would look like an outage.
    const lastRoundAt = (monotonicNow() + this.#deadline) / 2;
    for (let retries = 0; !this.#hasEnded; retries++) {
      const areUsable = this.#round === undefined && !initialClaims.some(({ lost }) => lost?.aborted);
      this.#round?.close();
      this.#round = new Round(this.#context);
      const awaited = awaitedMembers(retries, giveWay !== undefined);
      const outcome = await this.#round.vote(this.#deadline, awaited, areUsable ? initialClaims : undefined);
      if (typeof outcome !== "string") return this.#hasEnded ? undefined : outcome;
      if (outcome === "undecided" && (await giveWay?.(lastRoundAt))) break;
      const delayMs = initialBackoffMs * 2 ** retries * Math.random();
      // Doubted members need a unanimous vote, so claims can block each other in every round. A claim that had a
      // majority in its last round gets one more, by which time its rivals have usually given up.
      const retryLimit = isBrief ? 1 : maxRetries + (outcome === "doubted" ? 1 : 0);
      if (retries >= retryLimit || monotonicNow() + delayMs >= lastRoundAt) break;
      this.#retryAt = monotonicNow() + delayMs;
      await delay(delayMs, { background: false });
    }
    return undefined;
  }
}

/**
 * A round's grants block its rivals while it waits. If they all waited for a dead member, their rounds would overlap
 * and split again after every backoff.
 */
function awaitedMembers(retries: number, canGiveWay: boolean): Awaited {
  // The rival may be the waiter that has the turn.
  if (retries === 0 && canGiveWay) return "none";
  // A member that has failed may be back, and merely slow.
  return retries >= maxRetries ? "all" : "responsive";
}
