import { matchesPattern } from "../contract/key-pattern.js";
import type { LockStatus } from "../contract/lock-status.js";
import { type LockProvider, reportsWaiters } from "../contract/provider.js";
import { checkKey, prefixedKey } from "../contract/text.js";
import { checkProvider } from "./combined-guarantees.js";
import { noticeSourceOf } from "./notices.js";
import { describeWrapper } from "./wrapper.js";

/**
 * Wraps a provider and prepends `start` to every key, so that applications can share a backend without sharing locks.
 * Closing the wrapper does not close `provider`. Throws `LockConfigError`.
 *
 * @example
 * ```ts
 * import { createLocks } from "@dlock/core";
 * import { prefix } from "@dlock/core/combinators";
 *
 * const locks = await createLocks(prefix(redis, "billing:"));
 * ```
 */
export function prefix(provider: LockProvider, start: string): LockProvider {
  checkProvider("provider", provider);
  checkKey(start, "prefix");
  const addPrefix = (key: string): string => prefixedKey(start, key);
  const stripPrefix = (status: LockStatus): LockStatus => ({ ...status, key: status.key.slice(start.length) });
  const { inspect, forceRelease, revoke, evict, list, connect } = provider;
  const prefixed: LockProvider = {
    subscribeToNotices: noticeSourceOf(provider),
    guarantees: provider.guarantees,
    lastReplyAt: () => provider.lastReplyAt?.(),
    capacityFor: (key) => provider.capacityFor?.(addPrefix(key)),
    backendFor: (key) => provider.backendFor?.(addPrefix(key)) ?? provider,
    maxInFlightFor: (key) => provider.maxInFlightFor?.(addPrefix(key)),
    reportsWaiters: (key, limit) => reportsWaiters(provider, addPrefix(key), limit),
    claim: (request) => provider.claim({ ...request, key: addPrefix(request.key) }),
    ...(inspect && {
      inspect: async (key, options) => stripPrefix(await inspect.call(provider, addPrefix(key), options)),
    }),
    ...(forceRelease && { forceRelease: async (key: string) => forceRelease.call(provider, addPrefix(key)) }),
    ...(revoke && { revoke: async (key, token) => revoke.call(provider, addPrefix(key), token) }),
    ...(evict && { evict: async (key, token) => evict.call(provider, addPrefix(key), token) }),
    ...(list && {
      async *list(pattern: string) {
        // The provider treats a `*` in the prefix as a wildcard, so its results have to be filtered again.
        for await (const status of list.call(provider, start + pattern)) {
          if (status.key.startsWith(start) && matchesPattern(pattern, status.key.slice(start.length))) {
            yield stripPrefix(status);
          }
        }
      },
    }),
    ...(connect && { connect: () => connect.call(provider) }),
  };
  return describeWrapper(prefixed, { members: [provider], prefix: start });
}
