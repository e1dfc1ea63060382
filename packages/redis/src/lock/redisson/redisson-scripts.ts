import { Script } from "../../client/driver/script.js";
import { KeyList } from "../../client/keys/key-list.js";
import type { LockKeys } from "../../client/keys/lock-keys.js";
import type { ClaimScripts } from "../scripts/claim-scripts.js";
import { fencingTokenLua, freshFenceLua } from "../scripts/lib/fencing-token.js";
import { maxLeaseMs } from "../scripts/lib/group-holds.js";
import { otherTypeError, revokedMark } from "../scripts/lib/lock-string.js";
import { nowLua } from "../scripts/lib/server-time.js";
import { decodeRenew } from "../scripts/renew.js";
import { decodeTry } from "../scripts/try-reply.js";
import { channelOf } from "./redisson-names.js";

export interface Holder {
  /** Our claim name, or Redisson's `client:thread`. */
  readonly field: string;
  /** `"0"` if Redisson's `RLock` holds the lock. */
  readonly fence: string;
  /** The remaining lease in milliseconds. */
  readonly pttl: number;
}

export interface RedissonScripts extends ClaimScripts {
  readonly inspect: Script<undefined, Holder | undefined>;
}

interface RedissonOptions {
  /** True for `RFencedLock`. */
  readonly fenced: boolean;
  /** True in a cluster, where Redisson uses sharded channels. */
  readonly sharded: boolean;
}

/**
 * A new claim that is willing to wait leaves a free lock to existing waiters for this long. Otherwise a process that
 * releases and reacquires would always beat a JVM, which must receive the notification first.
 */
export const headStartMs = 10;

/**
 * The shared Lua functions for tokens expect the counter in KEYS[3] and KEYS[7]. The lock's key pads the unused
 * positions.
 */
const allKeys = ({ lock, fence }: LockKeys) => new KeyList([lock, channelOf(lock), fence, lock, lock, lock, fence]);
const lockAndChannel = ({ lock }: LockKeys) => new KeyList([lock, channelOf(lock)]);
const isOne = (raw: unknown) => raw === 1;

/**
 * A Redisson lock is a hash with one field and a TTL. Redisson reads only its own fields, whose values are reentrancy
 * counts. The value of our field is the fencing token, followed by a mark if the hold is revoked.
 */
const hashLua = ({ fenced, sharded }: RedissonOptions) => `
-- If the claim holds the lock, returns its token and whether the hold is revoked.
local function fenceOf(lock, claim)
  local value = redis.call('TYPE', lock).ok == 'hash' and redis.call('HGET', lock, claim)
  if value then return string.match(value, '^%d*'), string.sub(value, -2) == '${revokedMark}' end
end

-- Returns {field, token, pttl}, or nothing if the lock is free. If the key holds other data, returns nil and an error.
local function holder()
  local kind = redis.call('TYPE', KEYS[1]).ok
  if kind == 'none' then return end
  local field, value = unpack(kind == 'hash' and redis.call('HLEN', KEYS[1]) == 1 and redis.call('HGETALL', KEYS[1]) or {'', ''})
  local pttl = redis.call('PTTL', KEYS[1])
  local isOurs = string.find(field, '^dlock%d+%.')
  value = string.match(value, isOurs and '^%d+' or '^%d+$')
  if pttl < 0 or not value or not string.find(field, ':') then
    return nil, redis.error_reply('${otherTypeError} ' .. kind)
  end
  if not isOurs then value = ${fenced ? "redis.pcall('GET', KEYS[3])" : "nil"} end
  return {field, type(value) == 'string' and value or '0', pttl}
end

-- Redisson only understands numbers, and 0 means that the lock may be free. Errors are ignored, so that a user who may
-- not publish can still release.
local function notify()
  ${sharded ? "if type(redis.pcall('SPUBLISH', KEYS[2], '0')) == 'number' then return end" : ""}
  redis.pcall('PUBLISH', KEYS[2], '0')
end

local function free(field)
  redis.call('HDEL', KEYS[1], field)
  notify()
  return 1
end
`;

/**
 * Replaces `nextFence` with a plain counter. Redisson increments by one, and its resources may store tokens in small
 * integers, so this counter must not follow the clock.
 */
const countLua = `
local function nextFence()
  local _, problem = lastFence()
  if problem then return nil, problem end
  redis.call('INCR', KEYS[3])
  return redis.call('GET', KEYS[3])
end
`;

/**
 * Builds the scripts for Redisson's layout. They have the same arguments and decoded replies as their counterparts in
 * `../scripts`.
 */
export function redissonScripts(options: RedissonOptions): RedissonScripts {
  const hash = hashLua(options);
  const tokens = `${hash}${freshFenceLua}${fencingTokenLua}${options.fenced ? countLua : ""}`;
  const endHold = `${hash}
return fenceOf(KEYS[1], ARGV[1]) == ARGV[2] and free(ARGV[1]) or 0`;
  return {
    try: new Script({
      lua: `${tokens}
local function isWaitedFor()
  return (redis.pcall('PUBSUB', '${options.sharded ? "SHARDNUMSUB" : "NUMSUB"}', KEYS[2])[2] or 0) > 0
end

local claim, ttl = ARGV[1], tonumber(ARGV[2])
${nowLua}
if now > tonumber(ARGV[3]) then return {now} end
local fence = fenceOf(KEYS[1], claim)
if fence then
  -- A delayed request must not shorten a lease that has been extended since.
  if redis.call('PTTL', KEYS[1]) < ttl then redis.call('PEXPIRE', KEYS[1], ttl) end
  return fence
end
local other, problem = holder()
-- There is no queue, so every claim has rank 0.
if other then return {now, other[3], 0, 0, 0} end
if not problem and ARGV[4] == 'new' and isWaitedFor() then return {now, ${headStartMs}, 0, 0, 0} end
if not problem then fence, problem = nextFence(now) end
if problem then return problem end
redis.call('HSET', KEYS[1], claim, fence)
redis.call('PEXPIRE', KEYS[1], ARGV[2])
return fence`,
      keys: allKeys,
      argv: ({ claimName, ttl, deadline, mode, ticket }) => [
        claimName,
        ttl,
        deadline,
        mode !== "once" && ticket === undefined ? "new" : "",
      ],
      reply: decodeTry,
    }),
    renew: new Script({
      lua: `${tokens}
local ttl, shortens = tonumber(ARGV[2]), ARGV[3] ~= ''
${nowLua}
if shortens and now > tonumber(ARGV[3]) then return now end
local fence, revoked = fenceOf(KEYS[1], ARGV[1])
if not fence then return 0 elseif revoked then return 'revoked' end
local left = redis.call('PTTL', KEYS[1])
if not shortens and left > ttl and left <= ${maxLeaseMs} then return -left end
redis.call('PEXPIRE', KEYS[1], ARGV[2])
-- Waiters have set their timers to the old expiry.
if shortens then notify() end
return 1`,
      // Pass only the keys that we need. During slot migration, a cluster rejects a script if some of its keys do not
      // exist.
      keys: (keys, { shortenUntil }) => (shortenUntil === "" ? new KeyList([keys.lock]) : lockAndChannel(keys)),
      argv: ({ claimName, ttl, shortenUntil }) => [claimName, ttl, shortenUntil],
      reply: decodeRenew,
    }),
    renewAll: new Script({
      lua: `${hash}
local held = {}
for index, lock in ipairs(KEYS) do
  local claim, ttl = ARGV[2 * index - 1], ARGV[2 * index]
  local fence, revoked = fenceOf(lock, claim)
  local isDue = fence and not revoked and redis.call('PTTL', lock) <= tonumber(ttl)
  held[index] = isDue and redis.call('PEXPIRE', lock, ttl) or 0
end
return held`,
      keys: (_, renewals) => new KeyList(renewals.map(({ lock }) => lock)),
      argv: (renewals) => renewals.flatMap(({ claimName, ttl }) => [claimName, ttl]),
      reply: (raw) => (raw as readonly unknown[]).map(isOne),
    }),
    raise: new Script({
      lua: `${tokens}
if not fenceOf(KEYS[1], ARGV[1]) then return 0 end
return raiseFence(ARGV[2]) or 1`,
      keys: allKeys,
      argv: ({ claimName, floor }) => [claimName, String(floor)],
      reply: isOne,
    }),
    release: new Script({
      lua: `${hash}
return fenceOf(KEYS[1], ARGV[1]) and free(ARGV[1]) or 0`,
      keys: lockAndChannel,
      argv: ({ claimName }) => [claimName],
      reply: () => false,
    }),
    undo: new Script({
      lua: endHold,
      keys: lockAndChannel,
      argv: ({ claimName, fence }) => [claimName, fence],
      reply: isOne,
    }),
    forceRelease: new Script({
      lua: endHold,
      keys: lockAndChannel,
      argv: ({ holds }) => holds.flatMap(({ claimName, fence }) => [claimName, fence]),
      reply: Number,
    }),
    inspect: new Script({
      lua: `${hash}
local found, problem = holder()
return problem or found or {}`,
      keys: allKeys,
      argv: () => [],
      reply(raw) {
        const [field, fence, pttl] = raw as readonly [string?, string?, number?];
        return field === undefined ? undefined : { field, fence: String(fence), pttl: Number(pttl) };
      },
    }),
    revoke: new Script({
      lua: `${hash}
if fenceOf(KEYS[1], ARGV[1]) == ARGV[2] then redis.call('HSET', KEYS[1], ARGV[1], ARGV[2] .. '${revokedMark}') end
return 0`,
      keys: ({ lock }) => new KeyList([lock]),
      argv: ({ claimName, fence }) => [claimName, fence],
      reply: () => {},
    }),
  };
}
