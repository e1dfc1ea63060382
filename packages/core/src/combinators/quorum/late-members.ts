import type { Claim } from "../../contract/claim.js";
import type { FencingToken } from "../../contract/fencing-token.js";
import { monotonicNow } from "../../time/clock.js";
import { DeadlineTimer } from "../../time/deadline-timer.js";
import type { MemberSeat } from "./member-seat.js";
import type { RoundContext } from "./round-context.js";

/** The pauses before a hold asks again for the members that refused it. The loser of a race soon frees them. */
const retryDelaysMs: readonly number[] = [50, 100, 200, 400, 800];

/** What the late members need to know about their `Round`. */
interface RoundState {
  readonly token: FencingToken | undefined;
  readonly agreedToken: FencingToken;
  readonly floor: FencingToken;
  readonly ttl: number;
  readonly isClosed: boolean;
  readonly isRevoked: boolean;
  readonly holding: readonly { readonly claim: Claim }[];
  checkMajorityDeadline(): number;
}

/** Adds the remaining members to a won round, because a hold on a bare majority would not survive the loss of one. */
export class LateMembers {
  readonly #context: RoundContext;
  readonly #round: RoundState;
  readonly #seats: readonly MemberSeat[];
  #retryTimer: DeadlineTimer | undefined;

  constructor(context: RoundContext, round: RoundState, seats: readonly MemberSeat[]) {
    this.#context = context;
    this.#round = round;
    this.#seats = seats;
  }

  /** `votes` is by member. */
  awaitVotes(votes: readonly Promise<boolean>[]): void {
    for (const [index, seat] of this.#seats.entries()) {
      const vote = votes[index];
      if (vote === undefined || seat.held) continue;
      this.#join(seat, vote).catch(async () => {
        // A healthy member misses the vote if the caller's deadline was near, or if earlier rounds were in the way.
        // The release only has to be over: the next attempt has its own claim, which a late release cannot end.
        await seat.released().catch(() => {});
        if (!seat.isFailing) this.#rejoin(seat);
      });
    }
  }

  rejoinAll(): void {
    for (const seat of this.#seats) this.#rejoin(seat);
  }

  cancelRetry(): void {
    this.#retryTimer?.clear();
  }

  #scheduleRetry(retries: number): void {
    const delayMs = retryDelaysMs[retries];
    if (delayMs === undefined || this.#round.isClosed || this.#seats.every((seat) => seat.held)) return;
    const next = (): void => this.#scheduleRetry(retries + 1);
    const retry = (): void => {
      this.#retryMissing().then(next, next);
    };
    this.#retryTimer = new DeadlineTimer(retry, { background: true });
    this.#retryTimer.set(monotonicNow() + delayMs);
  }

  async #retryMissing(): Promise<void> {
    const missing = this.#seats.filter((seat) => seat.canRejoin && !seat.isFailing);
    if (missing.length === 0 || this.#round.token === undefined) return;
    // A hold that was ended by force must not regain a majority. Unlike a renewal, `raise` leaves the lease as it is.
    const checks = await Promise.all(this.#round.holding.map(async ({ claim }) => claim.raise?.(this.#round.floor)));
    const wasEnded = checks.includes(false) || this.#round.isRevoked;
    if (wasEnded || this.#round.checkMajorityDeadline() <= monotonicNow()) return;
    for (const seat of missing) this.#rejoin(seat);
  }

  #rejoin(seat: MemberSeat): void {
    if (!seat.canRejoin) return;
    const { request, callTimeoutMs } = this.#context;
    const vote = seat.tryAcquire({ ...request, ttl: this.#round.ttl }, monotonicNow() + callTimeoutMs);
    // The majority holds the lock without this member, so a failure to join is not an error.
    this.#join(seat, vote).catch(() => {});
  }

  async #join(seat: MemberSeat, vote: Promise<boolean>): Promise<void> {
    // A larger token may follow that of another holder, unless a majority has kept the lock all along.
    await seat.join(
      vote,
      (token) => token <= this.#round.agreedToken || this.#round.checkMajorityDeadline() > monotonicNow(),
    );
    if (!seat.held) {
      this.#context.isContended = true;
      if (this.#retryTimer === undefined) this.#scheduleRetry(0);
    }
    if (!this.#context.renewsLeases) seat.held?.stopRenewing();
    await seat.raise(this.#round.floor);
  }
}
