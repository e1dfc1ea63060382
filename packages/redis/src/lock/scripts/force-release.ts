import { queueLua } from "./lib/hand-over.js";
import { lockStringLua } from "./lib/lock-string.js";
import { Script } from "../../client/driver/script.js";
import { nowLua } from "./lib/server-time.js";

export interface ForceReleaseArgs {
  /** The holds to release, as `inspect` reported them. */
  readonly holds: readonly HoldName[];
}

/** Identifies one hold. A later hold of the same claim has a different token. */
export interface HoldName {
  readonly claimName: string;
  readonly fence: string;
}

/**
 * Releases exactly the given holds, and grants the lock to the next waiter that can be notified. A duplicate or delayed
 * request is harmless, because it cannot match a newer hold.
 *
 * KEYS  see `allKeys`
 * ARGV  the claim name and token of each hold
 * Reply the number of holds released
 */
export const forceReleaseScript: Script<ForceReleaseArgs, number> = new Script({
  lua: `${lockStringLua}${queueLua}
local value, other = lockString()
if other then return other end
${nowLua}
value = removeExpiredHolds(value, now)
local ended, after, leave = 0
for index = 1, #ARGV, 2 do
  local claim, fence = ARGV[index], ARGV[index + 1]
  if fenceOf(value, claim) == fence then
    ended, after, leave = ended + 1, false, function() redis.call('DEL', KEYS[1]) end
  elseif groupOf(value) and redis.call('ZSCORE', holders, claim)
    and string.match(redis.call('HGET', fences, claim) or '', '^%d*') == fence then
    after, leave = removeHold(claim, value, now)
    ended, value = ended + 1, after
  end
end
if ended > 0 then handOver(after, leave, now) end
return ended
`,
  argv: ({ holds }) => holds.flatMap(({ claimName, fence }) => [claimName, fence]),
  reply: Number,
});
