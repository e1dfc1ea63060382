import type { Finding } from "@dlock/core";
import type { ServerConnection } from "./driver/driver.js";
import { isErrorReply } from "./errors/error-reply.js";
import { announcedAddressError, toLockError } from "./errors/lock-error.js";

/** Resolves with what each primary says about itself in `INFO`. Rejects with an error of dlock. */
export async function diagnoseServers(servers: readonly ServerConnection[]): Promise<readonly Finding[]> {
  try {
    return (await Promise.all(servers.map(servers.length === 1 ? ask : askNode))).flat();
  } catch (error) {
    throw toLockError(error);
  }
}

/** Calls `warn` for each server that may evict locks when its memory is full. A user without the right to INFO gets no warning. */
export function warnOfEviction(servers: readonly ServerConnection[], warn: (message: string) => void): void {
  const check = async (server: ServerConnection) => {
    const message = evictionRisk(String(await server.send("info", "memory")));
    if (message !== undefined) warn(message);
  };
  for (const server of servers) check(server).catch(() => {});
}

/** Returns the findings of one of several servers. */
export function namedFindings(name: string, findings: readonly Finding[]): readonly Finding[] {
  return findings.map((finding) => ({ ...finding, message: `${name}: ${finding.message}` }));
}

/** A cluster counts as connected although some of its nodes cannot be reached. */
async function askNode(node: ServerConnection): Promise<readonly Finding[]> {
  try {
    await node.connect();
    return namedFindings(node.address, await ask(node));
  } catch (error) {
    const { message } = toLockError(announcedAddressError(node.address, "the cluster announces", error));
    return [{ check: "reachable", level: "fail", message }];
  }
}

async function ask(server: ServerConnection): Promise<readonly Finding[]> {
  try {
    return findingsIn(String(await server.send("info")));
  } catch (error) {
    if (!isErrorReply(error)) throw error;
    const message = "the server refuses INFO, so eviction and persistence are not known: ACL SETUSER … +info";
    return [{ check: "rights", level: "warn", message }];
  }
}

function findingsIn(info: string): readonly Finding[] {
  const field = (name: string): string | undefined => new RegExp(`^${name}:(\\S+)`, "m").exec(info)?.[1];
  const valkey = field("valkey_version");
  const version = valkey === undefined ? `Redis ${field("redis_version")}` : `Valkey ${valkey}`;
  const [major = 0, minor = 0] = (field("redis_version") ?? "").split(".").map(Number);
  const eviction = evictionRisk(info);
  const forgets = "a restart forgets the locks: set appendonly yes, or wait for the longest ttl before a start";
  return [
    major * 100 + minor < 602
      ? { check: "version", level: "fail", message: `${version} is too old: use 6.2 or later` }
      : { check: "version", level: "ok", message: version },
    { check: "eviction", level: eviction ? "fail" : "ok", message: eviction ?? "no key is evicted" },
    field("aof_enabled") === "1"
      ? { check: "persistence", level: "ok", message: "appendonly is on" }
      : { check: "persistence", level: "warn", message: forgets },
    replicaFinding(field("role"), Number(field("connected_slaves") ?? 0)),
  ];
}

function replicaFinding(role: string | undefined, replicas: number): Finding {
  const check = "replica";
  if (role === "slave") return { check, level: "fail", message: "the server is a replica: connect to its primary" };
  if (replicas === 0) return { check, level: "ok", message: "a primary without replicas" };
  const message = "a failover to a replica may forget a lock: check fencing tokens; the option replicas makes it rare";
  return { check, level: "warn", message };
}

/** Returns what is wrong if the answer to `INFO` is that of a server that may evict locks. */
function evictionRisk(info: string): string | undefined {
  const limit = Number(/^maxmemory:(\d+)/m.exec(info)?.[1] ?? 0);
  const policy = /^maxmemory_policy:(\S+)/m.exec(info)?.[1] ?? "noeviction";
  if (limit === 0 || policy === "noeviction") return undefined;
  return `redis may forget locks when its memory is full: maxmemory-policy is ${policy}, locks need noeviction`;
}
