import { allKeys } from "../../client/keys/lock-keys.js";
import { fencingTokenLua, freshFenceLua } from "./lib/fencing-token.js";
import { endlessHoldError, groupHoldsLua, longestHold } from "./lib/group-holds.js";
import { handOverLua, longestWait } from "./lib/hand-over.js";
import { lockStringLua, otherLimitError } from "./lib/lock-string.js";
import { Script } from "../../client/driver/script.js";
import { decodeTry, farthestProposal, flagBits, type TryReply } from "./try-reply.js";
import { nowLua } from "./lib/server-time.js";

/** µs for which the processes of another release are expected to come again. */
const neighbourhood = 60_000_000;

/** Arguments of the script `try`. */
export interface TryArgs {
  readonly claimName: string;
  /** ms */
  readonly ttl: number;
  /** µs of the server's clock. A request that arrives later does nothing. */
  readonly deadline: string;
  /** `join` takes a place in the queue, `barge` only if others wait there, `once` never. */
  readonly mode: "once" | "join" | "barge";
  /** µs of the server's clock at which the claim first joined the queue; `undefined`: it never did. */
  readonly ticket: string | undefined;
  /** True if this process cannot be notified. */
  readonly polls: boolean;
  /** The token that a quorum wants for a free lock. */
  readonly proposed?: bigint | undefined;
}

/**
 * Takes the lock if it is free and nobody is before this claim; confirms a grant; otherwise takes a place in the queue if asked to.
 *
 * KEYS  those of `allKeys`, and silence
 * ARGV  1 claim
 *       2 ttl, ms
 *       3 deadline, µs of the server's clock: a request that arrives later does nothing
 *       4 "once": no place in the queue · "join": a place · "barge": a place only if others wait
 *       5 ticket: µs of the server's clock at which this claim first joined, or "", which may be left out at the end
 *       6 "1": this process cannot be notified; may be left out otherwise
 *       7 a proposed fence, which may be left out: a free lock gets it if it exceeds the counter, and is within a second of the clock
 * Reply the fence, as a string: held, for the full ttl from now or for longer
 *       now: the same, with the fence that was proposed
 *       {now, fence}: the same, of a free lock for which another fence was proposed
 *       {now}: came too late, nothing was done
 *       {now, ms until a place may come free by itself or a negative pttl, rank in the queue or -1, ticket, flags, reason}: not now. The
 *       reason says why nobody may notify the claim, and is "" where somebody will
 *       an error DLOCK_LIMIT n: the key is in use with that limit
 *       an error DLOCK_COUNTER t: the slot's counter is a value of that type, which no token can follow
 *       an error DLOCK_END never: a hold ends more than a year ahead or never, as none of ours does
 *       an error DLOCK_TYPE t, as of every script: the lock's name has a value of that type, which is nobody's lock
 */
export const tryScript: Script<TryArgs, TryReply> = new Script({
  lua: `
local claim, ttl = ARGV[1], ARGV[2]
${nowLua}
if now > tonumber(ARGV[3]) then return {now} end
${freshFenceLua}
-- The usual case: one who will hold alone finds neither a holder nor a queue, and perhaps the counter of an earlier release.
local found = redis.call('EXISTS', KEYS[1], KEYS[2], KEYS[6], KEYS[7])
if (found == 0 or found == 1 and redis.call('EXISTS', KEYS[7]) == 1) and not string.find(claim, '^[^:]+:[sp]%d*%.') then
  local proposed = tonumber(ARGV[7])
  local fence = proposed and math.abs(proposed - now) < ${farthestProposal} and freshFence(proposed, found == 0, true) or freshFence(now, found == 0)
  if fence then
    local reply = redis.pcall('SET', KEYS[1], claim .. '|' .. fence, 'PX', ttl)
    return reply.err and reply or fence == ARGV[7] and now or proposed and {now, fence} or fence
  end
end
ttl = tonumber(ttl)
local mode, ticket, polls = ARGV[4], ARGV[5] or '', ARGV[6] == '1'
${lockStringLua}
local value, problem = lockString()
if problem then return problem end
local fence = fenceOf(value, claim)
if fence then
  local granted = string.sub(value, -2) == '|g'
  -- A request that comes late must not shorten a lease that was extended meanwhile.
  if granted or redis.call('PTTL', KEYS[1]) < ttl then redis.call('PEXPIRE', KEYS[1], ttl) end
  if granted then redis.call('SET', KEYS[1], claim .. '|' .. fence, 'KEEPTTL') end
  return fence
end
${fencingTokenLua}${groupHoldsLua(4, 5)}
value = removeExpiredHolds(value, now)
if groupOf(value) then
  local mine = redis.call('HGET', fences, claim) or ''
  fence = string.match(mine, '^%d+')
  if fence then
    local ends = now + ttl * 1000
    local before, valid = holdEndOf(claim, now)
    if mine == fence and valid then ends = math.max(ends, before) end
    setHoldEnd(claim, ends, now)
    redis.call('HSET', fences, claim, fence)
    return fence
  end
end

${handOverLua}
-- The lock is held in the neighbouring layout, or the first of all who wait does so there: the claim has to ask there.
local function isElsewhere()
  if KEYS[6] == KEYS[2] then return false end
  if value then return not isOurs(value) and string.find(value, '^dlock[12]%.') end
  if neighbourWithTurn(ticket ~= '' and ticket or now) then return true end
  if kindOf(claim) == '' or waiterAt(0) then return false end
  -- Our counter is behind if a process that knows the other layout alone took a lock. Readers of such processes can join only there.
  local theirs = neighbourFence()
  return theirs and isLess(lastFence() or '0', theirs) and tonumber(theirs) > now - ${neighbourhood}
end
if isElsewhere() then
  local first = waiterAt(0)
  -- The next one has to go there too.
  if redis.call('ZREM', KEYS[2], claim, claim .. '~') > 0 and claimOf(first) == claim then notifyWatcher(0) end
  return {now, redis.call('PTTL', KEYS[1]), -1, tonumber(ticket) or 0, ${flagBits.elsewhere}, ''}
end

-- A claim that waited for the end of such a hold would wait for ever.
if value and isOurs(value) then
  local left = redis.call('PTTL', KEYS[1])
  local last = groupOf(value) and redis.call('ZRANGE', holders, -1, -1)[1]
  local valid = not last or select(2, holdEndOf(last, now))
  if left < 0 or left > ${longestHold} or not valid then return redis.error_reply('${endlessHoldError} never') end
end

local kind = kindOf(claim)
local function limitOf(kind) return tonumber(string.sub(kind, 2)) or 1 end
-- Returns the error if the key is in use with another limit.
local function limitConflict(value)
  if not value or not isOurs(value) then return nil end
  local inUse = limitOf(groupOf(value) or '')
  if inUse ~= limitOf(kind) then return redis.error_reply('${otherLimitError} ' .. inUse) end
end
local other = limitConflict(value)
if other then return other end

-- Returns the ms until a place may come free by itself.
local function nextEnd(value)
  if string.sub(groupOf(value) or '', 1, 1) ~= 'p' then return redis.call('PTTL', KEYS[1]) end
  return math.ceil((tonumber(redis.call('ZRANGE', holders, 0, 0, 'WITHSCORES')[2]) - now) / 1000)
end
local function take()
  local fence, problem = enter(claim, now, ttl, '')
  return fence or problem
end

if fits(kind, value) and not waiterAt(0) and not (value and firstNeighbour()) then return take() end
local member, rejoined, waitedBefore = claim, false, ticket ~= ''
if mode == 'join' or (mode == 'barge' and waiterAt(0)) then
  local former = claim .. '~'
  local place = redis.call('ZSCORE', KEYS[2], claim)
  local polling = not place and redis.call('ZSCORE', KEYS[2], former)
  if polls or not place then
    polls = polls or isGone(claim)
    if ticket == '' then
      ticket = place or polling
      if not ticket then
        -- Behind everybody, also when the clock was set back.
        local last = redis.call('ZRANGE', KEYS[2], -1, -1, 'WITHSCORES')[2]
        ticket = math.max(now, (tonumber(last) or 0) + 1)
      end
      ticket = string.format('%.0f', ticket)
    end
    if polls then member, former = former, claim end
    -- After a removal, even of nothing, Redis lets a script write also when its memory is full: who waits can go on.
    if place or polling then redis.call('ZREM', KEYS[2], '') end
    local added = redis.call('ZADD', KEYS[2], 'NX', ticket, member)
    local moved = (place or polling) and redis.call('ZREM', KEYS[2], former) or 0
    rejoined = waitedBefore and added > moved
  end
  if ticket == '' then ticket = string.format('%.0f', place) end
  redis.call('PEXPIRE', KEYS[2], 60000)
end

-- Those before the caller enter first, as many as fit: nobody beside one who holds alone.
while not value or groupOf(value) do
  local first, gone, mayNotNotify, blocked = nextEligible(claim, value)
  -- It may be dead, so that its grant must have an end.
  if mayNotNotify then first = waiterAt(gone) end
  if first and claimOf(first) ~= claim then
    local window = mayNotNotify and pollingWindow or passWindow
    local granted, trouble = grant(first, gone + 1, now, window)
    if not granted then return trouble end
    notifyWatcher(window)
    value = redis.call('GET', KEYS[1])
  elseif blocked or not fits(kind, value) then
    break
  else
    -- The caller is alive, for it asks; those before it are gone.
    local taken = take()
    if isError(taken) then return taken end
    redis.call('ZREMRANGEBYRANK', KEYS[2], 0, first and gone or -1)
    grantFollowing(now)
    -- The next one may not have looked since long before this hold.
    local ends = nextEnd(redis.call('GET', KEYS[1]))
    if ends < ${longestWait} then notifyWatcher(ends) end
    return taken
  end
end
other = limitConflict(value)
if other then
  redis.call('ZREM', KEYS[2], member)
  return other
end

local flags = 0
if value and not isOurs(value) then
  flags = ${flagBits.foreign}
  if string.match(value, '^dlock%d+%.') then flags = flags + ${flagBits.otherLayout} end
elseif value and string.sub(value, -2) == '|g' then
  flags = ${flagBits.unconfirmed}
end
if member ~= claim then flags = flags + ${flagBits.polling} end
if rejoined then flags = flags + ${flagBits.rejoined} end
local silence = redis.pcall('GET', KEYS[8])
return {
  now, nextEnd(value), redis.call('ZRANK', KEYS[2], member) or -1, tonumber(ticket) or 0, flags,
  type(silence) == 'string' and silence or ''
}
`,
  keys: (keys) => [...allKeys(keys), keys.silence],
  argv: ({ claimName, ttl, deadline, mode, ticket = "", polls, proposed }) => {
    if (proposed !== undefined) return [claimName, ttl, deadline, mode, ticket, polls ? "1" : "0", String(proposed)];
    return ticket === "" && !polls
      ? [claimName, ttl, deadline, mode]
      : [claimName, ttl, deadline, mode, ticket, polls ? "1" : "0"];
  },
  reply: decodeTry,
});
