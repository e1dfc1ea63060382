import { type StartedDatabase, startMariadb, startMysql, startPgbouncer, startPostgres } from "@dlock/testbed";
import { clockFaults, idleClockFaults } from "../../faults/clock-faults.js";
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
import { changeFaults, zoneChanged } from "../../faults/sql/zone-faults.js";
import type { Environment, OpenEnvironment } from "../environment.js";
import { limitConnections } from "./connection-limit.js";
import { sqlCensus, sqlResidue } from "./sql-residue.js";
import { Supervisor } from "./supervisor.js";

interface Software {
  readonly start: (options: {
    readonly clock: boolean;
    readonly zone?: string | undefined;
  }) => Promise<StartedDatabase>;
  /** A query for the clock of the server as `ms`. */
  readonly clock: string;
  /** An expression for the same time in µs, as our tables store it. */
  readonly micros: string;
  /** A query for the `name` of each of our tables. */
  readonly tables: string;
}

/** Number of connections that the server accepts. */
const slots = 200;
const micros = "timestampdiff(microsecond, '1970-01-01', utc_timestamp(6))";
const mysql = {
  micros,
  clock: `select cast(${micros} / 1000 as double) as ms`,
  tables: "select table_name as name from information_schema.tables where table_name like 'dlock%'",
};
const software: Readonly<Record<"postgres" | "mariadb" | "mysql", Software>> = {
  postgres: {
    start: (options) => startPostgres({ max_connections: `${slots}` }, options),
    clock: "select cast(extract(epoch from clock_timestamp()) * 1000 as float8) as ms",
    micros: "cast(extract(epoch from clock_timestamp()) * 1000000 as bigint)",
    tables: "select schemaname || '.' || tablename as name from pg_tables where tablename like 'dlock%'",
  },
  mariadb: { start: (options) => startMariadb({ "max-connections": `${slots}` }, options), ...mysql },
  mysql: { start: (options) => startMysql({ "max-connections": `${slots}` }, options), ...mysql },
};

/**
 * Returns an environment with one server and a strategy. With `pooled` the workers connect through pgbouncer in transaction mode. With `lent`
 * they hand a pool of their application to dlock, that of the driver or a knex, and the only fault is that they fill it.
 */
export function databaseEnvironment(
  name: keyof typeof software,
  strategy: "version" | "for-update" | "advisory",
  { pooled = false, lent = false }: { readonly pooled?: boolean; readonly lent?: boolean } = {},
): OpenEnvironment {
  const { start, clock, micros, tables } = software[name];
  return async (workers, hasClock) => {
    // PostgreSQL uses UTC whatever its time zone is.
    const zone = name === "postgres" ? undefined : new ChangingZone();
    const database = await start({ clock: hasClock, zone: zone?.name });
    // The pooler tries again at once to reach a server that was away, not after 15 seconds.
    const pooler = pooled ? await startPgbouncer(database, { server_login_retry: "0.1" }) : undefined;
    const supervisor = pooler && new Supervisor(pooler.server, "pgbouncer");
    const links = await Promise.all(Array.from({ length: workers }, () => (pooler ?? database).link()));
    const cut = async (): Promise<number> => {
      const sessions = await database.sessions();
      // Some sessions have ended by themselves meanwhile.
      for (const { id } of sessions) await database.terminate(id).catch(() => {});
      return sessions.length;
    };
    const terminated: Fault = {
      name: "sessions-terminated",
      endsConnections: true,
      brief: true,
      async strike() {
        const count = await cut();
        return async () => count > 0;
      },
    };
    const { username, password } = new URL(database.url);
    // A pooler has its own list of passwords.
    const file = pooled ? undefined : new PasswordFile(password);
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
        cut,
      }),
      endsConnections: true as const,
    };
    const emptied: Fault = {
      name: "rows-deleted",
      forgets: true,
      losesTokens: true,
      brief: true,
      async strike() {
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
    const shows = async (): Promise<number> => Number((await database.query(clock))[0]?.["ms"]);
    // Where a lock lives by its connection and by timeouts, nothing depends on the wall clock. In PostgreSQL this cannot be tested: a signal that
    // arrives during a wait makes libfaketime show the real time, and timeouts come early or never.
    const clocked =
      strategy === "version"
        ? clockFaults({ server: database.server, shows })
        : name === "postgres"
          ? []
          : idleClockFaults(database.server, async () => ({ server: database.server, shows }));
    // In a container the clock cannot be moved, and our time zone does not exist.
    const zoned =
      zone && strategy === "version"
        ? [...(database.server.clock ? changeFaults({ database, tables, clock }, zone) : []), zoneChanged(database)]
        : [];
    const ofOthers = pooler ? [searchPathSet(pooler.url, database), poolerFilled(pooler)] : [];
    const readOnly =
      name === "postgres"
        ? postgresReadOnly(database)
        : mysqlReadOnly(database, name === "mysql" ? "transaction_read_only" : "tx_read_only", cut);
    const poolerFaults = pooler ? serverFaults(() => pooler.server, { what: "pooler" }) : [];
    // MySQL and MariaDB count in whole seconds how long a connection may be silent before they end it with its locks.
    const inSeconds = name !== "postgres" && strategy !== "version";
    // Without TLS, the first login to MySQL with a password needs the server's key: see docs/tls-and-passwords.md.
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
      name: [name, ...(strategy === "version" ? [] : [strategy]), ...(pooled ? ["pgbouncer"] : [])].join("-"),
      entries: links.map(({ url }) => entry(url)),
      clientLinks: links,
      queues: true,
      directEntry: entry(database.url),
      ttl: inSeconds ? 1_000 : 600,
      recovery: 6_000,
      // The wait of a dead client goes on in the server. If its connection gets the lock, the server ends it after a ttl of silence.
      deadWaiter: inSeconds ? 1_000 : 0,
      ...(strategy === "version" ? { placeTtl: 10_000 } : {}),
      faults: [
        ...serverFaults(() => database.server, { loses: strategy === "version" ? "holds" : "tables" }),
        ...poolerFaults.map((fault) => supervisor?.spare(fault) ?? fault),
        terminated,
        ...(rotated ? [rotated, slotsShort(limitConnections(database, slots))] : []),
        ...(strategy === "version" ? [emptied] : []),
        ...clocked,
        ...zoned,
        ...ofOthers,
        readOnly,
      ],
      residue: async () => [
        ...(await (pooler ? clients : sessions)()),
        ...(await sqlResidue((sql) => database.query(sql), tables, micros)),
      ],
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
    if (!lent) return environment;
    const driver = name === "postgres" ? "pg" : "mysql2";
    return {
      ...environment,
      name: `${environment.name}-pool`,
      entries: links.map(({ url }, n) => ({ pool: { library: n % 2 === 0 ? driver : "knex", url } })),
      faults: [poolFilled(database)],
      only: ["pool-filled"],
    };
  };
}
