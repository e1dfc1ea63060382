import { fencingTokenLua, freshFenceLua } from "./lib/fencing-token.js";
import { endlessHoldError, groupHoldsLua, maxLeaseMs } from "./lib/group-holds.js";
import { handOverLua, maxRetryDelayMs } from "./lib/hand-over.js";
import { lockStringLua, otherLimitError } from "./lib/lock-string.js";
import { Script } from "../../client/driver/script.js";
import { decodeTry, maxProposalSkewMicros, flagBits, type TryReply } from "./try-reply.js";
import { nowLua } from "./lib/server-time.js";

/** If the neighbouring layout issued a token within this time, we assume that its processes are still running. */
const neighbourActiveMicros = 60_000_000;

export interface TryArgs {
  readonly claimName: string;
  /** In milliseconds. */
  readonly ttl: number;
  /** Server time in µs. A request that arrives later has no effect. */
  readonly deadline: string;
  /**
   * Whether a refused claim joins the queue: `join` always does, `barge` only if the queue is not empty, and `once`
   * never.
   */
  readonly mode: "once" | "join" | "barge";
  /** The server time in µs at which the claim first joined the queue, or `undefined` if it has not. */
  readonly ticket: string | undefined;
  /** True if this process cannot receive notifications. */
  readonly polls: boolean;
  /** The token that a quorum would like all its members to use if the lock is free. */
  readonly proposed?: bigint | undefined;
}

/**
 * Makes one attempt. It acquires the lock if it is available and no waiter is ahead of this claim, or confirms a grant
 * that the claim received while it waited. Otherwise it queues the claim, depending on the mode.
 *
 * KEYS  see `attemptKeys`
 * ARGV  1 claim name
 *       2 ttl in ms
 *       3 deadline, as server time in µs
 *       4 mode (see `TryArgs`)
 *       5 ticket, or "" (5 to 7 are optional)
 *       6 "1" if this process cannot receive notifications
 *       7 a proposed token, used if the lock is free and the token exceeds the counter and is near the server's time
 * Reply token (a string)  held for at least the full ttl from now
 *       now               held, with the proposed token
 *       {now, token}      held, with a different token than the proposed one
 *       {now}             the deadline had passed, so nothing was changed
 *       {now, pttl, rank, ticket, flags, publishFailure}  refused (see `TryRefusal`)
 * Error DLOCK_LIMIT n     the lock is in use with the limit n
 *       DLOCK_COUNTER t   the slot's counter is damaged, and has the type t
 *       DLOCK_END never   a hold has no expiry, or expires more than a year from now
 *       DLOCK_TYPE t      the lock's key holds other data of the type t
 */
export const tryScript: Script<TryArgs, TryReply> = new Script({
  lua: `
local claim, ttl = ARGV[1], ARGV[2]
${nowLua}
if now > tonumber(ARGV[3]) then return {now} end
${freshFenceLua}
-- Fast path: an exclusive claim finds no holder and no queue. Only the neighbouring layout's counter may exist.
local found = redis.call('EXISTS', KEYS[1], KEYS[2], KEYS[6], KEYS[7])
if (found == 0 or found == 1 and redis.call('EXISTS', KEYS[7]) == 1) and not string.find(claim, '^[^:]+:[sp]%d*%.') then
  local proposed = tonumber(ARGV[7])
  local fence = proposed and math.abs(proposed - now) < ${maxProposalSkewMicros} and freshFence(proposed, found == 0, true) or freshFence(now, found == 0)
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
  -- A delayed request must not shorten a lease that has been extended since.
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
-- True if the claim must retry in the neighbouring layout, because the lock is held there or the earliest waiter is
-- there.
local function isElsewhere()
  if KEYS[6] == KEYS[2] then return false end
  if value then return not isOurs(value) and string.find(value, '^dlock[12]%.') end
  if neighbourWithTurn(ticket ~= '' and ticket or now) then return true end
  if kindOf(claim) == '' or waiterAt(0) then return false end
  -- If the other counter is ahead, a process that only knows that layout has taken a lock. Its readers can only join a
  -- group in that layout.
  local theirs = neighbourFence()
  return theirs and isLess(lastFence() or '0', theirs) and tonumber(theirs) > now - ${neighbourActiveMicros}
end
if isElsewhere() then
  local first = waiterAt(0)
  -- Wake the next waiter, which must move there too.
  if redis.call('ZREM', KEYS[2], claim, claim .. '~') > 0 and claimOf(first) == claim then notifyWatcher(0) end
  return {now, redis.call('PTTL', KEYS[1]), -1, tonumber(ticket) or 0, ${flagBits.redirect}, ''}
end

-- Reject a hold without a plausible expiry, because the claim would wait for it forever.
if value and isOurs(value) then
  local left = redis.call('PTTL', KEYS[1])
  local last = groupOf(value) and redis.call('ZRANGE', holders, -1, -1)[1]
  local valid = not last or select(2, holdEndOf(last, now))
  if left < 0 or left > ${maxLeaseMs} or not valid then return redis.error_reply('${endlessHoldError} never') end
end

local kind = kindOf(claim)
local function limitOf(kind) return tonumber(string.sub(kind, 2)) or 1 end
-- Returns an error if the lock is in use with a different limit.
local function limitConflict(value)
  if not value or not isOurs(value) then return nil end
  local inUse = limitOf(groupOf(value) or '')
  if inUse ~= limitOf(kind) then return redis.error_reply('${otherLimitError} ' .. inUse) end
end
local other = limitConflict(value)
if other then return other end

-- Returns the number of ms until the lock expires, or for a semaphore until its first permit does.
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
  local score = redis.call('ZSCORE', KEYS[2], claim)
  local polling = not score and redis.call('ZSCORE', KEYS[2], former)
  if polls or not score then
    polls = polls or isGone(claim)
    if ticket == '' then
      ticket = score or polling
      if not ticket then
        -- Join at the back of the queue, even if the clock was set back.
        local last = redis.call('ZRANGE', KEYS[2], -1, -1, 'WITHSCORES')[2]
        ticket = math.max(now, (tonumber(last) or 0) + 1)
      end
      ticket = string.format('%.0f', ticket)
    end
    if polls then member, former = former, claim end
    -- Once a script has run a removal, even of nothing, Redis lets it write when memory is full. This keeps existing
    -- waiters queued.
    if score or polling then redis.call('ZREM', KEYS[2], '') end
    local added = redis.call('ZADD', KEYS[2], 'NX', ticket, member)
    local moved = (score or polling) and redis.call('ZREM', KEYS[2], former) or 0
    rejoined = waitedBefore and added > moved
  end
  if ticket == '' then ticket = string.format('%.0f', score) end
  redis.call('PEXPIRE', KEYS[2], 60000)
end

-- Unless the lock is held exclusively, first grant it to as many of the waiters ahead of the caller as can hold it.
while not value or groupOf(value) do
  local first, gone, mayNotNotify, blocked = nextEligible(claim, value)
  -- We cannot tell whether the first waiter is alive, so give it a grant that expires.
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
    -- It is the caller's turn. This request proves that it is alive, and any waiters ahead of it are dead.
    local taken = take()
    if isError(taken) then return taken end
    redis.call('ZREMRANGEBYRANK', KEYS[2], 0, first and gone or -1)
    grantFollowing(now)
    -- The next waiter's timer may date from long before this hold, so tell it about a short lease.
    local ends = nextEnd(redis.call('GET', KEYS[1]))
    if ends < ${maxRetryDelayMs} then notifyWatcher(ends) end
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
  keys: ({ attemptKeys }) => attemptKeys,
  argv: ({ claimName, ttl, deadline, mode, ticket = "", polls, proposed }) => {
    if (proposed !== undefined) return [claimName, ttl, deadline, mode, ticket, polls ? "1" : "0", String(proposed)];
    return ticket === "" && !polls
      ? [claimName, ttl, deadline, mode]
      : [claimName, ttl, deadline, mode, ticket, polls ? "1" : "0"];
  },
  reply: decodeTry,
});
