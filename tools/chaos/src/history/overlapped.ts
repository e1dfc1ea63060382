import { byKey, conflict, type Held, type Hold } from "./hold.js";

/**
 * Returns the holds whose lock a rival got before they began their release, for whatever reason. Permits are left out,
 * because the history does not show whose permit a rival took. So are holders that died before their release returned.
 */
export function overlappedHolds(holds: readonly Hold[]): readonly Held[] {
  const granted = holds.filter((hold): hold is Held => hold.grantedAt !== undefined);
  return byKey(granted).flatMap((ofKey) => ofKey.filter((hold) => ofKey.some((rival) => overlaps(rival, hold))));
}

function overlaps(rival: Held, hold: Held): boolean {
  const { grantedAt, releaseStartedAt, releasedAt } = hold;
  if (releaseStartedAt === undefined || releasedAt === undefined) return false;
  return rival.grantedAt > grantedAt && rival.grantedAt < releaseStartedAt && conflict(hold, rival);
}
