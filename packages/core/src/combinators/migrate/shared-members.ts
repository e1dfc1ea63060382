import type { LockProvider } from "../../contract/provider.js";
import { LockConfigError } from "../../errors/config-error.js";
import { majorityOf } from "../quorum/quorum-members.js";
import { quorums } from "../quorum/quorum.js";

/**
 * Throws `LockConfigError` if a lock on the `first` quorum takes so many members of the `second` that no majority is
 * left there. Such a migration would wait for its own locks. Quorums that share fewer members work, and are accepted.
 */
export function refuseSharedMembers(first: LockProvider, second: LockProvider): void {
  const taken = new Set(quorums.get(first)?.members.map(locationOf));
  const members = quorums.get(second)?.members ?? [];
  const sharedCount = members.filter((member) => taken.has(locationOf(member))).length;
  if (sharedCount === 0 || members.length - sharedCount >= majorityOf(members.length)) return;
  const message = `The two quorums of this migration store their locks under the same names on ${sharedCount} servers, so it could never acquire a lock. Give the new quorum another namespace, or do without migrate and add or remove one member per rollout.`;
  throw new LockConfigError({ field: "to", value: second, accepted: "a quorum with another namespace", message });
}

function locationOf(member: LockProvider): string | LockProvider {
  return member.memberStore?.location ?? member;
}
