import type { LockProvider, ProviderContext } from "../../contract/provider.js";
import { isLockError, isRetryable } from "../../errors/classify.js";
import { messageOf } from "../../errors/masked.js";
import { monotonicNow } from "../../time/clock.js";
import { noReplyError, withDeadline } from "../../time/with-deadline.js";
import { OutageThrottle } from "./outage-throttle.js";

/** The least time that a probe gets for its reply, and that a member may leave requests open before it is probed. */
const minProbeTimeoutMs = 1_000;

/** What this process knows about whether one member of a quorum responds. It affects waiting, but never safety. */
export class MemberHealth {
  readonly #name: string;
  readonly #provider: LockProvider;
  readonly #probeTimeoutMs: number;
  readonly #emit: ProviderContext["emit"];
  /** When a request first failed after the member's last reply. */
  #failingSince: number | undefined;
  /** When the first request was sent after the last one with a known outcome. */
  #unknownSince: number | undefined;
  readonly #throttle = new OutageThrottle();

  constructor(name: string, provider: LockProvider, memberTimeoutMs: number, emit: ProviderContext["emit"]) {
    this.#name = name;
    this.#provider = provider;
    this.#probeTimeoutMs = Math.max(memberTimeoutMs, minProbeTimeoutMs);
    this.#emit = emit;
  }

  /** True if a request has failed since the member last replied. */
  get isFailing(): boolean {
    return this.#failingSince !== undefined;
  }

  /**
   * Records a request, and probes the member if earlier ones have shown nothing. A short hold is released before its
   * request to a silent member can fail, so without the probe such a member could go unnoticed.
   */
  recordRequest(key: string, sentAt: number): void {
    this.#unknownSince ??= sentAt;
    if (sentAt - this.#unknownSince < this.#probeTimeoutMs) return;
    this.#unknownSince = sentAt;
    if (this.#provider.inspect) void this.#probe(key, sentAt);
  }

  recordReply(): void {
    this.#unknownSince = undefined;
    this.#failingSince = undefined;
  }

  recordFailure(sentAt: number, error: unknown): void {
    // An invalid option, a damaged key or a closed provider says nothing about the server.
    if (isLockError(error) && !isRetryable(error)) return;
    const now = monotonicNow();
    // One broken connection fails all requests in flight. The member is down only if a later request fails too.
    const isDown = this.#failingSince !== undefined && sentAt >= this.#failingSince;
    this.#unknownSince = undefined;
    this.#failingSince ??= now;
    if (!isDown) return;
    const shouldWarn = this.#throttle.record(this.#failingSince, now);
    if (!shouldWarn) return;
    const message = `The quorum cannot use ${this.#name} (${messageOf(error)}). Locks work only while a majority of the members responds, so check that server and its network.`;
    this.#emit({ code: "MEMBER_DOWN", message, error });
  }

  async #probe(key: string, sentAt: number): Promise<void> {
    const inspect = async () => this.#provider.inspect?.(key, { holdersOnly: true });
    try {
      await withDeadline(inspect, sentAt + this.#probeTimeoutMs, () => noReplyError(key, sentAt), { background: true });
      this.recordReply();
    } catch (error) {
      this.recordFailure(sentAt, error);
      // The next request probes again, because a renewal takes a whole ttl to fail.
      this.#unknownSince = sentAt;
    }
  }
}
