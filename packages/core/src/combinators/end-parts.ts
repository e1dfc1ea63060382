import type { FencingToken } from "../contract/fencing-token.js";
import type { HolderStatus, LockStatus } from "../contract/lock-status.js";
import type { LockProvider } from "../contract/provider.js";

/** The status of a lock on one member. */
export interface MemberStatus {
  readonly provider: LockProvider;
  readonly status: LockStatus | undefined;
}

/**
 * Builds `revoke` and `evict` for a composite lock, which consists of one hold on each member. A method is included
 * only if every member supports it, and it rejects if more than `maxFailures` members fail.
 */
export function endingMethods(
  members: readonly LockProvider[],
  inspect: (key: string) => Promise<readonly MemberStatus[]>,
  mayFail = 0,
): Pick<LockProvider, "revoke" | "evict"> {
  const method = (name: "revoke" | "evict") => async (key: string, fencingToken: FencingToken) => {
    const statuses = await inspect(key);
    const parts = partsOf(statuses, fencingToken);
    const calls = await Promise.allSettled(parts.map(async ([provider, token]) => provider[name]?.(key, token)));
    const failures = calls.filter((call) => call.status === "rejected");
    if (failures.length + members.length - statuses.length > mayFail) throw failures[0]?.reason;
  };
  const offers = (name: "revoke" | "evict"): boolean => members.every((one) => one.inspect && one[name]);
  return { ...(offers("revoke") && { revoke: method("revoke") }), ...(offers("evict") && { evict: method("evict") }) };
}

/**
 * Finds each member's own token for the composite hold with `token`. The composite token is the largest of the members'
 * tokens, so it identifies the owner. On each member, the matching hold is that owner's hold with the largest token not
 * above `token`, because one owner's holds have the same order on all members.
 */
function partsOf(statuses: readonly MemberStatus[], token: FencingToken): readonly [LockProvider, FencingToken][] {
  const holders = ({ status }: MemberStatus): readonly HolderStatus[] => status?.holders ?? [];
  const owner = statuses.flatMap(holders).find(({ fencingToken }) => fencingToken === token)?.owner;
  return statuses.flatMap((member) => {
    const tokens = holders(member).flatMap((one) => (one.owner === owner ? one.fencingToken : []));
    const part = tokens.reduce((most, one) => (one <= token && one > most ? one : most), -1n);
    return part < 0n ? [] : [[member.provider, part]];
  });
}
