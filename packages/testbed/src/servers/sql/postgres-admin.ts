import { Client, Pool } from "pg";
import type { Row, Session, AdminConnection } from "./database.js";

const application = "dlock-testbed";
const timeoutMs = 15_000;

/** The testbed's own connection to a Postgres server. */
export class PostgresAdmin implements AdminConnection {
  readonly #pool: Pool;

  constructor(url: string) {
    this.#pool = new Pool({
      connectionString: url,
      application_name: application,
      max: 1,
      allowExitOnIdle: true,
      connectionTimeoutMillis: timeoutMs,
      query_timeout: timeoutMs,
    });
    this.#pool.on("error", () => {});
  }

  async query(sql: string, params: readonly unknown[] = []): Promise<readonly Row[]> {
    return (await this.#pool.query<Row>(sql, [...params])).rows;
  }

  async sessions(): Promise<readonly Session[]> {
    const rows = await this.query(
      `select pid as id, application_name as application, state, query as statement,
              coalesce(wait_event_type = 'Lock', false) as waits
       from pg_stat_activity
       where client_port is not null and datname = current_database() and application_name <> $1`,
      [application],
    );
    return rows as unknown as readonly Session[]; // The column aliases match the fields of `Session`.
  }

  async terminate(id: number): Promise<void> {
    await this.query("select pg_terminate_backend($1)", [id]);
  }

  close(): Promise<void> {
    return this.#pool.end();
  }
}

/** Resolves with true if the server at `url` can run the statement. */
export async function isPostgresReady(url: string, statement = "select 1"): Promise<boolean> {
  const client = new Client({ connectionString: url, connectionTimeoutMillis: 10_000, query_timeout: 10_000 });
  client.on("error", () => {});
  try {
    await client.connect();
    await client.query(statement);
    return true;
  } catch {
    // The server is not listening yet, or is still recovering.
    return false;
  } finally {
    await client.end().catch(() => {});
  }
}
