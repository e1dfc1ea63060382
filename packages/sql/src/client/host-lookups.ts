import dns from "node:dns";
import { monotonicNow, withDeadline } from "@dlock/core/adapter";
import type { LookUp } from "../families/contract/driver/server-driver.js";

/** A resolver has given up on all its name servers by then, so dlock no longer waits for such a lookup. */
const maxLookupMs = 30_000;

/** The arguments with which `dns.lookup` called back. */
type Answer = readonly unknown[];

interface Lookup {
  readonly answer: Promise<Answer>;
  reusableUntil: number;
}

/**
 * Shares slow DNS lookups among the connections to one server. While a name server is down, each lookup takes five
 * seconds, and one lock can need several connections in a row.
 *
 * An answer is reused for as long as it took. A fast resolver is thus asked for every connection, so that a name that
 * has moved is followed immediately.
 */
export class HostLookups {
  readonly #lookups = new Map<string, Lookup>();

  resolve(host: string, options: object): Promise<Answer> {
    const startedAt = monotonicNow();
    const known = this.#lookups.get(host);
    if (known !== undefined && startedAt < known.reusableUntil) return known.answer;
    const answer = new Promise<Answer>((resolve) => dns.lookup(host, options, (...result) => resolve(result)));
    const lookup = { answer, reusableUntil: startedAt + maxLookupMs };
    this.#lookups.set(host, lookup);
    const forget = (): void => {
      lookup.reusableUntil = startedAt;
    };
    answer.then(([error]) => {
      const endedAt = monotonicNow();
      if (error) forget();
      else lookup.reusableUntil = endedAt + (endedAt - startedAt);
    }, forget);
    return answer;
  }
}

/** The DNS lookup of one connection attempt. Its duration does not count against the time for connecting. */
export class AttemptLookup {
  readonly #lookups: HostLookups;
  #known: { readonly host: string; readonly answer: Promise<Answer> } | undefined;
  #startedAt: number | undefined;
  #endedAt: number | undefined;

  constructor(lookups: HostLookups) {
    this.#lookups = lookups;
  }

  /** Keeps its answer, because a request to cancel a statement must reach the server of the connection. */
  readonly lookUp: LookUp = (host, options, callback) => {
    if (this.#known?.host !== host) this.#known = { host, answer: this.#resolve(host, options) };
    this.#known.answer.then((answer) => callback(...answer), callback);
  };

  /** Like `withDeadline`, but the deadline moves by the time that the lookup takes. */
  async withDeadline<Result>(attempt: Promise<Result>, deadline: number, timeoutError: () => Error): Promise<Result> {
    const expired = new Error("the deadline has passed");
    for (;;) {
      const extensionMs = this.#elapsedMs;
      try {
        return await withDeadline(
          () => attempt,
          deadline + extensionMs,
          () => expired,
          { background: true },
        );
      } catch (error) {
        if (error !== expired) throw error;
        if (this.#elapsedMs === extensionMs) throw timeoutError();
      }
    }
  }

  get #elapsedMs(): number {
    if (this.#startedAt === undefined) return 0;
    return Math.min((this.#endedAt ?? monotonicNow()) - this.#startedAt, maxLookupMs);
  }

  async #resolve(host: string, options: object): Promise<Answer> {
    this.#startedAt ??= monotonicNow();
    try {
      return await this.#lookups.resolve(host, options);
    } finally {
      this.#endedAt ??= monotonicNow();
    }
  }
}
