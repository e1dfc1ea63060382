import { maxLeaseMs } from "./lib/group-holds.js";
import { lockStringLua, revokedMark } from "./lib/lock-string.js";
import { Script } from "../../client/driver/script.js";
import { KeyList } from "../../client/keys/key-list.js";

/** The renewal of one exclusive hold. */
export interface LeaseRenewal {
  /** The Redis key of the lock. */
  readonly lock: string;
  readonly claimName: string;
  /** In milliseconds. */
  readonly ttl: number;
}

/**
 * Renews several exclusive holds in one call. It never shortens a lease.
 *
 * KEYS  the lock key of each claim
 * ARGV  the claim name and ttl (in ms) of each claim
 * Reply a string with one digit per claim: 1 if it was renewed, or 0 if the caller must run `renew` to find out more
 */
export const renewAllScript: Script<readonly LeaseRenewal[], readonly boolean[]> = new Script({
  lua: `${lockStringLua}
local held = {}
for index, lock in ipairs(KEYS) do
  local claim, ttl = ARGV[2 * index - 1], tonumber(ARGV[2 * index])
  local value = redis.pcall('GET', lock)
  if type(value) == 'string' and fenceOf(value, claim) and string.sub(value, -2) ~= '${revokedMark}' then
    local left = redis.call('PTTL', lock)
    if left <= ttl or left > ${maxLeaseMs} then redis.call('PEXPIRE', lock, ttl) end
    held[index] = left <= ttl and '1' or '0'
  else
    held[index] = '0'
  end
end
return table.concat(held)
`,
  keys: (_, renewals) => new KeyList(renewals.map(({ lock }) => lock)),
  argv: (renewals) => renewals.flatMap(({ claimName, ttl }) => [claimName, ttl]),
  reply: (raw) => Array.from(String(raw), (digit) => digit === "1"),
});
