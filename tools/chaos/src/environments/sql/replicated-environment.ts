import { startReplicatedMariadb, untilReplicated } from "@dlock/testbed";
import { plannedChange } from "../../faults/planned-change.js";
import { type Environment, withOnlyFault } from "../environment.js";
import { mysqlQueries } from "./database-environment.js";
import { sqlCensus, sqlResidue } from "./sql-residue.js";

/** Starts a MariaDB primary and a replica behind one address. Workers log in as an administrator, and use leases. */
export async function replicatedEnvironment(workers: number): Promise<Environment> {
  const pair = await startReplicatedMariadb();
  const { tables, micros } = mysqlQueries;
  await pair.primary.query("GRANT ALL ON *.* TO ?@'%'", [new URL(pair.url).username]);
  // The switchover itself waits for the replication.
  const switchover = plannedChange("switchover", { switchOver: () => pair.switchover(), finish: async () => {} });
  const environment: Environment = {
    name: "mariadb-replicated",
    entries: Array.from({ length: workers }, () => ({ url: pair.url })),
    clientLinks: [],
    directEntry: { url: pair.url },
    // An administrator's open transaction can still commit on the former primary. See docs/maintenance.md.
    skipsTransactions: true,
    ttl: 2_000,
    timeScaleMs: 1_200,
    maxRecoveryMs: 6_000,
    deadWaiterDelayMs: 0,
    queueEntryTtlMs: 10_000,
    faults: [],
    async residue() {
      // This rejects if a write on the former primary has stopped the replication, which then counts as a violation.
      await untilReplicated(pair.replica, pair.primary);
      return sqlResidue((sql) => pair.primary.query(sql), tables, micros);
    },
    census: () => sqlCensus(pair.primary, tables),
    stop: () => pair.stop(),
  };
  return withOnlyFault(environment, switchover);
}
