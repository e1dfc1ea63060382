import dns, { type LookupAddress, type LookupOptions } from "node:dns";
import { isIP, type LookupFunction } from "node:net";
import { monotonicNow } from "../../time/clock.js";
import { withDeadline } from "../../time/with-deadline.js";

/** The system's resolver gives up by itself. This limit only ends the wait for a `lookup` that never calls back. */
const lookupTimeoutMs = 60_000;
/** A resolver has given up on all its name servers by then, so a new connection does not join such a lookup. */
const maxSharedMs = 30_000;
/** A faster lookup fits into every timeout, so its time is not counted. */
const slowLookupMs = 1_000;

/**
 * True on Deno and in Cloudflare Workers, where an adapter must neither resolve a host name nor pass a `lookup`. Deno
 * forbids that under a permission for one port, and a Worker would ask public DNS for a name that only its platform knows.
 * @internal
 */
export function isResolvedByPlatform(): boolean {
  const { navigator } = globalThis as { readonly navigator?: { readonly userAgent?: string } };
  return "Deno" in globalThis || navigator?.userAgent === "Cloudflare-Workers";
}

type Answer = Parameters<Parameters<LookupFunction>[2]>;

/**
 * Shares slow DNS lookups among the connections of one client. While a name server is down, each lookup takes five
 * seconds, and one lock can need several connections in a row. An answer is reused for as long as it took, so a fast
 * resolver is asked for every connection, and a name that has moved is followed immediately. @internal
 */
export class HostLookups {
  readonly #lookups = new Map<string, { readonly answer: Promise<Answer>; reusableUntil: number }>();
  #pendingCount = 0;
  #pendingSince = 0;
  #pastDelayMs = 0;

  /** The total time for which slow lookups have been pending, which timeouts should exclude. */
  get delayMs(): number {
    const currentMs = this.#pendingCount > 0 ? monotonicNow() - this.#pendingSince : 0;
    return this.#pastDelayMs + (currentMs >= slowLookupMs ? currentMs : 0);
  }

  /** The option `lookup` of `net.connect`. */
  readonly lookup: LookupFunction = (host, options, callback) => {
    const question = JSON.stringify([host, options]);
    const known = this.#lookups.get(question);
    const isReusable = known !== undefined && monotonicNow() < known.reusableUntil;
    void (isReusable ? known.answer : this.#ask(question, host, options)).then((answer) => callback(...answer));
  };

  async #ask(question: string, host: string, options: LookupOptions): Promise<Answer> {
    const askedAt = monotonicNow();
    const lookup = { answer: answerOf(dns.lookup, host, options), reusableUntil: askedAt + maxSharedMs };
    this.#lookups.set(question, lookup);
    if (this.#pendingCount === 0) this.#pendingSince = askedAt;
    this.#pendingCount += 1;
    const [error] = await lookup.answer;
    if (this.#pendingCount === 1) this.#pastDelayMs = this.delayMs;
    this.#pendingCount -= 1;
    const endedAt = monotonicNow();
    lookup.reusableUntil = error ? askedAt : endedAt + (endedAt - askedAt);
    return lookup.answer;
  }
}

/** The options of `net.connect` that decide how a host name is resolved. */
interface LookupSettings {
  readonly family?: number | undefined;
  readonly lookup?: LookupFunction | undefined;
}

/**
 * Resolves a host name now, and returns a `lookup` option for `net.connect` that repeats the outcome at once. A
 * timeout for connecting then excludes the lookup, which takes five seconds while the first name server is down.
 * Never rejects, because the socket reports a failed lookup as usual. @internal
 */
export async function lookUpAhead(host: string, settings: LookupSettings = {}): Promise<LookupFunction> {
  const { family = 0, lookup = dns.lookup } = settings;
  if (isIP(host) !== 0 || isResolvedByPlatform()) return lookup;
  // These are the hints that `net.connect` uses.
  const hints = family === 0 && process.platform !== "win32" ? dns.ADDRCONFIG : 0;
  const found = withDeadline(
    () => addressesOf(host, lookup, { family, hints, all: true }),
    monotonicNow() + lookupTimeoutMs,
    () => new Error(`the DNS lookup of ${host} did not finish within ${lookupTimeoutMs} ms`),
    { background: true },
  );
  const outcome = await found.catch((error: unknown) => ({ error: error as Error }));
  return (name, options, callback) => {
    if (name !== host) lookup(name, options, callback);
    else if ("error" in outcome) process.nextTick(callback, outcome.error);
    else if (options.all) process.nextTick(callback, null, outcome);
    else process.nextTick(callback, null, outcome[0]?.address, outcome[0]?.family);
  };
}

async function addressesOf(host: string, lookup: LookupFunction, options: LookupOptions): Promise<LookupAddress[]> {
  const [error, found, family] = await answerOf(lookup, host, options);
  if (error) throw error;
  // An application's own function may ignore the option `all`.
  return typeof found === "string" ? [{ address: found, family: family ?? isIP(found) }] : found;
}

function answerOf(lookup: LookupFunction, host: string, options: LookupOptions): Promise<Answer> {
  const answer = new Promise<Answer>((resolve) => lookup(host, options, (...result) => resolve(result)));
  return answer.catch((error: unknown): Answer => [error as Error, []]);
}
