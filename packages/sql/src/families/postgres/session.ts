import { LockConfigError } from "@dlock/core";
import type { SessionStatements } from "../contract/session.js";
import { codeOf } from "../transport/error-code.js";

/** ms that a statement may go on whose client has ended. */
const leftover = 10_000;
const unknownSetting = "42704";

/**
 * Returns a source that has the session of a process, as `session`. A role that `ALTER ROLE … SET role` has set may not see the sessions of its own
 * login, and this statement gives that role up for itself. The CASE makes the server do that first.
 */
const sessionOf = (pid: string) => `(SELECT pg_catalog.set_config('role', 'none', true) AS role OFFSET 0) AS login,
  LATERAL pg_catalog.pg_stat_get_activity(CASE login.role WHEN 'none' THEN ${pid} END) AS session`;

const identity = `SELECT pg_catalog.pg_backend_pid() AS backend, pg_catalog.current_setting('server_version_num') AS version,
  pg_catalog.current_setting('server_encoding') AS encoding, pg_catalog.version() AS banner,
  pg_catalog.host(pg_catalog.inet_client_addr()) || ':' || pg_catalog.inet_client_port() AS client,
  (SELECT extract(epoch FROM session.backend_start) FROM ${sessionOf("pg_catalog.pg_backend_pid()")}) AS mark`;

/**
 * Lets a role write that only reads by default. Leaves the setting alone where an administrator has made it for all on the database or the server, as before a
 * move to another one.
 */
const writeAllTheSame = `SELECT pg_catalog.set_config('default_transaction_read_only', 'off', false) FROM pg_catalog.pg_settings
WHERE name = 'default_transaction_read_only' AND source IN ('user', 'database user', 'client', 'session') AND NOT COALESCE((
  SELECT CAST(pg_catalog.split_part(said, '=', 2) AS boolean) FROM pg_catalog.pg_db_role_setting, pg_catalog.unnest(setconfig) AS said
  WHERE setrole = 0 AND setdatabase IN (0, (SELECT oid FROM pg_catalog.pg_database WHERE datname = pg_catalog.current_database()))
    AND pg_catalog.split_part(said, '=', 1) = 'default_transaction_read_only' ORDER BY setdatabase DESC LIMIT 1), false)`;

/**
 * Sessions of PostgreSQL. The settings override those of the user's roles, databases and configuration files: an isolation level above READ
 * COMMITTED makes first uses fail, and a timeout ends holds. Keepalives find half-open links; `idle` ends the sessions of stopped
 * processes.
 */
export const postgresSession: SessionStatements = {
  async identify(ask) {
    const [answer = {}] = await ask(identity);
    if (typeof answer["encoding"] === "string") checkEncoding(answer["encoding"]);
    const id = { backend: String(answer["backend"]), mark: String(answer["mark"]) };
    // PGlite is PostgreSQL in single-user mode, compiled to WebAssembly. Early versions name only their compiler.
    const isShared = /PGlite|Emscripten/i.test(String(answer["banner"]));
    return { dialect: "postgres", version: Number(answer["version"]), id, client: String(answer["client"]), isShared };
  },
  // Pgpool-II answers this itself. It takes a terminated session for a server that shuts down, and detaches that server for all its clients.
  async hasHiddenPooler(ask) {
    try {
      await ask("SHOW pool_version /* dlock looks for Pgpool-II: an error is expected without it */");
      return true;
    } catch (error) {
      if (codeOf(error) === unknownSetting) return false;
      throw error;
    }
  },
  // The start tells it from a later session, since numbers of processes come again. Without a start it is the session of another login: nobody
  // knows if it is the one.
  end: ({ backend, mark }) => [
    `SELECT pg_catalog.count(*) AS left_over FROM ${sessionOf(backend)} WHERE COALESCE(extract(epoch FROM session.backend_start) = ${mark}, true)`,
    `SELECT pg_catalog.pg_terminate_backend(session.pid, 2000) FROM ${sessionOf(backend)} WHERE extract(epoch FROM session.backend_start) = ${mark}`,
  ],
  // Its statement was cancelled, and its client has gone.
  endsWithin: 500,
  // A pooler changes the name in the session, and not the one that `reset_val` keeps.
  nameAtStart: "SELECT reset_val AS name FROM pg_catalog.pg_settings WHERE name = 'application_name'",
  set({ idle = 0, lockWait = 1_000 }, { version }) {
    const settings: Record<string, string | number> = {
      // The driver sends UTF-8 whatever the session says: with another encoding, two processes would write one key in two ways, and both get it.
      client_encoding: "UTF8",
      default_transaction_isolation: "read committed",
      default_transaction_deferrable: "off",
      lock_timeout: lockWait,
      statement_timeout: lockWait + leftover,
      idle_in_transaction_session_timeout: idle || leftover,
      // Not before `idle`: over a dead link, locks would end earlier than their holder knows.
      tcp_keepalives_idle: Math.ceil(idle / 1_000) + 10,
      tcp_keepalives_interval: 5,
      tcp_keepalives_count: 3,
      ...(version >= 120_000 ? { tcp_user_timeout: Math.min(idle + 25_000, 2 ** 31 - 1) } : {}),
      ...(version >= 140_000 ? { idle_session_timeout: idle } : {}),
      ...(version >= 170_000 ? { transaction_timeout: 0 } : {}),
    };
    const assignments = Object.entries(settings).map(([name, value]) => `SET ${name} = '${value}'`);
    return [...assignments, writeAllTheSame].join("; ");
  },
  // While a statement waits, the server notices only by this that its client has died.
  attempt: ({ version }) => (version >= 140_000 ? ["SET client_connection_check_interval = '500ms'"] : []),
  // A server that others replace ends its sessions; one that is set read-only does not.
  heartbeat: `SELECT CASE WHEN pg_catalog.current_setting('default_transaction_read_only') = 'off' AND NOT pg_catalog.pg_is_in_recovery()
  THEN 1 ELSE 0 END AS writes, 1 AS wrote`,
  unlisted: [],
  unknownSession: [],
  isLentByPoolers: true,
  proxied: [],
  countsSeconds: false,
  standalone: (_, statement) => statement,
  // SKIP LOCKED is younger than some servers, and so is the end of a session that stands still.
  oldest: {
    postgres: {
      leases: { version: 90_600, name: "9.6" },
      sessions: { version: 140_000, name: "PostgreSQL 14" },
    },
  },
};

/** Other encodings have no character for some text, and one for two. `SQL_ASCII` keeps bytes as they are. */
function checkEncoding(encoding: string): void {
  if (encoding === "UTF8" || encoding === "SQL_ASCII") return;
  const accepted =
    "a database in UTF8, which keeps all keys apart: CREATE DATABASE … ENCODING 'UTF8' TEMPLATE template0";
  throw new LockConfigError("database", `encoding ${encoding}`, accepted);
}
