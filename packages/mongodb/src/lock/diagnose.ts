import type { Finding } from "@dlock/core";
import { type Connection, type Hello, plainValues } from "../client/connection.js";
import { serverCode } from "../client/lock-error.js";
import type { LockDocument } from "./lock-document.js";
import { retentionSeconds } from "./lock-store.js";

const namespaceNotFound = 26;

/** Reports the settings of the server that matter for locks. Changes nothing. */
export async function diagnose(connection: Connection<LockDocument>): Promise<readonly Finding[]> {
  return [replicationFinding(await connection.hello()), await indexFinding(connection)];
}

function replicationFinding({ setName, arbiters = [], msg }: Hello): Finding {
  const check = "replication";
  if (arbiters.length > 0) {
    const message = `Replica set ${setName} has an arbiter, so losing a member with data can stop all majority writes, and with them all locks. Replace the arbiter with a member that has data.`;
    return { check, level: "warn", message };
  }
  if (setName !== undefined)
    return { check, level: "ok", message: `Replica set ${setName}: locks survive a failover.` };
  if (msg === "isdbgrid") return { check, level: "ok", message: "Sharded cluster: locks survive a failover." };
  return { check, level: "ok", message: "Standalone server: locks survive a restart, and there is no failover." };
}

function indexFinding(connection: Connection<LockDocument>): Promise<Finding> {
  const check = "ttl-index";
  return connection.send(async ({ collection, timeoutMS }): Promise<Finding> => {
    const { namespace, collectionName } = collection;
    const remedy = `Run: db.getCollection(${JSON.stringify(collectionName)}).createIndex({ idleAt: 1 }, { expireAfterSeconds: ${retentionSeconds} })`;
    try {
      const indexes = await collection.indexes({ timeoutMS, ...plainValues });
      const ttlIndexes = indexes.filter(({ expireAfterSeconds }) => expireAfterSeconds !== undefined);
      const foreign = ttlIndexes.find(({ key }) => !("idleAt" in key));
      if (foreign !== undefined) {
        const message = `The TTL index ${foreign.name} of ${namespace} may delete locks that are held. Drop it, or choose another collection.`;
        return { check, level: "fail", message };
      }
      if (ttlIndexes.length > 0) return { check, level: "ok", message: `Idle documents expire from ${namespace}.` };
      return { check, level: "warn", message: `${namespace} has no TTL index, so idle documents pile up. ${remedy}` };
    } catch (error) {
      if (serverCode(error) === namespaceNotFound) {
        return { check, level: "ok", message: `The first lock creates ${namespace} and its TTL index.` };
      }
      if (serverCode(error) === undefined) throw error;
      const message = `The indexes of ${namespace} cannot be listed. If it has no TTL index, create it. ${remedy}`;
      return { check, level: "warn", message };
    }
  });
}
