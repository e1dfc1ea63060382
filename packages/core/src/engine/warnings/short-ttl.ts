import type { ProviderNotice } from "../../contract/provider.js";

/** With a ttl below this, most leases expire during a 50 ms pause, such as a garbage collection. */
export const minSafeTtlMs = 100;

/** Creates the warning for a ttl so short that an ordinary process pause can outlast it. */
export function shortTtlWarning(key: string, ttl: number): ProviderNotice {
  const message = `"${key}" has a ttl of ${ttl} ms, so an ordinary garbage collection pause can make it expire. Durations are in milliseconds: for 30 seconds, write 30000.`;
  return { code: "SHORT_TTL", message, key };
}
