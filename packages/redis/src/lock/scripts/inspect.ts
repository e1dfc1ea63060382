import { lockStringLua } from "./lib/lock-string.js";
import { Script } from "../../client/driver/script.js";
import { nowLua } from "./lib/server-time.js";

/** The lock and its queue, as the server has them. */
export interface Inspection {
  /** The lock string; `""`: there is none. */
  readonly value: string;
  /** ms until the lock expires; negative: it does not, or there is none. */
  readonly pttl: number;
  /** Members of the queue, in their order, and behind them those of the neighbouring layout. */
  readonly queue: readonly string[];
  /** `fence` or `fence|g` by claim, if several hold the lock together. */
  readonly fences: ReadonlyMap<string, string>;
  /** µs until each hold ends, by claim, if several hold the lock together. */
  readonly ends: ReadonlyMap<string, string>;
}

/** Maps are lists of names and values in turn, as RESP2 has them. */
type RawInspection = [value: string, pttl: number, queue: string[], fences: readonly string[], ends: readonly string[]];

/**
 * Shows the lock and its queue, and changes nothing.
 *
 * KEYS  those of `allKeys`
 * Reply {the lock string or "", its pttl, the members of the queue in their order, the fences of several holders by claim, the µs until
 *       each hold ends by claim}
 */
export const inspectScript: Script<void, Inspection> = new Script({
  lua: `${lockStringLua}
local value, other = lockString()
if other then return other end
${nowLua}
local ends = {}
for _, item in ipairs(redis.call('ZRANGE', KEYS[4], 0, -1)) do
  ends[#ends + 1] = item
  -- Capped: Lua would write a larger one in a form that is no whole number to the reader.
  ends[#ends + 1] = string.format('%.0f', math.min(redis.call('ZSCORE', KEYS[4], item) - now, 2 ^ 53))
end
local queue = redis.call('ZRANGE', KEYS[2], 0, -1)
if KEYS[6] ~= KEYS[2] then
  -- The name may be that of somebody's lock.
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
