import type { LockProvider } from "../contract/provider.js";
import { sharedByCopies } from "../copies/shared.js";
import { delegatesOf } from "./combined-guarantees.js";

/** A provider, and a key as that provider receives it. */
export interface KeyTarget {
  /** The provider behind all routes, prefixes and observers. */
  readonly provider: LockProvider;
  /** The key with all its prefixes. */
  readonly key: string;
}

const forwarders = sharedByCopies("forwarders", new WeakMap<LockProvider, (key: string) => KeyTarget>());

/** Records where a wrapper that changes or routes keys sends each of them. */
export function registerKeyTarget(provider: LockProvider, forward: (key: string) => KeyTarget): void {
  forwarders.set(provider, forward);
}

/** Follows a key through wrappers. It stops at one that uses several providers for the key, such as a quorum. */
export function followKey({ provider, key }: KeyTarget): KeyTarget {
  const forward = forwarders.get(provider);
  if (forward !== undefined) return followKey(forward(key));
  const [delegate, ...others] = delegatesOf(provider);
  return delegate !== undefined && others.length === 0 ? followKey({ provider: delegate, key }) : { provider, key };
}
