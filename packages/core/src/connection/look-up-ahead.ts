import dns, { type LookupAddress, type LookupOptions } from "node:dns";
import { isIP, type LookupFunction } from "node:net";
import { monotonicNow } from "../time/clock.js";
import { withDeadline } from "../time/with-deadline.js";

/** The system's resolver gives up by itself. This limit only ends the wait for a `lookup` that never calls back. */
const lookupTimeoutMs = 60_000;

/** The options of `net.connect` that decide how a host name is resolved. */
interface LookupSettings {
  readonly family?: number | undefined;
  readonly lookup?: LookupFunction | undefined;
}

/**
 * Resolves a host name now, and returns a `lookup` option for `net.connect` that repeats the outcome at once. A
 * timeout for connecting then excludes the lookup, which takes five seconds while the first name server is down.
 * Never rejects, because the socket reports a failed lookup as usual.
 */
export async function lookUpAhead(host: string, settings: LookupSettings = {}): Promise<LookupFunction> {
  const { family = 0, lookup = dns.lookup } = settings;
  if (isIP(host) !== 0) return lookup;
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

function addressesOf(host: string, lookup: LookupFunction, options: LookupOptions): Promise<LookupAddress[]> {
  return new Promise((resolve, reject) => {
    lookup(host, options, (error, found, family) => {
      if (error) reject(error);
      // An application's own function may ignore the option `all`.
      else resolve(typeof found === "string" ? [{ address: found, family: family ?? isIP(found) }] : found);
    });
  });
}
