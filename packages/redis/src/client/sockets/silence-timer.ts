import { monotonicNow } from "@dlock/core/adapter";

/** A connection is closed if the server takes longer than this to reply. */
export const silenceTimeout = 3_000;

/** After this much idle time, a proxy or firewall may have silently dropped the connection. */
const longIdle = 20_000;
/** The shorter timeout for the first reply after such an idle period. */
const firstAnswerTimeout = 1_000;

export function silenceError(): Error {
  return new Error("the server did not answer in time");
}

/** Detects an unresponsive server, with one timer per connection instead of one per command. */
export class SilenceTimer {
  readonly #limit: number;
  readonly #silent: () => void;
  #unanswered = 0;
  /** The start of the current wait: when data last arrived, or when a command was sent on an idle connection. */
  #since = monotonicNow();
  #patience: number;
  #running = false;

  /**
   * Calls `onTimeout` when a reply is outstanding and no data has arrived for `timeoutMs`. The timeout is shorter after
   * a long idle period.
   */
  constructor(limit: number, silent: () => void) {
    this.#limit = limit;
    this.#patience = limit;
    this.#silent = silent;
  }

  /** The number of commands that await a reply. */
  get unanswered(): number {
    return this.#unanswered;
  }

  asked(commands = 1): void {
    this.#unanswered += commands;
    if (this.#unanswered > commands) return;
    const now = monotonicNow();
    if (now - this.#since > longIdle) this.#patience = Math.min(firstAnswerTimeout, this.#limit);
    this.#since = now;
    if (!this.#running) this.#checkIn(this.#patience);
  }

  /** Pub/Sub messages are also reported here, so there can be more replies than commands. */
  answered(): void {
    if (this.#unanswered > 0) this.#unanswered -= 1;
    this.heard();
  }

  /** Restarts the timeout on a partial reply, because a large reply may take longer than the timeout to arrive. */
  heard(): void {
    this.#patience = this.#limit;
    if (this.#unanswered > 0) this.#since = monotonicNow();
  }

  #checkIn(ms: number): void {
    this.#running = true;
    // After an event loop stall, the reply may already be in the socket. `setImmediate` lets Node read it first.
    setTimeout(() => setImmediate(() => this.#check()), ms).unref();
  }

  #check(): void {
    this.#running = false;
    if (this.#unanswered === 0) return;
    const left = this.#since + this.#patience - monotonicNow();
    if (left > 0) this.#checkIn(left);
    else this.#silent();
  }
}
