/** The guards of a renewal, in server µs. */
export interface RenewalGuards {
  /** A request that arrives later has no effect. */
  readonly deadline: string;
  /** The request has no effect on a lease that ends earlier, because a later request has shortened that lease. */
  readonly heldUntil: string;
}

/** A Lua function that checks the `RenewalGuards`. Without them, a late renewal would lengthen a cooldown. */
export const lateRenewalLua: string = `
local function isLate(now, remainingMs, deadline, heldUntil)
  local wasShortened = remainingMs >= 0 and now + remainingMs * 1000 < tonumber(heldUntil)
  return wasShortened or now > tonumber(deadline)
end
`;
