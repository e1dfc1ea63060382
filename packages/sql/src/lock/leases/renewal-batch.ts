import type { RenewalBindings } from "../../families/contract/statements/leases.js";

/** Renewals can share a statement if this returns the same value for them. */
export function renewalGroup({ ttl, shorten, until }: RenewalBindings): string {
  return `${ttl} ${shorten} ${until}`;
}

/** Returns the bindings for renewals that share a statement. None of them may take effect after its own deadline. */
export function mergeRenewals(renewals: readonly RenewalBindings[]): RenewalBindings {
  return renewals.reduce((merged, { deadline, held }) => ({
    ...merged,
    deadline: Math.min(merged.deadline, deadline),
    held: Math.min(merged.held, held),
  }));
}
