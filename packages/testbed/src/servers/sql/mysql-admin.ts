import { createConnection, createPool } from "mysql2/promise";
import type { Pool } from "mysql2/promise";
import type { Row, Session, AdminConnection } from "./database.js";

const timeoutMs = 15_000;

/** The testbed's own connection to a MySQL or MariaDB server. */
export class MysqlAdmin implements AdminConnection {
  readonly #pool: Pool;

  constructor(url: string) {
    this.#pool = createPool({
      uri: mysqlUrl(url),
      connectionLimit: 1,
      connectTimeout: timeoutMs,
      supportBigNumbers: true,
      allowPublicKeyRetrieval: true,
    });
  }

  async query(sql: string, params: readonly unknown[] = []): Promise<readonly Row[]> {
    const [rows] = await this.#pool.query({ sql, values: [...params], timeout: timeoutMs });
    return Array.isArray(rows) ? (rows as readonly Row[]) : [];
  }

  /**
   * `information_schema.innodb_trx` is a cache that the server refreshes only after 100 ms without a read, so a test
   * that polls it can see the same rows for ever.
   */
  async #waitingForRows(): Promise<ReadonlySet<number>> {
    const [report] = await this.query("show engine innodb status");
    // The latest deadlock comes earlier in the report, in the same format.
    const [, transactions = ""] = String(report?.["Status"]).split("LIST OF TRANSACTIONS FOR EACH SESSION");
    return new Set(transactions.matchAll(/^LOCK WAIT .*\n\w+ thread id (\d+)/gm).map(([, id]) => Number(id)));
  }

  async sessions(): Promise<readonly Session[]> {
    const [self] = await this.query("select connection_id() as id");
    const waiting = await this.#waitingForRows();
    return (await this.query("show full processlist"))
      .filter((row) => row["Id"] !== self?.["id"] && !/^(system user|event_scheduler)$/.test(String(row["User"])))
      .map((row) => ({
        id: Number(row["Id"]),
        application: String(row["User"]),
        state: String(row["State"] || row["Command"]),
        statement: typeof row["Info"] === "string" ? row["Info"] : "",
        // A wait may have ended since InnoDB reported it, and InnoDB does not know of a wait in GET_LOCK.
        waits: row["Command"] !== "Sleep" && (waiting.has(Number(row["Id"])) || row["State"] === "User lock"),
      }));
  }

  async terminate(id: number): Promise<void> {
    await this.query("kill ?", [id]);
  }

  close(): Promise<void> {
    return this.#pool.end();
  }
}

/** Resolves with true if the server at `url` can run a query. */
export async function isMysqlReady(url: string): Promise<boolean> {
  try {
    const connection = await createConnection({
      uri: mysqlUrl(url),
      connectTimeout: 10_000,
      allowPublicKeyRetrieval: true,
    });
    connection.on("error", () => {});
    try {
      await connection.query({ sql: "select 1", timeout: 10_000 });
      return true;
    } finally {
      connection.destroy();
    }
  } catch {
    // The server is not listening yet, or is still recovering.
    return false;
  }
}

/** Returns the URL with the scheme that the driver accepts. */
const mysqlUrl = (url: string): string => url.replace(/^mariadb:/, "mysql:");
