/** The error code for a conflicting semaphore limit. It is followed by the limit in use. */
export const otherLimitError = "DLOCK_LIMIT";
/** The error code for a lock key that holds other data. It is followed by the key's Redis type. */
export const otherTypeError = "DLOCK_TYPE";
/** The suffix on the token of a revoked hold. */
export const revokedMark = "|r";

/**
 * Lua functions that parse claim names and the lock string, which is the value of the lock's key. They must precede the
 * other shared functions. The layout is taken from the claim name in ARGV[1].
 *
 * The lock string has one of these forms:
 * - `claim|fence`: an exclusive hold. `fence` is its fencing token.
 * - `claim|fence|g`: a grant that the claim has not confirmed yet.
 * - `claim|fence|r`: a revoked hold.
 * - `dlock2.|kind`: a group of holders. The legacy layout has the mark `dlock1.` instead.
 *
 * A value without this layout's mark belongs to another library or layout. The kind of a hold is `s` for a reader, `p3`
 * for one of three permits, and the empty string for an exclusive hold.
 */
export const lockStringLua: string = `
local layoutMark = string.sub(ARGV[1] or '', 1, 7)

-- Returns the lock string. If the key has another type, returns nil and an error that names the type.
local function lockString()
  local value = redis.pcall('GET', KEYS[1])
  if type(value) ~= 'table' then return value end
  if string.sub(value.err, 1, 9) ~= 'WRONGTYPE' then return nil, value end
  local kind = redis.pcall('TYPE', KEYS[1])
  return nil, redis.error_reply('${otherTypeError} ' .. (kind.ok or 'value'))
end

-- True if the value was written in this layout, rather than by another library or another dlock layout.
local function isOurs(value)
  return string.sub(value, 1, 7) == layoutMark
end

-- Returns the claim's token if it holds the lock exclusively.
local function fenceOf(value, claim)
  if value and string.sub(value, 1, #claim + 1) == claim .. '|' then
    return string.match(value, '^%d+', #claim + 2)
  end
end

-- Returns the kind of the holders if a group holds the lock.
local function groupOf(value)
  return value and isOurs(value) and string.match(value, '^|([sp]%d*)$', 8)
end

-- Returns the kind of hold that the claim requests.
local function kindOf(claim)
  return string.match(claim, '^[^:]+:([sp]%d*)%.') or ''
end
`;
