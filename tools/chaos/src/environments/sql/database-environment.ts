import { type StartedDatabase, startMariadb, startMysql, startPgbouncer, startPostgres } from "@dlock/testbed";
import { clockFaults, harmlessClockFaults } from "../../faults/clock-faults.js";
import { credentialsRotated } from "../../faults/credentials-rotated.js";
import type { Fault } from "../../faults/fault.js";
import { PasswordFile } from "../../faults/password-file.js";
import { serverFaults } from "../../faults/server-faults.js";
import { slotsShort } from "../../faults/slots-short.js";
import { ChangingZone } from "../../faults/sql/changing-zone.js";
import { poolFilled } from "../../faults/sql/pool-filled.js";
import { poolerFilled } from "../../faults/sql/pooler-filled.js";
import { mysqlReadOnly, postgresReadOnly } from "../../faults/sql/read-only.js";
import { searchPathSet } from "../../faults/sql/search-path-set.js";
import { daylightSavingFaults, zoneChanged } from "../../faults/sql/zone-faults.js";
import type { Environment, OpenEnvironment } from "../environment.js";
import { limitConnections } from "./connection-limit.js";
import { sqlCensus, sqlResidue, sweepHolders } from "./sql-residue.js";
import { Supervisor } from "./supervisor.js";

interface Software {
  readonly start: (options: {
    readonly clock: boolean;
    readonly zone?: string | undefined;
  }) => Promise<StartedDatabase>;
  /** A query that returns the server's time in the column `ms`. */
  readonly clock: string;
  /** An expression for the server's time in microseconds, as dlock's tables store it. */
  readonly micros: string;
  /** A query that returns dlock's tables in the column `name`. */
  readonly tables: string;
}

const maxConnections = 200;
const micros = "timestampdiff(microsecond, '1970-01-01', utc_timestamp(6))";
export const mysqlQueries: Omit<Software, "start"> = {
  micros,
  clock: `select cast(${micros} / 1000 as double) as ms`,
  tables: "select table_name as name from information_schema.tables where table_name like 'dlock%'",
};
export const postgresQueries: Omit<Software, "start"> = {
  clock: "select cast(extract(epoch from clock_timestamp()) * 1000 as float8) as ms",
  micros: "cast(extract(epoch from clock_timestamp()) * 1000000 as bigint)",
  tables: "select schemaname || '.' || tablename as name from pg_tables where tablename like 'dlock%'",
};
const software: Readonly<Record<"postgres" | "mariadb" | "mysql", Software>> = {
  postgres: {
    start: (options) => startPostgres({ max_connections: `${maxConnections}` }, options),
    ...postgresQueries,
  },
  mariadb: { start: (options) => startMariadb({ "max-connections": `${maxConnections}` }, options), ...mysqlQueries },
  mysql: { start: (options) => startMysql({ "max-connections": `${maxConnections}` }, options), ...mysqlQueries },
};

/**
 * Returns a setup with one database server and one strategy. With `usesPgbouncer`, workers connect through pgbouncer in
 * transaction mode. With `usesApplicationPool`, they pass their own driver pool or knex instance to dlock, and the only
 * fault is that they exhaust it.
 */
export function databaseEnvironment(
  name: keyof typeof software,
  strategy: "version" | "for-update" | "advisory",
  {
    usesPgbouncer = false,
    usesApplicationPool = false,
  }: { readonly usesPgbouncer?: boolean; readonly usesApplicationPool?: boolean } = {},
): OpenEnvironment {
  const { start, clock, micros, tables } = software[name];
  return async (workers, hasClock) => {
    // PostgreSQL uses UTC regardless of its time zone.
    const zone = name === "postgres" ? undefined : new ChangingZone();
    const database = await start({ clock: hasClock, zone: zone?.name });
    // Make pgbouncer reconnect to a restarted server immediately, instead of after 15 seconds.
    const pooler = usesPgbouncer ? await startPgbouncer(database, { server_login_retry: "0.1" }) : undefined;
    const supervisor = pooler && new Supervisor(pooler.server, "pgbouncer");
    const links = await Promise.all(Array.from({ length: workers }, () => (pooler ?? database).link()));
    const disconnectAll = async (): Promise<number> => {
      const sessions = await database.sessions();
      // A session may have ended in the meantime.
      for (const { id } of sessions) await database.terminate(id).catch(() => {});
      return sessions.length;
    };
    const terminated: Fault = {
      name: "sessions-terminated",
      endsConnections: true,
      isInstant: true,
      async inject() {
        const count = await disconnectAll();
        return async () => count > 0;
      },
    };
    const { username, password } = new URL(database.url);
    // pgbouncer has its own list of passwords, so the password is not rotated behind it.
    const file = usesPgbouncer ? undefined : new PasswordFile(password);
    const rotated = file && {
      ...credentialsRotated({
        file,
        password,
        change: (to) =>
          database.query(
            name === "postgres"
              ? `alter role ${username} password '${to}'`
              : `alter user ${username}@'%' identified by '${to}'`,
          ),
        cut: disconnectAll,
      }),
      endsConnections: true as const,
    };
    const emptied: Fault = {
      name: "rows-deleted",
      mayForgetHolds: true,
      losesTokens: true,
      isInstant: true,
      async inject() {
        let holds = 0;
        for (const table of await database.query(tables)) {
          const name = String(table["name"]);
          if (/_(leases|holders)$/.test(name)) {
            holds += (await database.query(`select claim from ${name} where claim <> ''`)).length;
          }
          await database.query(`delete from ${name}`);
        }
        return async () => holds > 0;
      },
    };
    const readClock = async (): Promise<number> => Number((await database.query(clock))[0]?.["ms"]);
    // The other strategies rely on connections and timeouts, so moving the wall clock must be harmless. That cannot be
    // tested on PostgreSQL: a signal during a wait makes libfaketime return the real time, and timeouts then fire early
    // or never.
    const timeFaults =
      strategy === "version"
        ? clockFaults({ server: database.server, readClock })
        : name === "postgres"
          ? []
          : harmlessClockFaults(database.server, async () => ({ server: database.server, readClock }));
    // In a container, the clock cannot be moved and the generated time zone does not exist.
    const zoneFaults =
      zone && strategy === "version"
        ? [
            ...(database.server.clock ? daylightSavingFaults({ database, tables, clock }, zone) : []),
            zoneChanged(database),
          ]
        : [];
    const sharedPoolerFaults = pooler ? [searchPathSet(pooler.url, database), poolerFilled(pooler)] : [];
    const readOnly =
      name === "postgres"
        ? postgresReadOnly(database)
        : mysqlReadOnly(database, name === "mysql" ? "transaction_read_only" : "tx_read_only", disconnectAll);
    const poolerFaults = pooler ? serverFaults(() => pooler.server, { what: "pooler" }) : [];
    // MySQL and MariaDB take the idle timeout, which closes a connection and frees its locks, in whole seconds.
    const hasWholeSecondTimeouts = name !== "postgres" && strategy !== "version";
    // Without TLS, the first password login to MySQL needs the server's public key. See docs/tls-and-passwords.md.
    const query = name === "mysql" ? "?allowPublicKeyRetrieval=true" : "";
    const entry = (url: string) => ({
      url: (file ? url.replace(`:${password}@`, "@") : url) + query,
      ...(file && { passwordFile: file.path }),
      strategy,
    });
    const sessions = async () =>
      (await database.sessions()).map(({ application, state, statement }) => `${application} ${state} ${statement}`);
    // The server sees only the pooler's sessions, so clients are counted at the pooler.
    const clients = async () =>
      ((await pooler?.show("clients")) ?? [])
        .filter(({ database: of }) => of !== "pgbouncer")
        .map(({ addr, port, state }) => `client ${String(addr)}:${String(port)} ${String(state)}`);
    const environment: Environment = {
      name: [name, ...(strategy === "version" ? [] : [strategy]), ...(usesPgbouncer ? ["pgbouncer"] : [])].join("-"),
      entries: links.map(({ url }) => entry(url)),
      clientLinks: links,
      queuesRequests: true,
      directEntry: entry(database.url),
      ttl: hasWholeSecondTimeouts ? 1_000 : 600,
      maxRecoveryMs: 6_000,
      // The server keeps waiting on behalf of a dead client. If that connection gets the lock, the server closes it
      // after it has been idle for a ttl.
      deadWaiterDelayMs: hasWholeSecondTimeouts ? 1_000 : 0,
      ...(strategy === "version" ? { queueEntryTtlMs: 10_000 } : {}),
      faults: [
        ...serverFaults(() => database.server, { loses: strategy === "version" ? "holds" : "tables" }),
        ...poolerFaults.map((fault) => supervisor?.suspendDuring(fault) ?? fault),
        terminated,
        ...(rotated ? [rotated, slotsShort(limitConnections(database, maxConnections))] : []),
        ...(strategy === "version" ? [emptied] : []),
        ...timeFaults,
        ...zoneFaults,
        ...sharedPoolerFaults,
        readOnly,
      ],
      residue: async () => {
        const connections = await (pooler ? clients : sessions)();
        const rows = await sqlResidue((sql) => database.query(sql), tables, micros);
        // The check repeats until its deadline, so rows that a sweep deletes do not count.
        if (rows.length > 0 && strategy === "version") await sweepHolders(entry(database.url));
        return [...connections, ...rows];
      },
      census: async () => ({
        ...(await sqlCensus(database, tables)),
        ...(pooler && { connections: (await clients()).length }),
      }),
      stop: async () => {
        await supervisor?.stop();
        await pooler?.stop();
        await database.stop();
        zone?.remove();
        file?.remove();
      },
    };
    if (!usesApplicationPool) return environment;
    const driver = name === "postgres" ? "pg" : "mysql2";
    return {
      ...environment,
      name: `${environment.name}-pool`,
      entries: links.map(({ url }, n) => ({ pool: { library: n % 2 === 0 ? driver : "knex", url } })),
      faults: [poolFilled(database)],
      onlyFaults: ["pool-filled"],
    };
  };
}
