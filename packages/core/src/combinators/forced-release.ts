import type { FencingToken } from "../contract/fencing-token.js";
import type { HolderStatus, LockStatus } from "../contract/lock-status.js";
import { queueTag } from "../contract/mark-key.js";
import type { LockProvider } from "../contract/provider.js";

export interface MemberStatus {
  readonly provider: LockProvider;
  readonly status: LockStatus | undefined;
}

/** A member, and its own token for its part of a composite hold. */
export type HoldPart = readonly [LockProvider, FencingToken];

/**
 * Builds `revoke` and `evict` for a composite lock, which consists of one hold on each member. A method is included
 * only if every member supports it, and it rejects if more than `maxFailures` members fail. `findParts` can
 * replace the default search for a hold's parts, as for one that has parts with larger tokens than its own.
 */
export function forcedReleaseMethods(
  members: readonly LockProvider[],
  inspect: (key: string) => Promise<readonly MemberStatus[]>,
  maxFailures = 0,
  findParts?: (statuses: readonly MemberStatus[], token: FencingToken) => readonly HoldPart[] | undefined,
): Pick<LockProvider, "revoke" | "evict"> {
  const method = (name: "revoke" | "evict") => async (key: string, fencingToken: FencingToken) => {
    const statuses = await inspect(key);
    const parts = findParts?.(statuses, fencingToken) ?? memberTokensOf(statuses, fencingToken);
    const calls = await Promise.allSettled(parts.map(async ([provider, token]) => provider[name]?.(key, token)));
    const failures = calls.filter((call) => call.status === "rejected");
    if (failures.length + members.length - statuses.length > maxFailures) throw failures[0]?.reason;
  };
  const supports = (name: "revoke" | "evict"): boolean => members.every((member) => member.inspect && member[name]);
  return {
    ...(supports("revoke") && { revoke: method("revoke") }),
    ...(supports("evict") && { evict: method("evict") }),
  };
}

/**
 * Finds each member's own token for the composite hold with `token`. The composite token is one of the members'
 * tokens, so it identifies the owner. On each member, the matching hold is that owner's hold with the largest token not
 * above `token`, because one owner's holds have the same order on all members.
 */
function memberTokensOf(statuses: readonly MemberStatus[], token: FencingToken): readonly HoldPart[] {
  // A quorum's waiter can briefly hold the lock on one member, with any token.
  const holders = ({ status }: MemberStatus): readonly HolderStatus[] =>
    status?.holders.filter((holder) => holder.owner !== queueTag) ?? [];
  const owner = statuses.flatMap(holders).find(({ fencingToken }) => fencingToken === token)?.owner;
  return statuses.flatMap((member) => {
    const tokens = holders(member).flatMap((holder) => (holder.owner === owner ? holder.fencingToken : []));
    const part = tokens.reduce((max, candidate) => (candidate <= token && candidate > max ? candidate : max), -1n);
    return part < 0n ? [] : [[member.provider, part]];
  });
}
