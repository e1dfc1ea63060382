import { setTimeout as sleep } from "node:timers/promises";
import { type ReplicatedDatabase, startReplicatedMariadb, startReplicatedPostgres } from "@dlock/testbed";
import type { Fault } from "../../faults/fault.js";
import { type Environment, type OpenEnvironment, withOnlyFault } from "../environment.js";
import { mysqlQueries, postgresQueries } from "./database-environment.js";
import { sqlCensus, sqlResidue, sweepHolders } from "./sql-residue.js";

type Server = "postgres" | "postgres-synchronous" | "mariadb";
type Strategy = "version" | "for-update" | "advisory";

const servers = {
  postgres: { start: () => startReplicatedPostgres({ max_connections: "200" }), ...postgresQueries },
  "postgres-synchronous": { start: startSynchronousPostgres, ...postgresQueries },
  mariadb: { start: () => startReplicatedMariadb({ "max-connections": "200" }), ...mysqlQueries },
};

/** Returns a setup with a primary and a replica behind one address. Its only fault is an unplanned failover. */
export function failoverEnvironment(server: Server, strategy: Strategy): OpenEnvironment {
  const { start, tables, micros } = servers[server];
  return async (workers) => {
    const pair = await start();
    const entry = { url: pair.url, strategy };
    const failover: Fault = {
      name: "failover",
      ...excusesOf(server, strategy),
      async inject({ durationMs }) {
        await pair.failOver(() => sleep(durationMs));
        return () => pair.replaceReplica();
      },
    };
    const environment: Environment = {
      name: [server, ...(strategy === "version" ? [] : [strategy]), "failover"].join("-"),
      entries: Array.from({ length: workers }, () => entry),
      clientLinks: [],
      directEntry: entry,
      // Holds must be able to outlive a failover. With synchronous replication, that includes the new replica's start.
      ttl: server === "postgres-synchronous" ? 5_000 : 2_000,
      timeScaleMs: 1_200,
      maxRecoveryMs: server === "postgres-synchronous" ? 9_000 : 6_000,
      deadWaiterDelayMs: 0,
      ...(strategy === "version" ? { queueEntryTtlMs: 10_000 } : {}),
      faults: [],
      async residue() {
        const rows = await sqlResidue((sql) => pair.primary.query(sql), tables, micros);
        // The check repeats until its deadline, so rows that a sweep deletes do not count.
        if (rows.length > 0 && strategy === "version") await sweepHolders(entry);
        return rows;
      },
      census: () => sqlCensus(pair.primary, tables),
      stop: () => pair.stop(),
    };
    return withOnlyFault(environment, failover);
  };
}

/** The clock does not move, so tokens must keep growing in every case, although a lagging replica lacks the last ones. */
function excusesOf(server: Server, strategy: Strategy): Pick<Fault, "endsConnections" | "mayForgetHolds"> {
  if (strategy !== "version") return { endsConnections: true };
  return server === "postgres-synchronous" ? {} : { mayForgetHolds: true };
}

/** Every commit waits for the standby, also after a promotion. A base backup copies the setting to later standbys. */
async function startSynchronousPostgres(): Promise<ReplicatedDatabase> {
  const pair = await startReplicatedPostgres({ max_connections: "200" });
  for (const server of [pair.replica, pair.primary]) {
    await server.query("ALTER SYSTEM SET synchronous_standby_names = '*'");
    await server.query("SELECT pg_reload_conf()");
  }
  return pair;
}
