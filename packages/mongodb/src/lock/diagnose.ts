import type { Finding } from "@dlock/core";
import type { IndexDescriptionInfo } from "mongodb";
import type { Connection } from "../client/connection.js";
import { type Hello, isRouter } from "../client/deployment.js";
import { serverCode, unauthorized } from "../client/lock-error.js";
import { createIndexCommand } from "./ttl-index.js";

interface IndexList {
  readonly cursor: { readonly firstBatch: readonly IndexDescriptionInfo[] };
}

const namespaceNotFound = 26;

/** Reports the settings of the server that matter for locks. Changes nothing. */
export async function diagnose(connection: Connection): Promise<readonly Finding[]> {
  return [replicationFinding(await connection.hello()), await indexFinding(connection)];
}

function replicationFinding(hello: Hello): Finding {
  const { setName, arbiters = [] } = hello;
  const check = "replication";
  if (isRouter(hello)) {
    return { check, level: "ok", message: "Sharded cluster: locks are on one shard, and survive its failover." };
  }
  if (arbiters.length > 0) {
    const message = `Replica set ${setName} has an arbiter, so losing a member with data can stop all majority writes, and with them all locks. Replace the arbiter with a member that has data.`;
    return { check, level: "warn", message };
  }
  if (setName !== undefined) {
    return { check, level: "ok", message: `Replica set ${setName}: locks survive a failover.` };
  }
  return { check, level: "ok", message: "Standalone server: locks survive a restart, and there is no failover." };
}

async function indexFinding(connection: Connection): Promise<Finding> {
  const { collection } = connection;
  const finding = (level: Finding["level"], message: string): Finding => ({ check: "ttl-index", level, message });
  const remedy = createIndexCommand(collection);
  let indexes: readonly IndexDescriptionInfo[];
  try {
    const reply = await connection.command<IndexList>({ listIndexes: collection });
    indexes = reply.cursor.firstBatch.filter(({ expireAfterSeconds }) => expireAfterSeconds !== undefined);
  } catch (error) {
    const code = serverCode((error as Error).cause);
    if (code === namespaceNotFound) return finding("ok", "The first lock creates the collection and its TTL index.");
    if (code !== unauthorized) throw error;
    return finding("warn", `This user lacks the action listIndexes. If there is no TTL index, run: ${remedy}`);
  }
  const foreign = indexes.find(({ key }) => !("idleAt" in key));
  if (foreign !== undefined) {
    return finding("fail", `The TTL index ${foreign.name} may delete held locks. Drop it, or use another collection.`);
  }
  if (indexes.length === 0) return finding("warn", `Without a TTL index, idle documents pile up. Run: ${remedy}`);
  return finding("ok", "A TTL index removes idle documents.");
}
