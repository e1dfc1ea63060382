/** The guards of a renewal, in server µs. */
export interface RenewalGuards {
  /** A request that arrives later has no effect. */
  readonly deadline: string;
  /** The request has no effect on a lease that ends earlier, because a later request has shortened that lease. */
  readonly heldUntil: string;
  /** The same goes for a lease that ends between these two times, which no earlier request explains. */
  readonly gapFrom: string;
  readonly gapTo: string;
}

/** A Lua function that checks the `RenewalGuards`. Without them, a late renewal would lengthen a cooldown. */
export const lateRenewalLua: string = `
local function isLate(now, remainingMs, deadline, heldUntil, gapFrom, gapTo)
  local expiry = now + remainingMs * 1000
  local isInGap = expiry > tonumber(gapFrom) and expiry < tonumber(gapTo)
  local wasOvertaken = remainingMs >= 0 and (expiry < tonumber(heldUntil) or isInGap)
  return wasOvertaken or now > tonumber(deadline)
end
`;
