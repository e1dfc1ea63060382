import { lockStringLua } from "./lib/lock-string.js";
import { Script } from "../../client/driver/script.js";
import { nowLua } from "./lib/server-time.js";

/** A snapshot of a lock and its queue. */
export interface Inspection {
  /** The value of the lock's key, or `""` if the lock is free. */
  readonly value: string;
  /** The remaining lease in milliseconds. Negative if the key has no expiry or does not exist. */
  readonly pttl: number;
  /** The queue in order, followed by the queue of the neighbouring layout. */
  readonly queue: readonly string[];
  /** For shared locks and semaphores: each claim's token, with its `|g` or `|r` suffix if it has one. */
  readonly fences: ReadonlyMap<string, string>;
  /** For shared locks and semaphores: each claim's remaining lease in µs. */
  readonly ends: ReadonlyMap<string, string>;
}

/** RESP2 returns a map as an array of alternating keys and values. */
type RawInspection = [value: string, pttl: number, queue: string[], fences: readonly string[], ends: readonly string[]];

/**
 * Reads a lock and its queue without changing anything.
 *
 * KEYS  see `allKeys`
 * Reply see `RawInspection` and `Inspection`
 */
export const inspectScript: Script<void, Inspection> = new Script({
  lua: `${lockStringLua}
local value, other = lockString()
if other then return other end
${nowLua}
local ends = {}
for _, item in ipairs(redis.call('ZRANGE', KEYS[4], 0, -1)) do
  ends[#ends + 1] = item
  -- Cap the value, because Lua would format a larger one as something that the client cannot parse as an integer.
  ends[#ends + 1] = string.format('%.0f', math.min(redis.call('ZSCORE', KEYS[4], item) - now, 2 ^ 53))
end
local queue = redis.call('ZRANGE', KEYS[2], 0, -1)
if KEYS[6] ~= KEYS[2] then
  -- Use pcall, because a legacy queue's key can collide with the name of a lock.
  for _, claim in ipairs(redis.pcall('ZRANGE', KEYS[6], 0, -1)) do queue[#queue + 1] = claim end
end
return {
  value or '', redis.call('PTTL', KEYS[1]), queue,
  redis.call('HGETALL', KEYS[5]), ends
}
`,
  argv: () => [],
  reply: (raw) => {
    const [value, pttl, queue, fences, ends] = raw as RawInspection;
    return { value, pttl: Number(pttl), queue, fences: mapOf(fences), ends: mapOf(ends) };
  },
});

function mapOf(flat: readonly string[]): ReadonlyMap<string, string> {
  return new Map(flat.flatMap((name, index) => (index % 2 === 0 ? [[name, flat[index + 1] ?? ""] as const] : [])));
}
