import { type Guarantees, guaranteeValues } from "../contract/guarantees.js";
import type { LockProvider, HoldCapacity } from "../contract/provider.js";
import { sharedByCopies } from "../copies/shared.js";
import { LockConfigError } from "../errors/config-error.js";
import { wrapperOf } from "./wrapper.js";

const unlimited: HoldCapacity = { most: Number.POSITIVE_INFINITY };

/**
 * Returns the guarantees that hold for all inputs: the weakest value of each field, and the modes that all of them
 * support.
 */
export function combinedGuarantees(all: readonly Guarantees[]): Guarantees {
  const weakest = <Entry extends Exclude<keyof Guarantees, "modes">>(entry: Entry): Guarantees[Entry] => {
    const order: readonly unknown[] = guaranteeValues[entry];
    const last = Math.max(...all.map((guarantees) => order.indexOf(guarantees[entry])));
    return guaranteeValues[entry][last] as Guarantees[Entry]; // Every value is listed, so the index is valid.
  };
  return {
    exclusion: weakest("exclusion"),
    failover: weakest("failover"),
    fencing: weakest("fencing"),
    alive: weakest("alive"),
    order: weakest("order"),
    waiting: weakest("waiting"),
    modes: guaranteeValues.modes.filter((mode) => all.every(({ modes }) => modes.includes(mode))),
  };
}

/**
 * Returns how many locks this process can hold when each lock needs `needed` of the providers. That is the `needed`-th
 * largest of their limits for the key, or `undefined` if there is no limit.
 */
export function smallestCapacity(
  all: readonly LockProvider[],
  key: string,
  needed: number = all.length,
): HoldCapacity | undefined {
  const capacities = all.map((provider) => provider.capacityFor?.(key) ?? unlimited);
  const capacity = capacities.toSorted((a, b) => (a.most > b.most ? -1 : 1))[needed - 1];
  return capacity === unlimited ? undefined : capacity;
}

/**
 * A combined attempt takes a request for each member, and often another to raise its token. With more of them in
 * flight, a burst would delay the members' replies and the renewals beyond their timeouts.
 */
const maxCombinedInFlight = 256;

/** Implements `maxInFlightFor` for a provider that sends each attempt to all of these. */
export function smallestMaxInFlight(all: readonly LockProvider[], key: string): number {
  return Math.min(maxCombinedInFlight, ...all.flatMap((provider) => provider.maxInFlightFor?.(key) ?? []));
}

/** The guarantees of migrations from or to a quorum. Their `exclusion` is that of the weaker side. */
const withQuorumSide = sharedByCopies("withQuorumSide", new WeakSet<Guarantees>());

export function registerQuorumSide(guarantees: Guarantees): void {
  withQuorumSide.add(guarantees);
}

/** True if a quorum takes part in granting a lock, so that rivals can split its votes and all be refused. */
export function isDecidedByVote(guarantees: Guarantees): boolean {
  return guarantees.exclusion === "quorum" || withQuorumSide.has(guarantees);
}

/**
 * Returns true if the provider's claims support `raise`. It creates a throwaway claim to find out, which sends nothing
 * to the backend.
 */
export function canRaise(provider: LockProvider): boolean {
  // A wrapper may reject the probe's key, so its members are probed directly.
  const members = wrapperOf(provider)?.members;
  if (members !== undefined) return members.every(canRaise);
  const [mode = "exclusive"] = provider.guarantees.modes.filter((offered) => offered !== "semaphore");
  try {
    // Some backends accept only numbers as keys.
    const claim = provider.claim({ key: "0", id: "-", owner: "-", ttl: 30_000, mode, limit: 1, join: false });
    return claim.raise !== undefined;
  } catch {
    // The provider may reject the probe's key.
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
