import type { FencingToken } from "../../contract/fencing-token.js";
import type { HolderStatus } from "../../contract/lock-status.js";
import { queueTag } from "../../contract/mark-key.js";
import type { InspectOptions, LockProvider } from "../../contract/provider.js";
import type { HoldPart, MemberStatus } from "../forced-release.js";
import type { QuorumMembers } from "./quorum-members.js";

/** One member's part of a hold. */
interface Report extends HolderStatus {
  readonly provider: LockProvider;
}

/**
 * Returns only the holders that a majority knows. A claim on a minority of the members is still being acquired or
 * released.
 */
export function mergeHolders(
  { members, needed }: QuorumMembers,
  statuses: readonly MemberStatus[],
  { holdersOnly, keepTokens, knownTokens = [] }: InspectOptions = {},
): readonly HolderStatus[] {
  // A forced release passes both options. It must not overlook a hold whose majority includes a silent member.
  const silentCount = holdersOnly && keepTokens ? members.length - statuses.length : 0;
  const minReports = needed - silentCount;
  const holds = groupByHold(statuses).filter((reports) => reports.length >= minReports);
  return holds.map((reports) => {
    const [{ owner, mode, since }] = reports as [Report]; // No group is empty.
    const candidates = candidateTokens(reports, needed);
    const fencingToken = candidates.find((token) => knownTokens.includes(token)) ?? candidates.at(-1) ?? 0n;
    // The holder's token may have come from a member that is down or has lost the hold.
    const isIncomplete = keepTokens === true && reports.length < members.length;
    const isAmbiguous = reports.some((report) => report.tokenMayDiffer || report.fencingToken !== fencingToken);
    const ends = reports.map(({ expiresIn }) => expiresIn ?? Number.POSITIVE_INFINITY).sort((a, b) => b - a);
    const expiresIn = ends[minReports - 1] ?? Number.POSITIVE_INFINITY;
    return {
      owner,
      mode,
      fencingToken,
      ...((isIncomplete || isAmbiguous) && { tokenMayDiffer: true }),
      ...(since !== undefined && { since }),
      ...(Number.isFinite(expiresIn) && { expiresIn }),
    };
  });
}

/** Returns all parts of the hold that can have this token, including those of members with a larger one. */
export function partsOfHold(
  needed: number,
  statuses: readonly MemberStatus[],
  token: FencingToken,
): readonly HoldPart[] | undefined {
  return groupByHold(statuses)
    .find((reports) => reports.length >= needed && candidateTokens(reports, needed).includes(token))
    ?.map(({ provider, fencingToken }) => [provider, fencingToken]);
}

/** Members do not report claim ids, so the holds of one owner are matched by the order of their tokens. */
function groupByHold(statuses: readonly MemberStatus[]): readonly (readonly Report[])[] {
  const byOwnerAndRank = new Map<string, Report[]>();
  for (const { provider, status } of statuses) {
    const counts = new Map<string, number>();
    const newestFirst = status?.holders.toSorted((a, b) => Number(b.fencingToken - a.fencingToken)) ?? [];
    for (const holder of newestFirst) {
      if (holder.owner === queueTag) continue;
      const rank = counts.get(holder.owner) ?? 0;
      counts.set(holder.owner, rank + 1);
      const id = `${rank} ${holder.owner}`;
      byOwnerAndRank.set(id, [...(byOwnerAndRank.get(id) ?? []), { ...holder, provider }]);
    }
  }
  return [...byOwnerAndRank.values()].toReversed();
}

/**
 * Returns the tokens that the holder can have, in ascending order. It has the largest of the majority that won its
 * vote, and members that joined later may have larger ones.
 */
function candidateTokens(reports: readonly Report[], needed: number): readonly FencingToken[] {
  const tokens = reports.map(({ fencingToken }) => fencingToken).sort((a, b) => (a < b ? -1 : 1));
  return tokens.slice(Math.min(needed, tokens.length) - 1);
}
