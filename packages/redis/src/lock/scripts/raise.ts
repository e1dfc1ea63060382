import type { FencingToken } from "@dlock/core";
import { fencingTokenLua, freshFenceLua } from "./lib/fencing-token.js";
import { lockStringLua } from "./lib/lock-string.js";
import { Script } from "../../client/driver/script.js";

export interface RaiseArgs {
  readonly claimName: string;
  readonly floor: FencingToken;
}

/**
 * Makes every later token in the slot exceed a floor, provided that the claim still holds the lock.
 *
 * KEYS  see `allKeys`
 * ARGV  1 claim name
 *       2 floor
 * Reply 1 (decoded as true) on success, 0 if the claim does not hold the lock, or the error DLOCK_COUNTER
 */
export const raiseScript: Script<RaiseArgs, boolean> = new Script({
  lua: `${lockStringLua}${freshFenceLua}${fencingTokenLua}
local value, other = lockString()
if other then return other end
local held = fenceOf(value, ARGV[1]) or groupOf(value) and redis.call('HEXISTS', KEYS[5], ARGV[1]) == 1
if not held then return 0 end
return raiseFence(ARGV[2]) or 1
`,
  argv: ({ claimName, floor }) => [claimName, String(floor)],
  reply: (raw) => raw === 1,
});
