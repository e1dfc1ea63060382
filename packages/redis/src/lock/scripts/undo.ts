import { queueLua } from "./lib/hand-over.js";
import { lockStringLua } from "./lib/lock-string.js";
import { Script } from "../../client/driver/script.js";
import { nowLua } from "./lib/server-time.js";

export interface UndoArgs {
  readonly claimName: string;
  /** The server time in µs at which the claim first joined the queue, or `undefined` if it has not. */
  readonly ticket: string | undefined;
  /** True if this process cannot receive notifications. */
  readonly polls: boolean;
  /** The token of the hold to roll back. */
  readonly fence: string;
}

/**
 * Rolls back a hold that too few replicas acknowledged. A claim that had waited gets its queue position back, because
 * the next waiter would depend on the same replicas.
 *
 * KEYS  see `allKeys`
 * ARGV  1 claim name
 *       2 ticket, or ""
 *       3 "1" if this process cannot receive notifications
 *       4 the hold's token, so that a delayed request cannot roll back a newer hold
 * Reply 1 (decoded as true) if the hold existed, or 0 if it did not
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
