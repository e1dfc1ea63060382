import { monotonicNow } from "@dlock/core/adapter";
import type { HostLookups } from "@dlock/core/tls";
import type { LookUp } from "../families/contract/driver/server-driver.js";

/**
 * A lookup extends the attempt's deadline by at most this long. By then, a resolver has given up on all its servers.
 */
const maxLookupMs = 30_000;

/** The arguments with which `dns.lookup` called back. */
type Answer = readonly unknown[];

/** The DNS lookup of one connection attempt. Its duration does not count against the time for connecting. */
export class AttemptLookup {
  readonly #lookups: HostLookups;
  #known: { readonly host: string; readonly answer: Promise<Answer> } | undefined;
  #startedAt: number | undefined;
  #endedAt: number | undefined;

  constructor(lookups: HostLookups) {
    this.#lookups = lookups;
  }

  /**
   * Resolves the host once and reuses the answer, because a later request to cancel a statement must reach the same
   * server as the connection.
   */
  readonly lookUp: LookUp = (host, options, callback) => {
    if (this.#known?.host !== host) this.#known = { host, answer: this.#resolve(host, options) };
    this.#known.answer.then((answer) => callback(...answer), callback);
  };

  /** How long the lookup has taken so far. */
  get elapsedMs(): number {
    if (this.#startedAt === undefined) return 0;
    return Math.min((this.#endedAt ?? monotonicNow()) - this.#startedAt, maxLookupMs);
  }

  async #resolve(host: string, options: object): Promise<Answer> {
    this.#startedAt ??= monotonicNow();
    const answer = await new Promise<Answer>((resolve) => {
      this.#lookups.lookup(host, options, (...result) => resolve(result));
    });
    this.#endedAt ??= monotonicNow();
    return answer;
  }
}
