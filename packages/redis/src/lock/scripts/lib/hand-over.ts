import { fencingTokenLua, freshFenceLua } from "./fencing-token.js";
import { groupHoldsLua } from "./group-holds.js";

/** A waiting claim retries at least this often, even without a notification. */
export const maxRetryDelayMs = 5_000;

/**
 * Lua functions that grant the lock to the next waiter. They require `lockStringLua`, `fencingTokenLua` and
 * `groupHoldsLua`.
 *
 * A queue member is a claim name, with a trailing `~` if the claim polls because its process cannot be notified. The
 * name up to the first colon is the channel of that process. The message `delay claim lock-key` tells the claim to
 * retry after `delay` ms.
 */
export const handOverLua: string = `
-- How many ms a waiter has to confirm a grant, depending on how the grant was made:
--   claimWindow    by a release that notified the waiter
--   passWindow     by another claim's attempt, which found the lock free and this waiter ahead of it
--   unheardWindow  by a release whose notifications reached no waiter
--   pollingWindow  by a user who may not publish, so the waiter only finds the grant when it polls
local claimWindow, passWindow, unheardWindow, pollingWindow = 1500, 250, 500, 5100

local function waiterAt(rank)
  return redis.call('ZRANGE', KEYS[2], rank, rank)[1]
end

local function claimOf(member)
  return (string.gsub(member, '~$', ''))
end

-- Returns the number of receivers: 0 if the waiter's connection is gone, or -1 if this user may not publish. A polling
-- waiter always counts as reached.
local function notify(member, delay)
  if string.sub(member, -1) == '~' then return 1 end
  local channel = string.match(member, '^[^:]+')
  local receivers = redis.pcall('PUBLISH', channel, delay .. ' ' .. member .. ' ' .. KEYS[1])
  if isError(receivers) then return -1 end
  return receivers
end

-- True if the claim's process is no longer subscribed. Always false for a user who may not run PUBSUB.
local function isGone(claim)
  local counts = redis.pcall('PUBSUB', 'NUMSUB', (string.match(claim, '^[^:]+')))
  return not isError(counts) and counts[2] == 0
end

-- Returns the head of the neighbouring layout's queue and its ticket, after removing dead waiters in front of it. A
-- release only hands over within its own layout's queue, so we must compare both to keep FIFO order.
local function firstNeighbour()
  while KEYS[6] ~= KEYS[2] do
    -- Use pcall, because a legacy queue's key can collide with the name of a lock.
    local first = redis.pcall('ZRANGE', KEYS[6], 0, 0, 'WITHSCORES')
    if not first[1] then return end
    if claimOf(first[1]) ~= first[1] or not isGone(first[1]) then return first[1], tonumber(first[2]) end
    redis.call('ZREM', KEYS[6], first[1])
  end
end

-- Returns the head of the neighbouring layout's queue if it arrived before the head of ours. If our queue is empty, it
-- is compared with "ticket" instead.
local function neighbourWithTurn(ticket)
  local neighbour, theirs = firstNeighbour()
  if not neighbour then return end
  local ours = redis.call('ZRANGE', KEYS[2], 0, 0, 'WITHSCORES')[2] or ticket
  return (not ours or theirs < tonumber(ours)) and neighbour
end

-- True if a claim of this kind can hold the lock now: it is free, a reader joins readers, or a permit is available.
local function fits(kind, value)
  if not value then return true end
  if kind == '' or groupOf(value) ~= kind then return false end
  return kind == 's' or redis.call('ZCARD', holders) < tonumber(string.sub(kind, 2))
end

-- Writes a new hold and returns its token. Returns nil and an error if memory is full or the counter is damaged.
local function enter(claim, now, ms, mark)
  local fence, problem = nextFence(now)
  if not fence then return nil, problem end
  local kind = kindOf(claim)
  if kind == '' then
    local reply = redis.pcall('SET', KEYS[1], claim .. '|' .. fence .. mark, 'PX', ms)
    if isError(reply) then return nil, reply end
    return fence
  end
  if redis.call('EXISTS', KEYS[1]) == 0 then
    redis.call('DEL', holders, fences)
    local reply = redis.pcall('SET', KEYS[1], layoutMark .. '|' .. kind, 'PX', ms)
    if isError(reply) then return nil, reply end
  end
  redis.call('HSET', fences, claim, fence .. mark)
  setHoldEnd(claim, now + ms * 1000, now)
  return fence
end

-- Grants the lock to a member, and removes the first "count" members, of which it is the last, from the queue.
local function grant(member, count, now, window)
  local fence, problem = enter(claimOf(member), now, window, '|g')
  if not fence then return false, problem end
  redis.call('ZREMRANGEBYRANK', KEYS[2], 0, count - 1)
  return true
end

-- Tells the first reachable waiter to retry after "window" ms, so that the queue moves on if a grant is not confirmed.
local function notifyWatcher(window)
  for rank = 0, 7 do
    local watcher = waiterAt(rank)
    if not watcher or notify(watcher, window) ~= 0 then return end
  end
end

-- Finds and notifies the next waiter. Callers write the grant afterwards, because notifying can fail. Returns:
--   1. the first reachable waiter, if it is compatible with the current holders
--   2. the number of unreachable waiters in front of it
--   3. true if this user may not publish
--   4. true if the queue is blocked by an incompatible waiter, or by an earlier one in the neighbouring layout
-- A dead writer does not block the queue, because readers may keep the lock for a long time.
local function nextEligible(me, value)
  local gone = 0
  local theirs = value and select(2, firstNeighbour())
  while true do
    local member = waiterAt(gone)
    if not member then return nil, gone, false, theirs end
    if theirs and theirs < tonumber(redis.call('ZSCORE', KEYS[2], member)) then return nil, gone, false, true end
    local claim = claimOf(member)
    if fits(kindOf(claim), value) then
      if claim == me then return member, gone end
      local receivers = notify(member, 0)
      if receivers < 0 then return nil, gone, true end
      if receivers > 0 then return member, gone end
    elseif claim == me or claim ~= member or groupOf(value) ~= 's' or not isGone(claim) then
      return nil, gone, false, true
    end
    gone = gone + 1
  end
end

-- After a grant to a reader or a permit holder, also grants the lock to the compatible waiters that follow.
local function grantFollowing(now)
  while true do
    local value = redis.call('GET', KEYS[1])
    if not groupOf(value) then return end
    local member, gone = nextEligible(nil, value)
    if not member or not grant(member, gone + 1, now, claimWindow) then return end
  end
end

-- Passes the lock to the next waiter. "leave" removes the caller's hold, and "after" is the lock string without it. If
-- no waiter is reachable, they may all have lost their connections at the same time, so the first gets a short grant
-- and the others stay queued. The DEL in "leave" lets the script write even when memory is full.
local function handOver(after, leave, now)
  local neighbour = not after and neighbourWithTurn()
  if neighbour then
    leave()
    notify(neighbour, 0)
    -- Wake the head of our queue too, because it may have to move to the neighbouring layout.
    notifyWatcher(0)
    return
  end
  local member, gone = nextEligible(nil, after)
  local first = member or (gone > 0 and fits(kindOf(claimOf(waiterAt(0))), after) and waiterAt(0))
  leave()
  if not first then return end
  local window = member and claimWindow or unheardWindow
  if not grant(first, member and gone + 1 or 1, now, window) then return end
  if kindOf(first) ~= '' then grantFollowing(now) end
  notifyWatcher(window)
end

-- Removes the claim's hold from a group. Returns the lock string without it, and a function that finishes the removal.
-- The last hold is only deleted by that function, after the next waiter has been notified.
local function removeHold(claim, value, now)
  if redis.call('ZCARD', holders) == 1 then
    return false, function() redis.call('DEL', KEYS[1], holders, fences) end
  end
  redis.call('HDEL', fences, claim)
  redis.call('ZREM', holders, claim)
  local left = redis.call('PTTL', KEYS[1])
  expireWithLastHold(now)
  local shorter = redis.call('PTTL', KEYS[1])
  -- The head of the queue has set its timer to the lock's expiry, which is now earlier.
  if shorter < left then notifyWatcher(shorter) end
  return value, function() end
end
`;

/** `handOverLua` with all its dependencies except `lockStringLua`. */
export const queueLua: string = `${freshFenceLua}${fencingTokenLua}${groupHoldsLua(4, 5)}${handOverLua}`;
