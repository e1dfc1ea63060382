import { delay } from "@dlock/core/adapter";
import type { AskSession, ServerDialect, ServerVersion, SessionId, SessionStatements } from "../contract/session.js";
import { codeOf } from "../transport/error-code.js";
import { utc } from "./time-zone.js";

/**
 * MySQL cannot show its sessions while one of them runs a statement with a character beyond the 16 bits of its own tables, as emojis are.
 */
const unlisted = 3854;

/** A planned change of the primary makes the old one read-only, and leaves its sessions alone. */
const role = "@@GLOBAL.read_only";
/** The session only reads, as an administrator has set it for all new ones. The variable has two names. */
const onlyReads = "(0 /*!80000 + @@SESSION.transaction_read_only */ /*M! + @@SESSION.tx_read_only */)";
/** Variable of the session: `role` when it began. */
const atStart = "@dlock_role";
const identity = "SELECT CONNECTION_ID() AS backend, VERSION() AS version, @@GLOBAL.performance_schema AS instrumented";

/**
 * Sessions of MySQL and MariaDB. The settings override those of the server's configuration: the meaning of a statement depends on sql_mode,
 * what follows a COMMIT on completion_type, and the clock on time_zone.
 */
export const mysqlSession: SessionStatements = {
  async identify(ask) {
    const [answer = {}] = await ask(identity);
    const banner = String(answer["version"]);
    const server = {
      dialect: /mariadb/i.test(banner) ? ("mariadb" as const) : ("mysql" as const),
      version: versionOf(banner),
    };
    const backend = String(answer["backend"]);
    const lists = listsOf(server, Number(answer["instrumented"]) === 1);
    return { ...server, id: { backend, ...(await shownIn(lists, ask)) } };
  },
  // The address tells it from a later session: a server that was restarted counts from one again.
  end: ({ backend, mark, list }) => [
    `SELECT COUNT(*) AS left_over FROM ${list} WHERE id = ${backend} AND HEX(host) = '${mark}'`,
    `KILL ${backend}`,
  ],
  // Nothing else has cancelled its statement.
  endsWithin: 0,
  set({ idle = 0, lockWait = 1_000 }, { dialect }) {
    const settings: Record<string, string | number> = {
      // The driver encodes keys as the session says: with others, two processes would write one key in two ways, and both get it.
      character_set_client: "utf8mb4",
      character_set_connection: "utf8mb4",
      character_set_results: "utf8mb4",
      sql_mode: "'STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION'",
      autocommit: 1,
      completion_type: 0,
      time_zone: `'${utc}'`,
      innodb_lock_wait_timeout: seconds(lockWait),
      lock_wait_timeout: seconds(lockWait),
      wait_timeout: idle === 0 ? 28_800 : seconds(idle),
      ...(dialect === "mariadb"
        ? {
            max_statement_time: 0,
            idle_transaction_timeout: 0,
            idle_readonly_transaction_timeout: 0,
            idle_write_transaction_timeout: 0,
          }
        : { max_execution_time: 0 }),
    };
    const assignments = Object.entries(settings).map(([name, value]) => `SESSION ${name} = ${value}`);
    return `SET ${[...assignments, `${atStart} = ${role}`].join(", ")}`;
  },
  // The last one starts a clock that a knex of the application has stopped; where `secure_timestamp` refuses it, no clock could be stopped.
  attempt({ dialect }) {
    const mode = dialect === "mariadb" ? "tx_read_only" : "transaction_read_only";
    return [
      "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED",
      // A session may read by default, but what an administrator has set for all is obeyed.
      `SET SESSION ${mode} = @@GLOBAL.${mode}`,
      "SET SESSION timestamp = DEFAULT",
    ];
  },
  // Some servers call the two roles by name.
  heartbeat: `SELECT CONCAT(${role}) IN ('0', 'OFF') AND NOT ${onlyReads} AS writes, CONCAT(${atStart}) IN ('0', 'OFF') AS wrote`,
  unlisted: [unlisted],
  unknownSession: [1094],
  isLentByPoolers: false,
  // As `set` does it for others. The proxies know these two, and keep them for the client.
  proxied: ["SET NAMES utf8mb4", "SET autocommit = 1"],
  countsSeconds: true,
  standalone: inUtc,
  oldest: {
    mysql: { leases: { version: 80_001, name: "8.0" }, sessions: { version: 80_001, name: "MySQL 8.0.1" } },
    mariadb: { leases: { version: 100_600, name: "10.6" }, sessions: { version: 100_600, name: "MariaDB 10.6" } },
  },
};

/** The tables that show sessions: the best first, which may lack some of them, and one that has all. */
function listsOf({ dialect, version }: ServerVersion, instrumented: boolean): readonly string[] {
  const all = "information_schema.processlist";
  return dialect === "mysql" && version >= 80_022 && instrumented ? ["performance_schema.processlist", all] : [all];
}

/** Resolves with the first of the lists in which this session stands. */
async function shownIn(lists: readonly string[], ask: AskSession): Promise<Omit<SessionId, "backend">> {
  for (;;) {
    for (const list of lists) {
      try {
        const [row] = await ask(`SELECT HEX(host) AS mark FROM ${list} WHERE id = CONNECTION_ID()`);
        if (row !== undefined || list === lists.at(-1)) return { list, mark: String(row?.["mark"]) };
      } catch (error) {
        if (codeOf(error) !== unlisted) throw error;
      }
    }
    await delay(5, { background: true });
  }
}

/** Returns a statement that runs in UTC, in a session of another client that may have set another time zone. */
function inUtc(dialect: ServerDialect, statement: string): string {
  const zone = `time_zone = '${utc}'`;
  // It may have settings of its own, on MariaDB.
  return statement.replace(/^(?:SET STATEMENT |(SELECT|INSERT|UPDATE|DELETE)\b)/, (start, verb?: string) => {
    if (verb === undefined) return `${start}${zone}, `;
    return dialect === "mariadb" ? `SET STATEMENT ${zone} FOR ${verb}` : `${verb} /*+ SET_VAR(${zone}) */`;
  });
}

function versionOf(banner: string): number {
  const found = /\d{1,5}\.\d{1,5}\.\d{1,5}/.exec(banner.replace(/^5\.5\.5-/, ""))?.[0] ?? "";
  const [major = 0, minor = 0, patch = 0] = found.split(".").map(Number);
  return major * 10_000 + minor * 100 + patch;
}

/** Returns whole seconds, never fewer than asked for. */
function seconds(ms: number): number {
  return Math.max(1, Math.ceil(ms / 1_000));
}
