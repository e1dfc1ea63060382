import type { Census } from "../environment.js";

interface AdminConnection {
  eval(script: string, keys: number, ...args: readonly number[]): Promise<unknown>;
  client(subcommand: "LIST"): Promise<unknown>;
}

/**
 * Lists all keys and client connections. It omits the fencing counters, which remain by design (at most one per slot),
 * and the connections of this tool, of replicas and of sentinels.
 */
export async function redisResidue(
  servers: readonly AdminConnection[],
  databases: readonly number[] = [0],
): Promise<readonly string[]> {
  const results = servers.map(async (server) => {
    const keys = await locksIn(server, databases);
    const clients = String(await server.client("LIST")).split("\n");
    return [
      ...keys,
      ...clients.filter((line) => /\bcmd=(?!client)/.test(line) && !/ name=sentinel-| flags=[MS]/.test(line)),
    ];
  });
  return (await Promise.all(results)).flat();
}

/** Counts all connections, and all keys except the fencing counters. */
export async function redisCensus(
  servers: readonly AdminConnection[],
  databases: readonly number[] = [0],
): Promise<Census> {
  const keys = await Promise.all(servers.map((server) => locksIn(server, databases)));
  const clients = await Promise.all(servers.map((server) => server.client("LIST")));
  return { connections: clients.flatMap((list) => String(list).trim().split("\n")).length, stored: keys.flat().length };
}

// A SELECT inside a script applies only to that script. The `silence` key, which records a publish failure, and a
// quorum's ids and lists of members remain by design until they expire.
const allKeys = `
local keys = {}
for _, database in ipairs(ARGV) do
  redis.call("SELECT", database)
  for _, key in ipairs(redis.call("KEYS", "*")) do
    local isTemporary = key:sub(-14) == "\\0dlock:silence"
      or key:find("\\0dlock:member:", 1, true) or key:find("\\0dlock:quorums:", 1, true)
    if not isTemporary or redis.call("PTTL", key) < 0 then keys[#keys + 1] = key end
  end
end
return keys`;

/** Lists all keys in these databases except the permanent ones. */
export async function locksIn(
  server: Pick<AdminConnection, "eval">,
  databases: readonly number[],
): Promise<readonly string[]> {
  const keys = (await server.eval(allKeys, 0, ...databases)) as readonly string[];
  return keys.filter((key) => !isPermanent(key));
}

/** A member of a quorum also records when its data was first seen. */
function isPermanent(key: string): boolean {
  return key.endsWith("}\0dlock:fence") || key.endsWith("}\0dlock:first-seen");
}
