import { fitsPattern } from "../contract/key-pattern.js";
import type { LockStatus } from "../contract/lock-status.js";
import type { LockProvider } from "../contract/provider.js";
import { checkKey, prefixedKey } from "../contract/text.js";
import { checkProvider, choosing } from "./combined-guarantees.js";

/**
 * Returns a provider that puts a prefix before every key, so that applications can share a backend without sharing
 * locks. Closing it does not close the given provider. Throws `LockConfigError`.
 */
export function prefix(provider: LockProvider, start: string): LockProvider {
  checkProvider("provider", provider);
  checkKey(start, "prefix");
  const whole = (key: string): string => prefixedKey(start, key);
  const own = (status: LockStatus): LockStatus => ({ ...status, key: status.key.slice(start.length) });
  const { inspect, forceRelease, revoke, evict, list, connect } = provider;
  const prefixed: LockProvider = {
    guarantees: provider.guarantees,
    capacityFor: (key) => provider.capacityFor?.(whole(key)),
    claim: (request) => provider.claim({ ...request, key: whole(request.key) }),
    ...(inspect && { inspect: async (key, options) => own(await inspect.call(provider, whole(key), options)) }),
    ...(forceRelease && { forceRelease: async (key: string) => forceRelease.call(provider, whole(key)) }),
    ...(revoke && { revoke: async (key, token) => revoke.call(provider, whole(key), token) }),
    ...(evict && { evict: async (key, token) => evict.call(provider, whole(key), token) }),
    ...(list && {
      async *list(pattern: string) {
        // A star in the prefix is no wildcard.
        for await (const status of list.call(provider, start + pattern)) {
          if (status.key.startsWith(start) && fitsPattern(pattern, status.key.slice(start.length))) yield own(status);
        }
      },
    }),
    ...(connect && { connect: () => connect.call(provider) }),
  };
  return choosing(prefixed, [provider]);
}
