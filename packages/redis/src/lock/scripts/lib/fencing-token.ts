/**
 * The error code for a damaged token counter. It is followed by the key's Redis type, where `string` means that the
 * value is not a number that we can increment.
 */
export const brokenCounterError = "DLOCK_COUNTER";

/**
 * Lua functions for the fast path of token generation, which applies while the server's clock is ahead of the last
 * token. Each layout has its own counter. We read and update both, so that tokens also increase in a mixed fleet.
 */
export const freshFenceLua: string = `
local greatestFence = '9223372036854775807'

-- Compares two integers given as strings, because Lua's numbers cannot hold all tokens exactly.
local function isLess(a, b)
  return #a < #b or #a == #b and a < b
end

-- Returns the neighbouring layout's last token, if any. Its key may be missing, or may collide with the name of a lock.
local function neighbourFence()
  local last = redis.pcall('GET', KEYS[7])
  if type(last) == 'string' and string.find(last, '^[1-9]%d*$') and isLess(last, greatestFence) then return last end
end

-- Uses the time as the next token. If the time does not exceed the last token, restores the counter and returns
-- nothing.
-- "alone" means that the neighbouring layout is known to have no counter.
-- "proposed" means that the time came from a client, so only an existing counter can prove that it is large enough.
local function freshFence(now, alone, proposed)
  local fence = string.format('%.0f', now)
  local neighbour = not alone and neighbourFence()
  if neighbour and not isLess(neighbour, fence) then return end
  local last
  if proposed then last = redis.pcall('SET', KEYS[3], fence, 'XX', 'GET') else last = redis.pcall('SET', KEYS[3], fence, 'GET') end
  if proposed and not last then return end
  if not last or type(last) == 'string' and #last == #fence and last < fence and string.find(last, '^[1-9]%d*$') then
    if neighbour then redis.call('SET', KEYS[7], fence) end
    return fence
  end
  if type(last) == 'string' then redis.call('SET', KEYS[3], last) end
end
`;

/** Lua functions for token generation in all other cases. They require `freshFenceLua`. */
export const fencingTokenLua: string = `
local function isError(reply)
  return type(reply) == 'table' and reply.err ~= nil
end

-- Returns the last token, or false if there is none yet. For a damaged counter, returns nil and an error and changes
-- nothing.
local function lastFence()
  local last = redis.pcall('GET', KEYS[3])
  if isError(last) then
    if string.sub(last.err, 1, 9) ~= 'WRONGTYPE' then return nil, last end
    local kind = redis.pcall('TYPE', KEYS[3])
    return nil, redis.error_reply('${brokenCounterError} ' .. (kind.ok or 'value'))
  end
  if last and last ~= '0' and not (string.find(last, '^[1-9]%d*$') and isLess(last, greatestFence)) then
    return nil, redis.error_reply('${brokenCounterError} string')
  end
  return last
end

-- Makes every later token larger than "floor". Returns an error on failure.
local function raiseFence(floor)
  local last, problem = lastFence()
  if problem then return problem end
  if not last or isLess(last, floor) then
    local reply = redis.pcall('SET', KEYS[3], floor)
    if isError(reply) then return reply end
  end
  local neighbour = neighbourFence()
  if neighbour and isLess(neighbour, floor) then redis.call('SET', KEYS[7], floor) end
end

-- Returns the next token, or nil and an error. Tokens follow the clock, so they keep increasing even if the counter is
-- lost. If the counter is ahead of the clock, INCR advances it, because Lua's numbers may be inexact there.
local function nextFence(now)
  local fresh = freshFence(now)
  if fresh then return fresh end
  local problem = raiseFence(neighbourFence() or '0')
  if problem then return nil, problem end
  local last = lastFence()
  local reply = tonumber(last) < now and redis.pcall('SET', KEYS[3], string.format('%.0f', now)) or redis.pcall('INCR', KEYS[3])
  if isError(reply) then return nil, reply end
  last = redis.call('GET', KEYS[3])
  raiseFence(last)
  return last
end
`;
