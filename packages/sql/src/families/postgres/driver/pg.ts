import type { Socket } from "node:net";
import type { Reply, Row } from "../../contract/database.js";

/**
 * `pg`, by what is used of it here. What its documentation does not promise says so, and was seen in 8.2.0 to 8.23.1.
 * `test/server/driver-insides.test.ts` tells when a version changes it.
 */
export interface PgDriver {
  readonly Client: new (settings: object) => PgClient;
}

export interface PgClient {
  readonly host: string;
  readonly port: number;
  /** Undocumented, here and in `connection`: false keeps the driver from asking for TLS. */
  ssl: unknown;
  /** Undocumented, both: the settings of these names, in a version that knows them. */
  readonly sslNegotiation?: unknown;
  readonly enableChannelBinding?: unknown;
  readonly connection: { ssl: unknown };
  /** Undocumented: `query_timeout` is read for each query, `application_name` at the log-in. */
  readonly connectionParameters: { query_timeout?: unknown; application_name?: unknown };
  connect(): Promise<unknown>;
  query(query: PgQuery): unknown;
  query(query: { readonly text: string; readonly types: object }): Promise<PgResult | PgResult[]>;
  escapeLiteral(text: string): string;
  end(): Promise<void>;
  on(event: "error" | "end", listener: (error?: unknown) => void): unknown;
  on(
    event: "notification",
    listener: (notice: { readonly channel: string; readonly payload?: string }) => void,
  ): unknown;
}

export interface PgResult {
  readonly rows: readonly Row[];
  readonly rowCount: number | null;
}

/** Undocumented: a query that sends itself. The client calls the other methods as the answers come. */
export interface PgQuery {
  callback: (error: unknown, replies: readonly Reply[]) => void;
  submit(connection: PgConnection): void;
  handleRowDescription(message: { readonly fields: readonly { readonly name: string }[] }): void;
  handleDataRow(message: { readonly fields: readonly unknown[] }): void;
  handleCommandComplete(message: { readonly text: string }): void;
  handleReadyForQuery(): void;
  handleError(error: unknown): void;
}

/** Undocumented: what a query sends itself with. */
export interface PgConnection {
  readonly stream: { cork(): void; write(message: Buffer): unknown; uncork(): void };
  close(statement: { readonly type: "S"; readonly name: string }): void;
  parse(statement: { readonly name?: string | undefined; readonly text: string }): void;
  bind(portal: { readonly statement?: string | undefined; readonly values: readonly unknown[] }): void;
  describe(portal: { readonly type: "P" }): void;
  execute(portal: object): void;
}

/** The setting `stream`: a socket that is not connected, or the function that makes it. */
export type StreamSetting = Socket | ((settings: object) => Socket);

/** Undocumented: what a pool makes its clients of. */
export interface PgPoolParts {
  readonly totalCount: number;
  readonly waitingCount: number;
  readonly Client: PgDriver["Client"] & { readonly prototype: object };
  readonly options: Readonly<Record<string, unknown>>;
}
