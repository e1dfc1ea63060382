import { queueLua } from "./lib/hand-over.js";
import { lockStringLua } from "./lib/lock-string.js";
import { Script } from "../../client/driver/script.js";
import { nowLua } from "./lib/server-time.js";

/** Arguments of the script `force-release`. */
export interface ForceReleaseArgs {
  /** The holds to end, as `inspect` showed them. */
  readonly holds: readonly HoldName[];
}

/** Names one hold. A later hold of the same claim has another fence. */
export interface HoldName {
  readonly claimName: string;
  readonly fence: string;
}

/**
 * Ends the holds that were seen, and no other: a repeat, or a request that comes late, finds none of them. Then grants the lock to the
 * next in the queue who can be notified.
 *
 * KEYS  those of `allKeys`
 * ARGV  for each hold: claim, fence
 * Reply number of holds that it ended
 */
export const forceReleaseScript: Script<ForceReleaseArgs, number> = new Script({
  lua: `${lockStringLua}${queueLua}
local value, other = lockString()
if other then return other end
${nowLua}
value = removeExpiredHolds(value, now)
local ended, after, leave = 0
for place = 1, #ARGV, 2 do
  local claim, fence = ARGV[place], ARGV[place + 1]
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
