import { checkProvider } from "../combinators/combined-guarantees.js";
import type { ClaimRequest } from "../contract/claim-request.js";
import { type Claim, isLease } from "../contract/claim.js";
import { type Feature, features } from "../contract/features.js";
import { type LockProvider, reportsWaiters } from "../contract/provider.js";
import { isLockError } from "../errors/classify.js";
import { delegatesOf, followKey } from "../combinators/wrapper.js";

/** The key is a number, because advisory locks with `keys=numeric` accept nothing else. */
const probe: ClaimRequest = { key: "0", id: "-", owner: "-", ttl: 30_000, mode: "exclusive", limit: 1, join: true };

/** These are the checks of the real calls, applied to a claim that sends nothing. */
const isOffered: Readonly<Record<Feature, (provider: LockProvider, claim: Claim) => boolean>> = {
  readers: (provider) => accepts(provider, { ...probe, mode: "shared" }),
  semaphores: (provider) => accepts(provider, { ...probe, limit: 2 }),
  cooldowns: (_, claim) => isLease(claim),
  tickets: (_, claim) => claim.transfer !== undefined,
  downgrade: (_, claim) => claim.downgrade !== undefined,
  wantedSignal: (provider) => reportsWaiters(provider, probe.key, probe.limit),
};

/**
 * Returns the features that a provider is known to lack, without connecting. With routes, these are the features that
 * none of the backends has. The option `uses` of `createLocks` checks against this list.
 */
export function missingFeatures(provider: LockProvider): readonly Feature[] {
  checkProvider("provider", provider);
  if (forwardsKeys(provider)) {
    const missingByMember = delegatesOf(provider).map(missingFeatures);
    return features.filter((feature) => missingByMember.every((missing) => missing.includes(feature)));
  }
  try {
    // One key says nothing about routes that are inside a migration, a quorum or the application's own wrapper.
    if (hasRoutes(provider)) return [];
    const claim = provider.claim(probe);
    return features.filter((feature) => !isOffered[feature](provider, claim));
  } catch {
    // The provider may reject the probe's key or ttl.
    return [];
  }
}

function accepts(provider: LockProvider, request: ClaimRequest): boolean {
  try {
    provider.claim(request);
    return true;
  } catch (error) {
    return !isLockError(error, "LOCK_CONFIG");
  }
}

/** True for `route`, `prefix` and `observe`, which pass each key to one other provider. */
function forwardsKeys(provider: LockProvider): boolean {
  try {
    return followKey({ provider, key: probe.key }).provider !== provider;
  } catch {
    // A router without a default has no route for this key.
    return true;
  }
}

/** True if different keys can end up on different backends. */
export function hasRoutes(provider: LockProvider): boolean {
  const members = delegatesOf(provider);
  if (members.length > 0) return (members.length > 1 && forwardsKeys(provider)) || members.some(hasRoutes);
  // A copy of a router is not registered, but it still names the provider of each key.
  const backend = provider.backendFor?.(probe.key) ?? provider;
  return "guarantees" in backend && backend.guarantees !== provider.guarantees;
}
