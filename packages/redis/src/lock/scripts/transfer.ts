import { Script } from "../../client/driver/script.js";
import { longestWait, queueLua } from "./lib/hand-over.js";
import { lockStringLua } from "./lib/lock-string.js";
import { nowLua } from "./lib/server-time.js";

/** The arguments of the script `transfer`. A prefix is how a lock string continues after its layout mark. */
export interface TransferArgs {
  /** The full name under which the target holds the lock. */
  readonly targetName: string;
  readonly targetPrefix: string;
  readonly sourcePrefix: string;
  readonly ttlMs: number;
  /** In µs of the server's clock. A request that arrives later does nothing. */
  readonly deadline: string;
}

/** The reply of the script `transfer`. */
export type TransferReply =
  | { readonly outcome: "held"; readonly fence: string }
  | { readonly outcome: "late"; readonly serverMicros: number }
  | { readonly outcome: "refused" };

/**
 * Moves an exclusive hold between a claim and a ticket, as `Claim.transfer` describes. It ignores the layout mark of
 * the source, because the process that created a ticket may use the other layout.
 *
 * KEYS  those of `allKeys`
 * ARGV  the members of `TransferArgs`, in their order
 * Reply the fence, as a string: the target holds the lock · 0: neither holds it · the time in µs: the request was late
 */
export const transferScript: Script<TransferArgs, TransferReply> = new Script({
  lua: `${lockStringLua}${queueLua}
local ttl = tonumber(ARGV[4])
${nowLua}
if now > tonumber(ARGV[5]) then return now end
local value, other = lockString()
if other then return other end
-- The pattern excludes revoked holds and unconfirmed grants, which have a suffix after the fence.
local holder, fence = string.match(value or '', '^dlock[12]%.([^|]+|)(%d+)$')
local function isHeldBy(prefix) return holder and string.sub(holder, 1, #prefix) == prefix end
local left = redis.call('PTTL', KEYS[1])
if isHeldBy(ARGV[2]) then
  -- Write even if nothing changes: WAIT only covers the writes of its own connection.
  redis.call('SET', KEYS[1], value, 'PX', math.max(left, ttl))
  return fence
end
if not isHeldBy(ARGV[3]) then return 0 end
-- The source may have drawn its token from the counter of the other layout.
local problem = raiseFence(fence)
if problem then return problem end
fence, problem = nextFence(now)
if problem then return problem end
redis.call('SET', KEYS[1], ARGV[1] .. '|' .. fence, 'PX', ttl)
-- The first waiter has set its timer to the old expiry.
if ttl < left and ttl < ${longestWait} then notifyWatcher(ttl) end
return fence
`,
  argv: ({ targetName, targetPrefix, sourcePrefix, ttlMs, deadline }) => [
    targetName,
    targetPrefix,
    sourcePrefix,
    ttlMs,
    deadline,
  ],
  reply(raw) {
    if (typeof raw === "string") return { outcome: "held", fence: raw };
    return raw === 0 ? { outcome: "refused" } : { outcome: "late", serverMicros: Number(raw) };
  },
});
