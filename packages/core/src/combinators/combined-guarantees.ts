import { type Guarantees, guaranteeValues } from "../contract/guarantees.js";
import type { LockProvider, HoldCapacity } from "../contract/provider.js";
import { LockConfigError } from "../errors/errors.js";

const unlimited: HoldCapacity = { most: Number.POSITIVE_INFINITY };

/** Returns the guarantees that all of them give: the weakest value of each entry, and the modes that all have. */
export function combinedGuarantees(all: readonly Guarantees[]): Guarantees {
  const least = <Entry extends Exclude<keyof Guarantees, "modes">>(entry: Entry): Guarantees[Entry] => {
    const order: readonly unknown[] = guaranteeValues[entry];
    const last = Math.max(...all.map((one) => order.indexOf(one[entry])));
    return guaranteeValues[entry][last] as Guarantees[Entry]; // each value is in its order
  };
  return {
    exclusion: least("exclusion"),
    failover: least("failover"),
    fencing: least("fencing"),
    alive: least("alive"),
    order: least("order"),
    waiting: least("waiting"),
    modes: guaranteeValues.modes.filter((mode) => all.every(({ modes }) => modes.includes(mode))),
  };
}

/**
 * Returns the limit on locks of this process for a key of several providers together, of which `needed` are enough: the
 * smallest limit among the `needed` providers with the largest limits. `undefined`: no limit.
 */
export function smallestCapacity(
  all: readonly LockProvider[],
  key: string,
  needed: number = all.length,
): HoldCapacity | undefined {
  const found = all.map((provider) => provider.capacityFor?.(key) ?? unlimited);
  const capacity = found.toSorted((one, other) => (one.most > other.most ? -1 : 1))[needed - 1];
  return capacity === unlimited ? undefined : capacity;
}

/** The providers that another one passes its calls on to. */
const choices = new WeakMap<LockProvider, readonly LockProvider[]>();

/** Lets `canRaise` look at the members of a provider that may refuse some keys. Returns the provider. */
export function choosing(provider: LockProvider, members: readonly LockProvider[]): LockProvider {
  choices.set(provider, members);
  return provider;
}

/** Returns the members that `choosing` was given for the provider. */
export function choicesOf(provider: LockProvider): readonly LockProvider[] {
  return choices.get(provider) ?? [];
}

/**
 * True if the claims of the provider can raise later tokens. Finds out by a claim, which has no effect until it is
 * used.
 */
export function canRaise(provider: LockProvider): boolean {
  const members = choices.get(provider);
  if (members !== undefined) return members.every(canRaise);
  const [mode = "exclusive"] = provider.guarantees.modes.filter((offered) => offered !== "semaphore");
  try {
    const claim = provider.claim({ key: "-", id: "-", owner: "-", ttl: 30_000, mode, limit: 1, join: false });
    return claim.raise !== undefined;
  } catch {
    // The provider may refuse this key.
    return false;
  }
}

/** Throws `LockConfigError` if the value is not a provider. */
export function checkProvider(field: string, provider: unknown): LockProvider {
  if (typeof provider === "object" && provider !== null && "claim" in provider && "guarantees" in provider) {
    return provider as LockProvider;
  }
  throw new LockConfigError(field, provider, "a LockProvider");
}
