import type { Bindings, Reply, Row } from "../contract/database.js";
import { putSchema } from "../tables/schema-prefix.js";
import type { Connection } from "./file-source.js";
import { sqliteSchema } from "./schema-name.js";

type RunPrepared = (bindings: Bindings) => Reply;
const emptyReply: Reply = { rows: [], affected: 0 };

/** Caches the few dozen prepared statements of one connection. Preparing a statement takes as long as running it. */
export class PreparedStatements {
  readonly #connection: Connection;
  readonly #cache = new Map<string, RunPrepared>();

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /**
   * Synchronously runs one statement, or several separated by a semicolon and a newline, and returns the last reply.
   *
   * Writes use an explicit transaction instead of autocommit. With libsql, a prepared statement that hits a locked
   * database stays open. Later statements on that connection then report success without being committed, and block all
   * other connections. `exec` leaves nothing open, and no statement can be busy after BEGIN IMMEDIATE.
   */
  run(sql: string, rawBindings: Bindings): Reply {
    const bindings = encodeArrays(rawBindings);
    if (isRead(sql)) return this.#run(sql, bindings);
    this.#connection.exec("BEGIN IMMEDIATE");
    try {
      let reply = emptyReply;
      for (const statement of this.#cache.has(sql) ? [sql] : sql.split(";\n")) reply = this.#run(statement, bindings);
      this.#connection.exec("COMMIT");
      return reply;
    } catch (error) {
      this.#rollBack();
      throw error;
    }
  }

  #run(sql: string, bindings: Bindings): Reply {
    const runPrepared = this.#cache.getOrInsertComputed(sql, () => prepare(this.#connection, sql));
    try {
      return runPrepared(bindings);
    } catch (error) {
      // The failed statement may have been left open, so prepare it again next time.
      this.#cache.delete(sql);
      throw error;
    }
  }

  #rollBack(): void {
    try {
      this.#connection.exec("ROLLBACK");
    } catch {
      // SQLite has already rolled back, for example after a failed COMMIT or on a full disk.
    }
  }
}

/** Encodes array bindings as JSON, because SQLite cannot bind arrays. The statements expand them with `json_each`. */
function encodeArrays(bindings: Bindings): Bindings {
  const arrayNames = Object.keys(bindings).filter((name) => typeof bindings[name] === "object");
  if (arrayNames.length === 0) return bindings;
  return { ...bindings, ...Object.fromEntries(arrayNames.map((name) => [name, JSON.stringify(bindings[name])])) };
}

function prepare(connection: Connection, sql: string): RunPrepared {
  const statement = connection.prepare(putSchema(sql, sqliteSchema));
  if (isRead(sql)) return (bindings) => replyOf(statement.all(bindings));
  if (!statement.reader) return (bindings) => ({ rows: [], affected: statement.run(bindings).changes });
  // A write returns at most one row, and `all` would take as long again as the write itself.
  return (bindings) => {
    const row = statement.get(bindings);
    return row ? replyOf([row]) : emptyReply;
  };
}

function replyOf(rows: readonly unknown[]): Reply {
  return { rows: rows as Row[], affected: rows.length };
}

/** Returns true for a read-only statement. */
export function isRead(sql: string): boolean {
  return sql.startsWith("SELECT");
}
