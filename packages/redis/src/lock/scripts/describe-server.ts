import { Script } from "../../client/driver/script.js";

/**
 * Reads the INFO of the node that serves a lock. Unlike the command itself, a script with a key follows redirects, and
 * fails while the node is loading or the cluster is down.
 *
 * Reply the sections that show whether the server may have lost its locks, or "" if it refuses INFO
 */
export const describeServerScript: Script<undefined, string> = new Script({
  lua: `
local info = ''
for _, section in ipairs({'server', 'replication', 'persistence'}) do
  local reply = redis.pcall('INFO', section)
  if type(reply) == 'string' then info = info .. reply end
end
return info
`,
  keys: ({ lock }) => [lock],
  argv: () => [],
  reply: String,
});
