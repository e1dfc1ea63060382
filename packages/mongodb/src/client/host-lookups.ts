import dns from "node:dns";
import type { LookupFunction } from "node:net";
import { monotonicNow } from "@dlock/core/adapter";

/** A faster lookup fits into every timeout, so its answer is not reused and its time is not counted. */
const slowLookupMs = 1_000;
/** Long enough to open the connections of one call, and shorter than the usual TTL of a DNS record. */
const reuseMs = 10_000;

type Answer = Parameters<Parameters<LookupFunction>[2]>;

/**
 * Resolves host names for the driver. A lookup takes five seconds while the first name server is down, and the driver
 * makes one for its monitor and another for each connection. This class reuses a slow answer, and measures the delay
 * so that timeouts can exclude it.
 */
export class HostLookups {
  readonly #answers = new Map<string, Promise<Answer>>();
  #pendingCount = 0;
  #pendingSince = 0;
  #pastDelayMs = 0;

  /** The total time for which slow lookups have been pending. */
  get delayMs(): number {
    const currentMs = this.#pendingCount > 0 ? monotonicNow() - this.#pendingSince : 0;
    return this.#pastDelayMs + (currentMs >= slowLookupMs ? currentMs : 0);
  }

  /** The option `lookup` of `net.connect`. */
  readonly lookup: LookupFunction = (host, options, callback) => {
    const question = JSON.stringify([host, options]);
    const answer = this.#answers.get(question) ?? this.#ask(question, host, options);
    void answer.then((result) => callback(...result));
  };

  #ask(question: string, host: string, options: dns.LookupOptions): Promise<Answer> {
    const askedAt = monotonicNow();
    const answer = new Promise<Answer>((resolve) => {
      dns.lookup(host, options, (...result) => resolve(result));
    }).catch((error: unknown): Answer => [error as Error, []]);
    this.#answers.set(question, answer);
    if (this.#pendingCount === 0) this.#pendingSince = askedAt;
    this.#pendingCount += 1;
    void answer.then(() => {
      if (this.#pendingCount === 1) this.#pastDelayMs = this.delayMs;
      this.#pendingCount -= 1;
      if (monotonicNow() - askedAt < slowLookupMs) this.#answers.delete(question);
      else setTimeout(() => this.#answers.delete(question), reuseMs).unref();
    });
    return answer;
  }
}
