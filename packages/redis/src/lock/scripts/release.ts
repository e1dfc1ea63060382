import { longestWait, queueLua } from "./lib/hand-over.js";
import { lockStringLua } from "./lib/lock-string.js";
import { Script } from "../../client/driver/script.js";
import { nowLua } from "./lib/server-time.js";

/** Arguments of the script `release`. */
export interface ReleaseArgs {
  readonly claimName: string;
  /** The claim that gets the lock at once, if nobody is before it in the queue. */
  readonly successor?: Successor;
}

/** A claim for a lock that one claim holds alone. */
interface Successor {
  readonly claimName: string;
  /** ms */
  readonly ttl: number;
  /** µs of the server's clock. A request that arrives later treats the claim like any other in the queue. */
  readonly deadline: string;
}

/**
 * Gives up a hold or a place in the queue. Then grants the lock to the successor if it is the next, or else to the next in the queue who can
 * be notified.
 *
 * KEYS  those of `allKeys`
 * ARGV  1 claim
 *       and if there is a successor:
 *       2 its claim name
 *       3 its ttl, ms
 *       4 its deadline, µs of the server's clock
 * Reply the fence of the successor, as a string: it holds the lock · 1: the lock was held · 0: it was not
 *
 * Decoded: the fence of the successor if it holds the lock; else true if the claim held it.
 */
export const releaseScript: Script<ReleaseArgs, string | boolean> = new Script({
  lua: `
local claim, successor = ARGV[1], ARGV[2]
-- The usual case: the claim holds alone, and nobody waits.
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
    -- The next one in the queue asks by itself before a longer lease can end.
    if tonumber(ARGV[3]) < ${longestWait} then notifyWatcher(ARGV[3]) end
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
  -- The first in the queue watches the lock. Now that is another claim, which may fit where this one did not.
  local successor = waiterAt(0)
  if successor and (not value or groupOf(value)) then handOver(value, function() end, now) end
  if successor and waiterAt(0) == successor and notify(successor, 0) == 0 then
    -- It is dead. The one behind it has to look when the holder may be dead too.
    notifyWatcher(math.max(redis.call('PTTL', KEYS[1]), 0))
  end
end
return 0
`,
  argv: ({ claimName, successor }) =>
    successor ? [claimName, successor.claimName, successor.ttl, successor.deadline] : [claimName],
  reply: (raw) => (typeof raw === "string" ? raw : raw === 1),
});
