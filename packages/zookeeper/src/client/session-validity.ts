import { driftMargin, type Instant } from "@dlock/core/adapter";

/** The time just before a request was sent. */
export type SendTime = Pick<Instant, "at" | "suspendedSince">;

/**
 * For this fraction of the session timeout, a request through the leader counts as fresh. It is a fifth of the time
 * between two heartbeats.
 */
const freshFraction = 1 / 60;

interface CompletedRequest {
  readonly sentAt: SendTime;
  readonly repliedAt: number;
}

/**
 * Computes the time until which a session is guaranteed to be alive.
 *
 * Only the leader expires sessions. A follower reports its clients' activity to the leader every half tick, and not at
 * all during a partition. A single reply therefore does not prove that the session was renewed, even if the request
 * went through the leader.
 *
 * The proof takes two requests, A and B. A's reply arrived more than half a tick before B was sent, and B went through
 * the leader. The follower must then have reported A, so the session lives for one timeout from when A was sent.
 */
export class SessionValidity {
  #renewedAt: SendTime | undefined;
  #timeoutMs = 0;
  /** When the last successful request through the leader was sent. */
  #leaderAskedAt = Number.NEGATIVE_INFINITY;
  readonly #completed: CompletedRequest[] = [];
  readonly #tickTimeMs: number | undefined;

  /**
   * If the ensemble's tick time is unknown, it is assumed to be half the session timeout, which is the longest tick
   * that the servers' default limits allow.
   */
  constructor(tickTimeMs: number | undefined) {
    this.#tickTimeMs = tickTimeMs;
  }

  /**
   * True if the machine has been suspended since the last proven renewal, so the session's remaining time is unknown.
   */
  get isSuspended(): boolean {
    return this.#renewedAt?.suspendedSince === true;
  }

  /** The monotonic time until which the session is guaranteed to be alive, or `-Infinity` if there is no guarantee. */
  get until(): number {
    if (this.#renewedAt === undefined || this.isSuspended) return Number.NEGATIVE_INFINITY;
    return this.#renewedAt.at + this.#timeoutMs - driftMargin(this.#timeoutMs);
  }

  /** True if the leader has only just replied, so that another request through it would add little to `until`. */
  isFresh(now: number): boolean {
    return now - this.#leaderAskedAt <= this.#timeoutMs * freshFraction;
  }

  /** Records that the leader restarted the session's timeout after `sentAt`, as it does on every connect. */
  recordRenewal(sentAt: SendTime, timeoutMs: number): void {
    if (this.#renewedAt !== undefined && !this.isSuspended && this.#renewedAt.at >= sentAt.at) return;
    this.#renewedAt = sentAt;
    this.#timeoutMs = timeoutMs;
  }

  /** Records a reply from any server as a candidate for request A. */
  recordReply(sentAt: SendTime, repliedAt: number, timeoutMs: number): void {
    const last = this.#completed.at(-1);
    if (last !== undefined && sentAt.at - last.sentAt.at < timeoutMs / 50) return;
    this.#completed.push({ sentAt, repliedAt });
    while (this.#completed[0] !== undefined && this.#completed[0].sentAt.at < sentAt.at - timeoutMs) {
      this.#completed.shift();
    }
  }

  /** Records a successful request through the leader (request B), which may prove an earlier renewal. */
  recordLeaderReply(sentAt: SendTime, timeoutMs: number): void {
    this.#leaderAskedAt = sentAt.at;
    // Half a tick is enough in theory, but the leader may be late. Allow a whole tick unless that would use up too much
    // of the timeout.
    const gapMs = Math.min(
      this.#tickTimeMs ?? Number.POSITIVE_INFINITY,
      Math.max(timeoutMs / 4, (this.#tickTimeMs ?? 0) / 2),
    );
    const reportedIndex = this.#completed.findLastIndex(({ repliedAt }) => repliedAt <= sentAt.at - gapMs);
    const request = this.#completed[reportedIndex];
    if (request !== undefined) this.recordRenewal(request.sentAt, timeoutMs);
    this.#completed.splice(0, reportedIndex);
  }
}
