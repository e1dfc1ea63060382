import { Script } from "../../client/driver/script.js";
import { KeyList } from "../../client/keys/key-list.js";

export interface TestPublishingArgs {
  /** Any claim of this process. Its name starts with the process's channel. */
  readonly claimName: string;
  /** How long a failure stays visible to waiters. */
  readonly failureTtlMs: number;
}

/**
 * Tests whether this user's scripts may publish, which can differ from what the client itself may do. If they may not,
 * this process's releases notify no waiter. The script then stores the reason, which makes the slot's waiters poll.
 *
 * KEYS  1 `publishFailure`
 * ARGV  1 claim name
 *       2 the TTL of the stored reason, in ms
 * Reply "" if scripts may publish, or else the required ACL channel pattern, a space and the server's error
 */
export const testPublishingScript: Script<TestPublishingArgs, string> = new Script({
  lua: `
local reply = redis.pcall('PUBLISH', string.match(ARGV[1], '^[^:]+'), '')
if type(reply) ~= 'table' or not reply.err then return '' end
local reason = '&' .. string.sub(ARGV[1], 1, 7) .. '* ' .. reply.err
redis.pcall('SET', KEYS[1], reason, 'PX', ARGV[2])
return reason
`,
  keys: ({ publishFailure }) => new KeyList([publishFailure]),
  argv: ({ claimName, failureTtlMs }) => [claimName, failureTtlMs],
  reply: String,
});
