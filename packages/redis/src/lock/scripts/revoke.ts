import type { HoldName } from "./force-release.js";
import { lockStringLua, revokedMark } from "./lib/lock-string.js";
import { Script } from "../../client/driver/script.js";

/**
 * Marks a hold as revoked, so that it can no longer be renewed. It does not affect an unconfirmed grant.
 *
 * KEYS  see `allKeys`
 * ARGV  1 claim name
 *       2 the hold's token
 */
export const revokeScript: Script<HoldName, void> = new Script({
  lua: `${lockStringLua}
local claim, fence = ARGV[1], ARGV[2]
local value, other = lockString()
if other then return other end
if value == claim .. '|' .. fence then
  redis.call('SET', KEYS[1], value .. '${revokedMark}', 'KEEPTTL')
elseif groupOf(value) and redis.call('HGET', KEYS[5], claim) == fence then
  redis.call('HSET', KEYS[5], claim, fence .. '${revokedMark}')
end
return 0
`,
  argv: ({ claimName, fence }) => [claimName, fence],
  reply: () => {},
});
