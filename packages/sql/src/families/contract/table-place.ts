import type { ProviderContext } from "@dlock/core/adapter";
import type { Bindings, Row } from "./database.js";

/** The schema of a table; on MySQL and MariaDB, its database. */
export interface TablePlace {
  readonly schema: string;
  /** true: the table is there; false: it belongs there. */
  readonly exists: boolean;
}

/** A search for the schema of a table. */
export interface TableSearch {
  readonly table: string;
  /** The schema that was asked for. */
  readonly named: string | undefined;
  /** The schema where the table was found before. */
  readonly known: string | undefined;
  /** The schemas that a knex of the application looks in. */
  readonly searchPath: readonly string[] | undefined;
  /**
   * The session has the search path that a knex of the application has set in it; false also behind a pooler, where it may have been
   * anybody's.
   */
  readonly hasOwnPath: boolean;
  /** The session is in a transaction of the application, which may have changed its role. */
  readonly isBorrowed?: boolean | undefined;
  readonly emit: ProviderContext["emit"];
  readonly ask: Ask;
  /** Runs a text as it is. */
  readonly run: (sql: string) => Promise<unknown>;
}

/** Resolves with the rows that a statement finds. */
export type Ask = (sql: string, bindings: Bindings) => Promise<readonly Row[]>;
