import { queueLua } from "./lib/hand-over.js";
import { lockStringLua } from "./lib/lock-string.js";
import { Script } from "../../client/driver/script.js";
import { nowLua } from "./lib/server-time.js";

export interface DowngradeArgs {
  readonly claimName: string;
}

/**
 * Turns an exclusive hold into a shared one with the same expiry, and grants the lock to the readers at the head of the
 * queue.
 *
 * KEYS  see `allKeys`
 * ARGV  1 claim name
 * Reply 1 (decoded as true) if the hold is now shared, or 0 if it is gone
 */
export const downgradeScript: Script<DowngradeArgs, boolean> = new Script({
  lua: `${lockStringLua}${queueLua}
local claim = ARGV[1]
${nowLua}
local value, other = lockString()
if other then return other end
value = removeExpiredHolds(value, now)
local fence = fenceOf(value, claim)
if not fence then return groupOf(value) == 's' and redis.call('HEXISTS', fences, claim) or 0 end
local left = redis.call('PTTL', KEYS[1])
-- Delete first. Once a script has deleted something, Redis lets it write even when memory is full.
redis.call('DEL', holders, fences)
redis.call('SET', KEYS[1], layoutMark .. '|s', 'PX', left)
redis.call('HSET', fences, claim, fence)
setHoldEnd(claim, now + left * 1000, now)
grantFollowing(now)
notifyWatcher(claimWindow)
return 1
`,
  argv: ({ claimName }) => [claimName],
  reply: (raw) => raw === 1,
});
