import { queueLua } from "./lib/hand-over.js";
import { lockStringLua } from "./lib/lock-string.js";
import { Script } from "../../client/driver/script.js";
import { nowLua } from "./lib/server-time.js";

/** Arguments of the script `undo`. */
export interface UndoArgs {
  readonly claimName: string;
  /** µs of the server's clock at which the claim first joined the queue; `undefined`: it never did. */
  readonly ticket: string | undefined;
  /** True if this process cannot be notified. */
  readonly polls: boolean;
  /** Fence of the hold. */
  readonly fence: string;
}

/**
 * Takes back a hold that too few replicas acknowledged. A claim that waited keeps its place: the next in the queue would need the same
 * replicas.
 *
 * KEYS  those of `allKeys`
 * ARGV  1 claim
 *       2 ticket, or ""
 *       3 "1": this process cannot be notified
 *       4 fence of the hold: a request that comes late leaves a later hold alone
 * Reply 1: it was held · 0: it was not
 *
 * Decoded: true if it was held.
 */
export const undoScript: Script<UndoArgs, boolean> = new Script({
  lua: `${lockStringLua}${queueLua}
local claim, ticket, fence = ARGV[1], ARGV[2], ARGV[4]
${nowLua}
local value, other = lockString()
if other then return other end
value = removeExpiredHolds(value, now)
local after, leave = false, function() redis.call('DEL', KEYS[1]) end
if groupOf(value) and string.match(redis.call('HGET', fences, claim) or '', '^%d+') == fence then
  after, leave = removeHold(claim, value, now)
elseif fenceOf(value, claim) ~= fence then
  return 0
end
if ticket ~= '' then
  leave()
  redis.call('ZADD', KEYS[2], 'NX', ticket, claim .. (ARGV[3] == '1' and '~' or ''))
  redis.call('PEXPIRE', KEYS[2], 60000)
else
  handOver(after, leave, now)
end
return 1
`,
  argv: ({ claimName, ticket = "", polls, fence }) => [claimName, ticket, polls ? "1" : "0", fence],
  reply: (raw) => raw === 1,
});
