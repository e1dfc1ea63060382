import { monotonicNow } from "@dlock/core/adapter";

/** A connection is closed if the server takes longer than this to reply. */
export const replyTimeoutMs = 3_000;

/** After this much idle time, a proxy or firewall may have silently dropped the connection. */
const longIdleMs = 20_000;
/** The shorter timeout for the first reply after such an idle period. */
const afterIdleTimeoutMs = 1_000;

export function replyTimeoutError(): Error {
  return new Error("the server did not answer in time");
}

/** Detects an unresponsive server, with one timer per connection instead of one per command. */
export class ReplyTimer {
  readonly #timeoutMs: number;
  readonly #onTimeout: () => void;
  #pendingReplies = 0;
  /** The start of the current wait: when data last arrived, or when a command was sent on an idle connection. */
  #waitingSince = monotonicNow();
  #nextTimeoutMs: number;
  #isRunning = false;

  /**
   * Calls `onTimeout` when a reply is outstanding and no data has arrived for `timeoutMs`. The timeout is shorter after
   * a long idle period.
   */
  constructor(timeoutMs: number, onTimeout: () => void) {
    this.#timeoutMs = timeoutMs;
    this.#nextTimeoutMs = timeoutMs;
    this.#onTimeout = onTimeout;
  }

  /** The number of commands that await a reply. */
  get pendingReplies(): number {
    return this.#pendingReplies;
  }

  recordSend(commands = 1): void {
    this.#pendingReplies += commands;
    if (this.#pendingReplies > commands) return;
    const now = monotonicNow();
    if (now - this.#waitingSince > longIdleMs) this.#nextTimeoutMs = Math.min(afterIdleTimeoutMs, this.#timeoutMs);
    this.#waitingSince = now;
    if (!this.#isRunning) this.#scheduleCheck(this.#nextTimeoutMs);
  }

  /** Pub/Sub messages are also reported here, so there can be more replies than commands. */
  recordReply(): void {
    if (this.#pendingReplies > 0) this.#pendingReplies -= 1;
    this.recordData();
  }

  /** Restarts the timeout on a partial reply, because a large reply may take longer than the timeout to arrive. */
  recordData(): void {
    this.#nextTimeoutMs = this.#timeoutMs;
    if (this.#pendingReplies > 0) this.#waitingSince = monotonicNow();
  }

  #scheduleCheck(delayMs: number): void {
    this.#isRunning = true;
    // After an event loop stall, the reply may already be in the socket. `setImmediate` lets Node read it first.
    setTimeout(() => setImmediate(() => this.#check()), delayMs).unref();
  }

  #check(): void {
    this.#isRunning = false;
    if (this.#pendingReplies === 0) return;
    const remainingMs = this.#waitingSince + this.#nextTimeoutMs - monotonicNow();
    if (remainingMs > 0) this.#scheduleCheck(remainingMs);
    else this.#onTimeout();
  }
}
