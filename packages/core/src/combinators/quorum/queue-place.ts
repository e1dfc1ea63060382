import type { ClaimRequest } from "../../contract/claim-request.js";
import { queueKeyOf, queueTag } from "../../contract/mark-key.js";
import type { LockProvider } from "../../contract/provider.js";
import type { Signal } from "../../contract/signal.js";
import { monotonicNow } from "../../time/clock.js";
import { DeadlineTimer } from "../../time/deadline-timer.js";
import { backoff, delay, settledWithin } from "../../time/delay.js";
import { onAbort } from "../../time/on-abort.js";
import { pollDelay } from "../../time/poll-delay.js";
import { MemberClaim, newClaim } from "../member-claim.js";
import type { QueueDirectory } from "./queue-directory.js";

/** The lease of a turn. Only a waiter restarts it, so a long, crashed or evicted holder does not block the queue. */
const maxTurnTtlMs = 1_000;
/** A turn is as short as the lock's ttl, but has to outlast the delay between two polls. */
const minTurnTtlMs = 250;
/** How often a waiter checks that the host still responds, and the longest that it waits for the response. */
const hostCheckMs = 500;
/** A waiter tries the quorum out of turn after one to two times this long, in case the queue is stuck. */
const minPatienceMs = 2_000;
const maxPollDelayMs = 200;
/**
 * The waiter with the turn is woken by the release, so it votes only in case the release has missed the host. It does
 * so after this share of its wait so far. Together with a slow check of the host, the longest delay is four seconds.
 */
const voteDelayShare = 0.2;
const maxVoteDelayMs = 3_500;
const withoutRenewal = { keepAlive: false };

/**
 * One waiter's place in the queue of a quorum lock. The queue is an ordinary FIFO lock with a key of its own on one
 * member, the host. The waiter that holds it has the turn to try the quorum.
 *
 * The queue only decides when a waiter tries. It grants nothing, so its failures cost order and time but never safety,
 * and no method rejects.
 */
export class QueuePlace {
  readonly #directory: QueueDirectory;
  readonly #request: ClaimRequest;
  readonly #callTimeoutMs: number;
  readonly #turnTtlMs: number;
  readonly #since = monotonicNow();
  #entry: { readonly host: LockProvider; readonly claim: MemberClaim } | undefined;
  /** The request in flight. An aborted wait leaves it behind, and a claim must not have two. */
  #refreshing: Promise<void> | undefined;
  #wait: AbortController | undefined;
  #polls = 0;
  #hasLeft = false;

  constructor(directory: QueueDirectory, request: ClaimRequest, callTimeoutMs: number) {
    this.#directory = directory;
    this.#request = request;
    this.#callTimeoutMs = Math.min(callTimeoutMs, hostCheckMs);
    this.#turnTtlMs = Math.max(minTurnTtlMs, Math.min(request.ttl, maxTurnTtlMs));
  }

  /** True if another client had the turn when the host last responded. */
  get isBehind(): boolean {
    return this.#entry !== undefined && this.#entry.claim.token === undefined;
  }

  /** Joins the queue, takes the turn if it has come, or restarts its lease. Gives up the place if the host fails. */
  refresh(deadline: number = Number.POSITIVE_INFINITY): Promise<void> {
    this.#refreshing ??= this.#askHost(deadline).finally(() => {
      this.#refreshing = undefined;
    });
    return this.#refreshing;
  }

  /** Has the same contract as `Claim.waitTurn`. */
  async waitTurn(signal: Signal): Promise<void> {
    if (signal.aborted || this.#hasLeft) return;
    const wait = new AbortController();
    this.#wait = wait;
    const aborted = new Promise((resolve) => wait.signal.addEventListener("abort", resolve));
    const stopListening = onAbort(signal, () => wait.abort());
    await Promise.race([this.#waitUntilDue(wait.signal), aborted]);
    stopListening();
    // A watcher may still be waiting, and its timer would keep the process alive.
    wait.abort("the wait has ended");
    this.#wait = undefined;
  }

  /** Leaves the queue or passes the turn on, in the background. */
  leave(): void {
    this.#hasLeft = true;
    this.#wait?.abort();
    this.#dropEntry();
  }

  async #askHost(deadline: number): Promise<void> {
    const { host } = this.#directory;
    if (this.#entry?.host !== host) this.#dropEntry();
    if (host === undefined || this.#hasLeft) return;
    const { key, mode } = this.#request;
    try {
      this.#entry ??= { host, claim: this.#claimOn(host, queueKeyOf(key), mode) };
      await this.#entry.claim.tryAcquire(Math.min(deadline, monotonicNow() + this.#callTimeoutMs), withoutRenewal);
    } catch {
      // A caller's short deadline says nothing about the host.
      if (monotonicNow() < deadline) this.#directory.recordFailure(host);
      this.#dropEntry();
    }
  }

  async #waitUntilDue(signal: Signal): Promise<void> {
    if (!this.isBehind) await this.refresh();
    const entry = this.#entry;
    if (signal.aborted) return;
    if (entry === undefined) return this.#pause(signal);
    try {
      if (this.isBehind) await this.#waitInQueue(entry.claim, signal);
      else await this.#waitForRelease(entry.host, signal);
    } catch {
      this.#directory.recordFailure(entry.host);
      this.#dropEntry();
    }
  }

  async #waitInQueue(claim: MemberClaim, signal: Signal): Promise<void> {
    const patientUntil = monotonicNow() + minPatienceMs * (1 + Math.random());
    for (let checks = 0; this.isBehind && this.#entry?.claim === claim && monotonicNow() < patientUntil; checks++) {
      const startedAt = monotonicNow();
      // Most waits end before their first check, and must not use up the process's polling rate.
      await waitTurnWithin(checks === 0 ? hostCheckMs : pollDelay(hostCheckMs), claim, signal);
      // A host that keeps waking the waiter early must not make it spin.
      if (checks > 1 && monotonicNow() - startedAt < 1) await this.#pause(signal);
      if (signal.aborted) return;
      await this.refresh();
    }
  }

  /**
   * Waits for a holder that has no turn to pass on, by queueing for the lock itself on the host. The release then wakes
   * this waiter. It also makes the host refuse the holder's next attempt, which is how a client that keeps winning
   * learns of the queue without a request of its own. The claim is a reader, so that it does not block other readers.
   */
  async #waitForRelease(host: LockProvider, signal: Signal): Promise<void> {
    const watcher = this.#claimOn(host, this.#request.key, "shared");
    const stopListening = onAbort(signal, () => {
      void watcher.release();
    });
    try {
      const token = await watcher.tryAcquire(monotonicNow() + this.#callTimeoutMs, withoutRenewal);
      if (token === undefined) return await this.#keepTurnUntilWoken(watcher, signal);
    } finally {
      stopListening();
      void watcher.release();
    }
    await this.#pause(signal);
  }

  /** Restarts the turn's lease while the watcher waits. It ends early if the host fails or the turn has passed on. */
  async #keepTurnUntilWoken(watcher: MemberClaim, signal: Signal): Promise<void> {
    const entry = this.#entry;
    const voteDelayMs = Math.min(voteDelayShare * (monotonicNow() - this.#since), maxVoteDelayMs);
    const woken = waitTurnWithin(pollDelay(Math.max(maxPollDelayMs, voteDelayMs)), watcher, signal);
    while (!(await settledWithin(Math.max(maxPollDelayMs, this.#turnTtlMs / 2), [woken]))) {
      await this.refresh();
      if (this.#entry !== entry || this.isBehind) return;
    }
    await woken;
  }

  #pause(signal: Signal): Promise<void> {
    this.#polls += 1;
    return delay(pollDelay(backoff(this.#polls, maxPollDelayMs)), { background: false, signal });
  }

  #claimOn(host: LockProvider, key: string, mode: ClaimRequest["mode"]): MemberClaim {
    // With the caller's owner, `inspect` and `forceRelease` would take the claim for a part of that owner's hold.
    const request = { ...this.#request, key, mode, owner: queueTag, ttl: this.#turnTtlMs, join: true };
    const options = { callTimeoutMs: this.#callTimeoutMs, onUncertain: () => {} };
    return new MemberClaim(newClaim(host, request), request, options);
  }

  #dropEntry(): void {
    void this.#entry?.claim.release();
    this.#entry = undefined;
  }
}

async function waitTurnWithin(timeoutMs: number, claim: MemberClaim, signal: Signal): Promise<void> {
  if (signal.aborted) return;
  const wait = new AbortController();
  const timer = new DeadlineTimer(() => wait.abort(), { background: false });
  timer.set(monotonicNow() + timeoutMs);
  const stopListening = onAbort(signal, () => wait.abort());
  try {
    await claim.waitTurn(wait.signal);
  } finally {
    timer.clear();
    stopListening();
  }
}
