/** No legitimate lease is this long, even after the server's clock was set back. */
export const maxLeaseMs: number = 365 * 24 * 60 * 60 * 1_000;
/** The error code for a hold that has no expiry, or one beyond `maxLeaseMs`. */
export const endlessHoldError = "DLOCK_END";

/**
 * Returns the Lua functions for group holds, which are shared locks and semaphores. They require `lockStringLua` and
 * `fencingTokenLua`. The arguments are the positions of the two keys in KEYS.
 *
 * `holders` stores each hold's expiry in server µs. `fences` stores its token, followed by `|g` until the claim
 * confirms the grant. Both keys and the lock itself expire with the last hold.
 */
export function groupHoldsLua(holders: number, fences: number): string {
  return `
local holders, fences = KEYS[${holders}], KEYS[${fences}]

local function expireWithLastHold(now)
  local last = redis.call('ZRANGE', holders, -1, -1, 'WITHSCORES')[2]
  local left = math.min(math.ceil((tonumber(last) - now) / 1000), ${maxLeaseMs})
  for _, key in ipairs({KEYS[1], holders, fences}) do redis.call('PEXPIRE', key, left) end
end

-- Once a script has run a removal, Redis lets it write even when memory is full, so the ZREM keeps renewals working. It
-- deliberately removes nothing, because during slot migration a key that lost its last member cannot be recreated.
local function setHoldEnd(claim, ends, now)
  redis.call('ZREM', holders, '')
  redis.call('ZADD', holders, string.format('%.0f', ends), claim)
  expireWithLastHold(now)
end

-- Returns the expiry of the claim's hold (0 if it has none), and whether it is plausible. A later request must not
-- shorten a plausible expiry.
local function holdEndOf(claim, now)
  local ends = tonumber(redis.call('ZSCORE', holders, claim) or 0)
  return ends, ends <= now + ${maxLeaseMs * 1_000}
end

-- Removes the expired holds of a group. Returns the lock string, or false if no hold is left.
local function removeExpiredHolds(value, now)
  if not groupOf(value) then return value end
  for _, claim in ipairs(redis.call('ZRANGEBYSCORE', holders, '-inf', string.format('%.0f', now))) do
    redis.call('HDEL', fences, claim)
    redis.call('ZREM', holders, claim)
  end
  if redis.call('EXISTS', holders) == 1 then return value end
  redis.call('DEL', KEYS[1])
  return false
end
`;
}
