// Version 0.1.0 uses the same key for the lock, but has its own queue and token counter. Each of the two layouts is the
// other's neighbour, and these functions keep waiters and tokens in order across both. Where 0.1.0 has never run, they
// find nothing, so a first reading can skip this file and every branch that mentions a neighbour.
//
// They read with pcall, because a key of 0.1.0 can collide with the name of a lock. If a layout has no neighbour, the
// neighbour's keys repeat its own.

/** If the neighbouring layout issued a token within this time, we assume that its processes are still running. */
const neighbourActiveMicros = 60_000_000;

/** A Lua function that reads the neighbour's counter. It is a part of `clockTokenLua`, and calls its `isToken`. */
export const neighbourCounterLua: string = `
local function lastNeighbourToken(neighbourCounterKey)
  if not neighbourCounterKey then return nil end
  local last = redis.pcall('GET', neighbourCounterKey)
  if not isToken(last) then return nil end
  return last
end
`;

/** Lua functions that read the neighbour's queue. They call `waitersLua`. */
export const neighbourQueueLua: string = `
-- Removes dead waiters from the head of the neighbour's queue. Returns the new head and its arrival time.
local function firstNeighbour(lock)
  if lock.neighbourQueueKey == lock.queueKey then return nil end
  while true do
    local first = redis.pcall('ZRANGE', lock.neighbourQueueKey, 0, 0, 'WITHSCORES')
    local waiter, arrival = first[1], first[2]
    if not waiter then return nil end
    if not isDead(waiter) then return waiter, tonumber(arrival) end
    redis.call('ZREM', lock.neighbourQueueKey, waiter)
  end
end

-- Returns the head of the neighbour's queue, unless the head of ours arrived first. If our queue is empty, the optional
-- "callerArrival" stands in for its head.
local function earlierNeighbour(lock, callerArrival)
  local neighbour, neighbourArrival = firstNeighbour(lock)
  if not neighbour then return nil end
  local ourArrival = redis.call('ZRANGE', lock.queueKey, 0, 0, 'WITHSCORES')[2] or callerArrival
  if ourArrival and tonumber(ourArrival) <= neighbourArrival then return nil end
  return neighbour
end
`;

/** A Lua function that chooses the layout for an attempt. It calls `grantsLua` and its dependencies. */
export const neighbourRedirectLua: string = `
-- True if the claim must retry in the neighbouring layout, because the holder or the earliest waiter is there.
local function belongsToNeighbour(lock, value, claim, arrival, now)
  if lock.neighbourQueueKey == lock.queueKey or isOurs(lock, value) then return false end
  if value then return string.find(value, '^dlock[12]%.') ~= nil end
  if earlierNeighbour(lock, arrival or now) then return true end
  if kindOf(claim) == 'exclusive' or waiterAt(lock, 0) then return false end
  -- If the other counter is ahead, a process that only knows that layout has taken a lock. Its readers can only join a
  -- group in that layout.
  local neighbourToken = lastNeighbourToken(lock.neighbourCounterKey)
  if not neighbourToken then return false end
  local ourToken = lastToken(lock) or '0'
  return isLess(ourToken, neighbourToken) and tonumber(neighbourToken) > now - ${neighbourActiveMicros}
end
`;
