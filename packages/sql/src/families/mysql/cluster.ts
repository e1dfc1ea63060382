import type { ProviderNotice } from "@dlock/core";
import type { Strategy } from "../contract/strategy.js";
import type { AskSession } from "../contract/session.js";

const perNode = "locks of this strategy are each node's own: let all processes use one node";
const dangers: Readonly<Record<Strategy, string>> = {
  version:
    "leases end by the clock of whichever node is asked, too early by as much as those clocks differ: let all processes use one node",
  "for-update": perNode,
  advisory: perNode,
};

/** Not `wsrep_on`: that is the session's, and no variable at all on a server without Galera. */
export const galeraSize = "SHOW GLOBAL STATUS LIKE 'wsrep_cluster_size'";
export const singlePrimary = "SHOW GLOBAL VARIABLES LIKE 'group_replication_single_primary_mode'";

/**
 * Resolves with `GALERA` if the server is a node of a Galera cluster, and with `GROUP_REPLICATION` if it belongs to a group of MySQL in which
 * several members accept writes.
 */
export async function inspectCluster(ask: AskSession, strategy: Strategy): Promise<ProviderNotice | undefined> {
  const where = `where ${dangers[strategy]}`;
  const nodes = Number((await ask(galeraSize))[0]?.["Value"] ?? 0);
  if (nodes > 0) {
    return { code: "GALERA", message: `the server is a node of a Galera cluster (${nodes} now), ${where}` };
  }
  if ((await ask(singlePrimary))[0]?.["Value"] !== "OFF") return undefined;
  return { code: "GROUP_REPLICATION", message: `the server belongs to a group with several primaries, ${where}` };
}
