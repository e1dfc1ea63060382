import { allKeys } from "../../client/keys/lock-keys.js";
import { longestHold } from "./lib/group-holds.js";
import { longestWait, queueLua } from "./lib/hand-over.js";
import { lockStringLua, revokedMark } from "./lib/lock-string.js";
import { Script } from "../../client/driver/script.js";
import { nowLua } from "./lib/server-time.js";

/** Arguments of the script `renew`. */
export interface RenewArgs {
  readonly claimName: string;
  /** ms */
  readonly ttl: number;
  /** µs of the server's clock until which the request may shorten the lease; `""`: it may only make it longer. */
  readonly shortenUntil: string;
  /** True if this claim is the only one that may hold. */
  readonly alone: boolean;
}

/** What became of a renewal. */
export interface RenewReply {
  /** `late`: the request came too late to shorten the lease, and did nothing. */
  readonly outcome: "held" | "gone" | "revoked" | "late";
  /** µs of the server's clock; 0 unless `late`. */
  readonly serverMicros: number;
  /** ms for which the lease goes on, if that is longer than asked; otherwise 0. */
  readonly left: number;
}

/**
 * Restarts the lease of a hold. Never brings back a hold that is gone. Shortens a lease only until a deadline: otherwise a request that
 * comes late would shorten what a later one has made longer.
 *
 * KEYS  lock, and where several may hold, or the lease becomes shorter: queue, fence, holders, fences; the first two only if it becomes shorter,
 *       else the lock stands in their place
 * ARGV  1 claim
 *       2 ttl, ms
 *       3 µs of the server's clock until which it may shorten the lease, or ""
 * Reply 1: held · 0: gone · "revoked": held, and not renewed · the time, in µs: came too late to shorten it, nothing was done · a negative number: held for so many ms, which is
 *       longer than asked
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
  if shortens or left < ttl or left > ${longestHold} then redis.call('PEXPIRE', KEYS[1], ttl) end
  if not shortens then return left > ttl and left <= ${longestHold} and -left or 1 end
end
if #KEYS == 1 then return 0 end
${queueLua}
if not alone then
  local ends, valid = 0, false
  if groupOf(value) then ends, valid = holdEndOf(claim, now) end
  if ends <= now then return 0 end
  if string.sub(redis.call('HGET', fences, claim) or '', -2) == '${revokedMark}' then return 'revoked' end
  local wanted = now + ttl * 1000
  if shortens or wanted > ends or not valid then setHoldEnd(claim, wanted, now) else return math.min(-1, math.floor((now - ends) / 1000)) end
end
-- The first in the queue has set its timer to the old end.
if shortens and ttl < ${longestWait} then notifyWatcher(ttl) end
return 1
`,
  // Only keys that exist, where that is enough: while their slot moves, a cluster refuses all if some are missing.
  keys(keys, { alone, shortenUntil }) {
    if (shortenUntil !== "") return allKeys(keys);
    return alone ? [keys.lock] : [keys.lock, keys.lock, keys.lock, keys.holders, keys.fences];
  },
  argv: ({ claimName, ttl, shortenUntil }) => [claimName, ttl, shortenUntil],
  reply: decodeRenew,
});

/** Returns the raw reply of the script `renew` as a typed value. */
export function decodeRenew(raw: unknown): RenewReply {
  if (raw === "revoked") return { outcome: raw, serverMicros: 0, left: 0 };
  const number = Number(raw);
  const outcome = number === 0 ? "gone" : number > 1 ? "late" : "held";
  return { outcome, serverMicros: outcome === "late" ? number : 0, left: Math.max(0, -number) };
}
