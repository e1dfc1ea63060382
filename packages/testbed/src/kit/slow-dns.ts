import dns from "node:dns";
import { syncBuiltinESMExports } from "node:module";
import { sleep } from "./time.js";

/** Makes these host names resolve to the loopback address after `delayMs`, until the result is disposed. */
export function slowDns(hosts: readonly string[], delayMs: number): Disposable {
  const original = { callback: dns.lookup, promise: dns.promises.lookup };
  const slowed = <Lookup extends Function>(lookup: Lookup): Lookup => {
    const slowLookup = (host: string, ...rest: readonly unknown[]): unknown =>
      hosts.includes(host) ? sleep(delayMs).then(() => lookup("127.0.0.1", ...rest)) : lookup(host, ...rest);
    // One function stands in for all overloads.
    return slowLookup as unknown as Lookup;
  };
  const install = ({ callback, promise }: typeof original): void => {
    dns.lookup = callback;
    dns.promises.lookup = promise;
    syncBuiltinESMExports();
  };
  install({ callback: slowed(original.callback), promise: slowed(original.promise) });
  return { [Symbol.dispose]: () => install(original) };
}
