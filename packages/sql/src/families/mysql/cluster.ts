import type { ProviderNotice } from "@dlock/core";
import type { Strategy } from "../contract/database.js";
import type { QuerySession } from "../contract/session.js";

const perNode =
  "locks of this strategy exist only on the node that granted them, so each node can have a holder: let all processes use one node";
const risks: Readonly<Record<Strategy, string>> = {
  version:
    "each node checks leases against its own clock, so clock skew makes them expire early: let all processes use one node",
  "for-update": perNode,
  advisory: perNode,
};

/**
 * Detects Galera. `wsrep_on` is unsuitable: it is a session variable, and it does not exist on servers without Galera.
 */
export const galeraSize = "SHOW GLOBAL STATUS LIKE 'wsrep_cluster_size'";
export const singlePrimary = "SHOW GLOBAL VARIABLES LIKE 'group_replication_single_primary_mode'";

/**
 * Detects multi-primary clusters. Resolves with a `GALERA` notice for a Galera node, and with a `GROUP_REPLICATION`
 * notice for a member of a MySQL replication group that has several primaries.
 */
export async function inspectCluster(query: QuerySession, strategy: Strategy): Promise<ProviderNotice | undefined> {
  const where = `where ${risks[strategy]}`;
  // A lease needs clock skew to get a second holder, whereas the other locks only need a process on another node.
  const severity = strategy === "version" ? "warning" : "critical";
  const nodes = Number((await query(galeraSize))[0]?.["Value"] ?? 0);
  if (nodes > 0) {
    return { code: "GALERA", severity, message: `the server is a node of a Galera cluster (${nodes} now), ${where}` };
  }
  if ((await query(singlePrimary))[0]?.["Value"] !== "OFF") return undefined;
  const message = `the server belongs to a group with several primaries, ${where}`;
  return { code: "GROUP_REPLICATION", severity, message };
}
