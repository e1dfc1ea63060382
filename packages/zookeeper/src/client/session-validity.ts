import { driftMargin } from "@dlock/core/adapter";

/** The time just before a request was sent. */
export interface SendTime {
  /** The monotonic time in milliseconds. */
  readonly at: number;
  /**
   * True if the machine has been suspended since then. The monotonic clock stops during a suspend, but the leader's
   * clock does not.
   */
  readonly suspendedSince: boolean;
}

interface AnsweredRequest {
  readonly sentAt: SendTime;
  readonly answeredAt: number;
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
  #timeout = 0;
  readonly #answered: AnsweredRequest[] = [];
  readonly #tickTime: number | undefined;

  /**
   * If the ensemble's tick time is unknown, it is assumed to be half the session timeout, which is the longest tick
   * that the servers' default limits allow.
   */
  constructor(tickTime: number | undefined) {
    this.#tickTime = tickTime;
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
    return this.#renewedAt.at + this.#timeout - driftMargin(this.#timeout);
  }

  /** Records that the leader restarted the session's timeout after `sentAt`, as it does on every connect. */
  renewed(sentAt: SendTime, timeout: number): void {
    if (this.#renewedAt !== undefined && !this.isSuspended && this.#renewedAt.at >= sentAt.at) return;
    this.#renewedAt = sentAt;
    this.#timeout = timeout;
  }

  /** Records a reply from any server as a candidate for request A. */
  answered(sentAt: SendTime, answeredAt: number, timeout: number): void {
    const last = this.#answered.at(-1);
    if (last !== undefined && sentAt.at - last.sentAt.at < timeout / 50) return;
    this.#answered.push({ sentAt, answeredAt });
    while (this.#answered[0] !== undefined && this.#answered[0].sentAt.at < sentAt.at - timeout) this.#answered.shift();
  }

  /** Records a successful request through the leader (request B), which may prove an earlier renewal. */
  confirmed(sentAt: SendTime, timeout: number): void {
    // Half a tick is enough in theory, but the leader may be late. Allow a whole tick unless that would use up too much
    // of the timeout.
    const gap = Math.min(this.#tickTime ?? Number.POSITIVE_INFINITY, Math.max(timeout / 4, (this.#tickTime ?? 0) / 2));
    const reported = this.#answered.findLastIndex(({ answeredAt }) => answeredAt <= sentAt.at - gap);
    const request = this.#answered[reported];
    if (request !== undefined) this.renewed(request.sentAt, timeout);
    this.#answered.splice(0, reported);
  }
}
