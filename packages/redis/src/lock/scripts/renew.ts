import { KeyList } from "../../client/keys/key-list.js";
import { maxLeaseMs } from "./lib/group-holds.js";
import { maxRetryDelayMs, queueLua } from "./lib/hand-over.js";
import { lockStringLua, revokedMark } from "./lib/lock-string.js";
import { Script } from "../../client/driver/script.js";
import { nowLua } from "./lib/server-time.js";

export interface RenewArgs {
  readonly claimName: string;
  /** In milliseconds. */
  readonly ttl: number;
  /** The server time in µs until which this request may shorten the lease. With `""` it can only lengthen it. */
  readonly shortenUntil: string;
  /** True if no other claim can hold the lock at the same time. */
  readonly isSoleHolder: boolean;
}

export interface RenewReply {
  /** `late` means that a shortening request arrived after `shortenUntil` and had no effect. */
  readonly outcome: "held" | "gone" | "revoked" | "late";
  /** The server time in µs if the outcome is `late`, and otherwise 0. */
  readonly serverMicros: number;
  /** The remaining lease if it is longer than the requested ttl, and otherwise 0. */
  readonly remainingMs: number;
}

/**
 * Renews a lease, but never recreates a lost hold. It shortens a lease only before a deadline, because a delayed
 * request could otherwise undo a later, longer renewal.
 *
 * KEYS  to shorten a lease: see `allKeys`
 *       otherwise, for an exclusive hold: the lock only
 *       otherwise, for a group hold: the lock three times (as padding), holders, fences
 * ARGV  1 claim name
 *       2 ttl in ms
 *       3 the server time in µs until which the lease may be shortened, or ""
 * Reply 1                  renewed
 *       0                  the hold is gone
 *       "revoked"          still held, but revoked and therefore not renewed
 *       a negative number  still held for that many ms, which is longer than requested
 *       the time in µs     too late to shorten the lease, so nothing was changed
 */
export const renewScript: Script<RenewArgs, RenewReply> = new Script({
  lua: `${lockStringLua}
local claim, ttl, shortens = ARGV[1], tonumber(ARGV[2]), ARGV[3] ~= ''
local value, other = lockString()
if other then return other end
${nowLua}
if shortens and now > tonumber(ARGV[3]) then return now end
local alone = fenceOf(value, claim)
if alone then
  if string.sub(value, -2) == '${revokedMark}' then return 'revoked' end
  local left = redis.call('PTTL', KEYS[1])
  if shortens or left < ttl or left > ${maxLeaseMs} then redis.call('PEXPIRE', KEYS[1], ttl) end
  if not shortens then return left > ttl and left <= ${maxLeaseMs} and -left or 1 end
end
if #KEYS == 1 then return 0 end
${queueLua}
if not alone then
  local ends, valid = 0, false
  if groupOf(value) then ends, valid = holdEndOf(claim, now) end
  if ends <= now then return 0 end
  if string.sub(redis.call('HGET', fences, claim) or '', -2) == '${revokedMark}' then return 'revoked' end
  local requestedEnd = now + ttl * 1000
  if shortens or requestedEnd > ends or not valid then setHoldEnd(claim, requestedEnd, now) else return math.min(-1, math.floor((now - ends) / 1000)) end
end
-- The head of the queue has set its timer to the old expiry.
if shortens and ttl < ${maxRetryDelayMs} then notifyWatcher(ttl) end
return 1
`,
  // Where possible, pass only keys that exist. During slot migration, a cluster rejects a script if some of its keys
  // are missing.
  keys(keys, { isSoleHolder, shortenUntil }) {
    if (shortenUntil !== "") return keys.allKeys;
    return new KeyList(isSoleHolder ? [keys.lock] : [keys.lock, keys.lock, keys.lock, keys.holders, keys.fences]);
  },
  argv: ({ claimName, ttl, shortenUntil }) => [claimName, ttl, shortenUntil],
  reply: decodeRenew,
});

export function decodeRenew(raw: unknown): RenewReply {
  if (raw === "revoked") return { outcome: raw, serverMicros: 0, remainingMs: 0 };
  const number = Number(raw);
  const outcome = number === 0 ? "gone" : number > 1 ? "late" : "held";
  return { outcome, serverMicros: outcome === "late" ? number : 0, remainingMs: Math.max(0, -number) };
}
