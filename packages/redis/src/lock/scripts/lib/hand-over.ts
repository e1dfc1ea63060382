import { fencingTokenLua, freshFenceLua } from "./fencing-token.js";
import { groupHoldsLua } from "./group-holds.js";

/** ms after which a waiting claim asks again without a message, at most. */
export const longestWait = 5_000;

/**
 * Lua functions that grant the lock to the next in the queue. They come after `lockStringLua`, `fencingTokenLua` and `groupHoldsLua`.
 *
 * A member of the queue is the name of a claim. A "~" behind it says that its process cannot be notified, so that the claim polls. The part of the
 * name up to its first colon is the channel of its process. A message is "delay claim lock-key": the claim should ask again in so many ms.
 */
export const handOverLua: string = `
-- ms in which a grant has to be confirmed. Each window is for grants by somebody else: a release that notified the waiter, a waiter
-- that passes the lock on, a release that nobody heard, and a user who may not notify, so that the claim finds the grant when it
-- polls.
local claimWindow, passWindow, unheardWindow, pollingWindow = 1500, 250, 500, 5100

local function waiterAt(rank)
  return redis.call('ZRANGE', KEYS[2], rank, rank)[1]
end

local function claimOf(member)
  return (string.gsub(member, '~$', ''))
end

-- Returns how many received the message. 0: the connection of the waiter is gone. -1: this user may not publish.
local function notify(member, delay)
  if string.sub(member, -1) == '~' then return 1 end
  local channel = string.match(member, '^[^:]+')
  local receivers = redis.pcall('PUBLISH', channel, delay .. ' ' .. member .. ' ' .. KEYS[1])
  if isError(receivers) then return -1 end
  return receivers
end

-- True if nobody listens for the claim any more. A user without the right to ask never finds that out.
local function isGone(claim)
  local heard = redis.pcall('PUBSUB', 'NUMSUB', (string.match(claim, '^[^:]+')))
  return not isError(heard) and heard[2] == 0
end

-- Returns the first in the queue of the neighbouring layout, and its ticket. Removes those before it who are gone. A release of that layout hands
-- the lock over in that queue only, and a release of ours in ours: so one who knows both has to see who came first.
local function firstNeighbour()
  while KEYS[6] ~= KEYS[2] do
    -- The name may be that of somebody's lock.
    local first = redis.pcall('ZRANGE', KEYS[6], 0, 0, 'WITHSCORES')
    if not first[1] then return end
    if claimOf(first[1]) ~= first[1] or not isGone(first[1]) then return first[1], tonumber(first[2]) end
    redis.call('ZREM', KEYS[6], first[1])
  end
end

-- Returns the first in the queue of the neighbouring layout, if nobody in ours came before it, nor a claim with this ticket.
local function neighbourWithTurn(ticket)
  local neighbour, theirs = firstNeighbour()
  if not neighbour then return end
  local ours = redis.call('ZRANGE', KEYS[2], 0, 0, 'WITHSCORES')[2] or ticket
  return (not ours or theirs < tonumber(ours)) and neighbour
end

-- True if a claim of this kind may enter beside those who hold: readers beside readers, and as many as there are permits.
local function fits(kind, value)
  if not value then return true end
  if kind == '' or groupOf(value) ~= kind then return false end
  return kind == 's' or redis.call('ZCARD', holders) < tonumber(string.sub(kind, 2))
end

-- Writes a new hold and returns its token; or nothing, and the error: there is no memory for it, or no token.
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

-- Grants the lock to a member, the last of the first "count" in the queue, and then removes all of these from the queue.
local function grant(member, count, now, window)
  local fence, problem = enter(claimOf(member), now, window, '|g')
  if not fence then return false, problem end
  redis.call('ZREMRANGEBYRANK', KEYS[2], 0, count - 1)
  return true
end

-- Asks the first waiter that can be notified to look, when the window is over, if the grant was confirmed.
local function notifyWatcher(window)
  for rank = 0, 7 do
    local watcher = waiterAt(rank)
    if not watcher or notify(watcher, window) ~= 0 then return end
  end
end

-- Returns four values:
-- the first in the queue who can be notified, if it fits beside those who hold;
-- how many before it cannot be notified;
-- true if this user may not notify;
-- true if somebody in the queue does not fit, or if its turn comes after that of a neighbour. Writers who are gone do not count: readers may go
-- on for long.
-- Notifying comes before writing, because it may fail.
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

-- Grants the lock to those behind who fit beside the one who got it last: readers beside readers, while there are permits.
local function grantFollowing(now)
  while true do
    local value = redis.call('GET', KEYS[1])
    if not groupOf(value) then return end
    local member, gone = nextEligible(nil, value)
    if not member or not grant(member, gone + 1, now, claimWindow) then return end
  end
end

-- Hands the lock over. "leave" removes the caller's hold, "after" is the lock string without it. When nobody can be notified, all
-- waiters may have lost their connections at once: the first one gets a short grant, and the others keep their places. After a DEL,
-- Redis lets a script write also when its memory is full.
local function handOver(after, leave, now)
  local neighbour = not after and neighbourWithTurn()
  if neighbour then
    leave()
    notify(neighbour, 0)
    -- The first of ours finds out whose turn it is, and may go there.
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

-- Removes the claim's hold from a group. Returns the lock string without it, and a function for the rest of the work: the last hold is
-- removed only after the next claim was notified.
local function removeHold(claim, value, now)
  if redis.call('ZCARD', holders) == 1 then
    return false, function() redis.call('DEL', KEYS[1], holders, fences) end
  end
  redis.call('HDEL', fences, claim)
  redis.call('ZREM', holders, claim)
  local left = redis.call('PTTL', KEYS[1])
  expireWithLastHold(now)
  local shorter = redis.call('PTTL', KEYS[1])
  -- The first in the queue has set its timer to the end of the last hold, which is sooner now.
  if shorter < left then notifyWatcher(shorter) end
  return value, function() end
end
`;

/** `handOverLua` with all that it needs but `lockStringLua`. */
export const queueLua: string = `${freshFenceLua}${fencingTokenLua}${groupHoldsLua(4, 5)}${handOverLua}`;
