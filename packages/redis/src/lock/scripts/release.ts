import { maxRetryDelayMs, queueLua } from "./lib/hand-over.js";
import { lockStringLua } from "./lib/lock-string.js";
import { Script } from "../../client/driver/script.js";
import { nowLua } from "./lib/server-time.js";

export interface ReleaseArgs {
  readonly claimName: string;
  /** A claim of this process that acquires the lock in the same request, unless another waiter is ahead of it. */
  readonly successor?: Successor;
}

/** A successor must request an exclusive lock. */
interface Successor {
  readonly claimName: string;
  /** In milliseconds. */
  readonly ttl: number;
  /** Server time in µs. If the request arrives later, the successor is treated like any other waiter. */
  readonly deadline: string;
}

/**
 * Releases a hold or removes a queue entry. Then grants the lock to the successor if it is next in line, or else to the
 * next waiter that can be notified.
 *
 * KEYS  see `allKeys`
 * ARGV  1 claim name
 *       2 the successor's claim name (2 to 4 are optional)
 *       3 the successor's ttl in ms
 *       4 the successor's deadline, as server time in µs
 * Reply the successor's token, as a string, if it now holds the lock
 *       otherwise 1 (decoded as true) if the claim held the lock, or 0 if it did not
 */
export const releaseScript: Script<ReleaseArgs, string | boolean> = new Script({
  lua: `
local claim, successor = ARGV[1], ARGV[2]
-- Fast path: the claim holds the lock exclusively and both queues are empty.
if not successor and redis.call('EXISTS', KEYS[2], KEYS[6]) == 0 then
  local value = redis.pcall('GET', KEYS[1])
  if type(value) == 'string' and string.sub(value, 1, #claim + 1) == claim .. '|' then
    return redis.call('DEL', KEYS[1])
  end
end
${lockStringLua}
local value, other = lockString()
if other then
  redis.call('ZREM', KEYS[2], claim, claim .. '~')
  return other
end
local held = fenceOf(value, claim)
${queueLua}
${nowLua}
if held and successor and now <= tonumber(ARGV[4]) then
  local head = waiterAt(0)
  local fence = (not head or claimOf(head) == successor) and not neighbourWithTurn(now) and enter(successor, now, ARGV[3], '')
  if fence then
    if head then redis.call('ZREM', KEYS[2], head) end
    -- Only a short lease needs a notification. The next waiter retries anyway before a longer one can expire.
    if tonumber(ARGV[3]) < ${maxRetryDelayMs} then notifyWatcher(ARGV[3]) end
    return fence
  end
end
if held then
  handOver(false, function() redis.call('DEL', KEYS[1]) end, now)
  return 1
end
value = removeExpiredHolds(value, now)
if groupOf(value) and redis.call('HEXISTS', fences, claim) == 1 then
  local after, leave = removeHold(claim, value, now)
  handOver(after, leave, now)
  return 1
end
local head = waiterAt(0)
local left = redis.call('ZREM', KEYS[2], claim, claim .. '~')
if left > 0 and claimOf(head) == claim then
  -- The head of the queue has left. The new head must watch the lock, and may be compatible with the current holders.
  local successor = waiterAt(0)
  if successor and (not value or groupOf(value)) then handOver(value, function() end, now) end
  if successor and waiterAt(0) == successor and notify(successor, 0) == 0 then
    -- The new head is dead, so the waiter behind it must retry when the lease expires, in case the holder is dead too.
    notifyWatcher(math.max(redis.call('PTTL', KEYS[1]), 0))
  end
end
return 0
`,
  argv: ({ claimName, successor }) =>
    successor ? [claimName, successor.claimName, successor.ttl, successor.deadline] : [claimName],
  reply: (raw) => (typeof raw === "string" ? raw : raw === 1),
});
