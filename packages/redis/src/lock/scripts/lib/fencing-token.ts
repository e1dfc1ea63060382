/**
 * Start of the error that says of which type the slot's counter is, if it is not a counter of ours. `string` means that its text is no
 * number to count on from.
 */
export const brokenCounterError = "DLOCK_COUNTER";

/**
 * Lua functions for the next fencing token of the slot, as long as the server's clock is ahead of the last one. Each layout has a counter. Both
 * are read and written, so that tokens also grow where releases of both layouts share locks.
 */
export const freshFenceLua: string = `
local greatestFence = '9223372036854775807'

-- Whole numbers, as text.
local function isLess(one, other)
  return #one < #other or #one == #other and one < other
end

-- Returns the last token of the neighbouring layout. There may be none, and its key may be somebody's lock.
local function neighbourFence()
  local last = redis.pcall('GET', KEYS[7])
  if type(last) == 'string' and string.find(last, '^[1-9]%d*$') and isLess(last, greatestFence) then return last end
end

-- Returns the time as the next token; or nothing, if it cannot follow the last one, which then stays. SET returns the last token. "alone": the
-- neighbouring layout is known to have no counter. "proposed": the time is a client's, and only a counter that exists shows that it is late enough.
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

/** Lua functions for the next fencing token of the slot. They come after `freshFenceLua`. */
export const fencingTokenLua: string = `
local function isError(reply)
  return type(reply) == 'table' and reply.err ~= nil
end

-- Returns the last token, false before the first one; or nothing, and the error: behind what is there no token can follow, and it stays as
-- it is.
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

-- Makes every later token larger than this one. Returns an error, or nothing.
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

-- Returns the next token; or nothing, and the error. Tokens follow the clock, so that they also grow when the counter is lost. INCR counts
-- where Lua's numbers are not exact any more.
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
