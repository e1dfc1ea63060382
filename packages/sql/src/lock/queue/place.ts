import { monotonicNow } from "@dlock/core/adapter";
import { type Turn, turns } from "../../families/contract/statements/leases.js";
import { type EnteringPlace, placeTtl } from "../../families/contract/statements/queue.js";
import { isReaderGroup } from "../leases/holder-group.js";
import type { QueueView } from "./queue-rows.js";

/** ms that a hand-off is taken to last, where nothing else tells. */
const handOff = 10;

/** ms of a hold in which the next claim does not look, but tries: this saves the hand-off a round trip. */
const shortHold = 16;

/** ms before the expected end of a short hold from which tries follow one another without a pause. A timer may be as late as this. */
const lastMoment = 2;

/** ms from a release until the next claim is taken to have the lease. */
const takeTime = 2;

/** Returns the longest pause (ms) between two looks of a claim behind so many others. */
const longestPause = (ahead: number): number => 100 + handOff * ahead;

/**
 * Returns the ms for which a lease has to stay free before a claim passes the others ahead of it: they may be dead. That is longer than
 * the pause of the first one.
 */
const patience = (ahead: number): number => (ahead === 0 ? 0 : Math.min(200 + 50 * ahead, 2_000));

/** The place of one claim in the queue of a lease. It decides when the claim looks again, and when it may take the lease. */
export class Place implements EnteringPlace {
  /** The stored key. */
  readonly key: string;
  readonly claim: string;
  ticket = "0";
  /** The last statement that wrote the row; `undefined`: there was none. Never rejects. */
  writing: Promise<unknown> | undefined;
  /** Set once the claim has left the queue. Never rejects. */
  left: Promise<void> | undefined;
  /** The number of places before this one, at the last look. */
  ahead = 0;
  /** How the claim may take the lease, by the last look. */
  #turn: Turn = turns.newcomer;
  /** Monotonic ms from which the row has to be written again. */
  #due = 0;
  /** The number of releases that have to come before the one which frees the lease for this claim. */
  #releases = 0;
  /** The queue at the first look. A version is the time of an acquisition, in µs. */
  #start: { readonly version: number; readonly ahead: number } | undefined;
  /** Monotonic ms until which tries take the place of looks. */
  #earlyUntil = 0;
  /** Monotonic ms at which the hold before this claim ends, if it lasts as long as those before it. */
  #expectedEnd = 0;
  /** An announcement has ended a wait without a look. Anybody can announce, so this happens once. */
  #hasTrusted = false;
  /** An announcement has said that the claim moves up to the front. This causes one look. */
  #hasHeardOfFront = false;
  /** The state of the lease, and since when (monotonic ms) it has been seen in this state. */
  #lease = { version: "", free: false, since: 0 };

  constructor(key: string, claim: string) {
    this.key = key;
    this.claim = claim;
  }

  get isInQueue(): boolean {
    return this.left === undefined;
  }

  /** The row has to be written. */
  get isDue(): boolean {
    return this.isInQueue && this.#due <= monotonicNow();
  }

  /** How the claim may take the lease now. */
  get turn(): Turn {
    if (!this.isInQueue) return turns.alone;
    return this.#turn === turns.beforeOthers && monotonicNow() < this.#earlyUntil ? turns.early : this.#turn;
  }

  /** The hold before this claim is expected to end before a timer would fire. */
  get isHoldEnding(): boolean {
    const left = this.#expectedEnd - monotonicNow();
    return left > 0 && left < lastMoment;
  }

  /** To be called with each statement that writes the row. */
  written(statement: Promise<unknown>): void {
    this.writing = statement.catch(() => {});
    this.#due = monotonicNow() + placeTtl / 3;
  }

  /** Returns the ms until the next look; 0: the claim should try. `isTold`: releases are announced. */
  see(view: QueueView, isTold: boolean): number {
    const now = monotonicNow();
    this.#note(view, now);
    const { free, since } = this.#lease;
    const left = free ? patience(this.ahead) - (now - since) : view.remaining;
    const isNext = this.ahead === 0 || left <= 0;
    // Others may come while the lease is still held.
    const isAlone = free && view.length === (view.places.has(this.claim) ? 1 : 0);
    this.#turn = !isNext ? turns.newcomer : isAlone ? turns.alone : turns.beforeOthers;
    if (left <= 0) return 0;
    if (!free) {
      // The attempt finds its own hold, or learns that it has to ask readers for precedence.
      if (view.holder === this.claim || isReaderGroup(view.holder)) return 0;
      if (isTold) return left;
      if (this.ahead === 0) this.#expect(view, now);
      if (this.turn === turns.early) return 0;
    }
    // The first one is late by an eighth of the hold at most. The others expect to wait as long as the first one has, and look a little
    // sooner. The second one has to know that it is first before the next hold ends.
    const holds = this.ahead === 1 ? 0.5 : 0.7 * this.ahead;
    const pause = this.ahead === 0 ? (now - since) / 8 : (holds * view.longestWait) / view.length;
    return Math.min(left, Math.max(1, pause), longestPause(this.ahead));
  }

  /** Counts a release that was announced. Returns what `Wait.hintDelay` says: some of those ahead may have left. */
  hearRelease(): number | undefined {
    const before = Math.max(0, this.#releases--);
    if (this.#turn !== turns.newcomer && !this.#hasTrusted) return void (this.#hasTrusted = true);
    if (before !== 1 || this.#hasHeardOfFront) return handOff * before;
    // A look during the next hold, so that none stands between its release and the try.
    this.#hasHeardOfFront = true;
    return takeTime;
  }

  /** A claim that has moved up to the front knows that the key is in demand, and how long it is held. */
  #expect({ version, age }: QueueView, now: number): void {
    if (!this.#start?.ahead) return;
    const period = (Number(version) - this.#start.version) / 1_000 / this.#start.ahead;
    this.#expectedEnd = now - age + period;
    this.#earlyUntil = this.#lease.since + shortHold;
  }

  #note({ version, remaining, length, places }: QueueView, now: number): void {
    const [own, free] = [places.get(this.claim), remaining <= 0];
    // Somebody has passed this place, or it has ended.
    if (own === undefined) this.#due = 0;
    else this.ticket = own.ticket;
    if (version !== this.#lease.version || free !== this.#lease.free) this.#lease = { version, free, since: now };
    const ahead = own?.ahead ?? length;
    this.#start ??= { version: Number(version), ahead };
    this.ahead = ahead;
    this.#releases = free ? ahead - 1 : ahead;
  }
}
