import { LockConfigError } from "@dlock/core";
import { checkFields, checkOneOf, helpUrl, type ProviderContext, warnProcess } from "@dlock/core/adapter";
import { type Strategy, strategyNames } from "../families/contract/strategy.js";
import { checkTable } from "../families/tables/table-name.js";

/** The options of a provider on an SQL database. */
export interface SqlOptions {
  /** The way in which locks are kept exclusive. Default `version`, the only one on SQLite. */
  readonly strategy?: Strategy | undefined;
  /** The table of the locks; the names of others that a strategy needs begin with it. Default `dlock_leases`. */
  readonly table?: string | undefined;
  /**
   * The schema of the table, on MySQL and MariaDB its database. Default: the first one of the search path that has the table or, if
   * there is none in the whole database, the first one, in both cases without `$user`; the database of the connection.
   */
  readonly schema?: string | undefined;
  /** The largest number of connections that locks may have. Default 4 for `version`, else 20; not on SQLite, where there is one. */
  readonly connections?: number | undefined;
  /** PostgreSQL, strategy `version`: those who wait are told of a release by NOTIFY, and need not look every 100 ms. Default false. */
  readonly notify?: boolean | undefined;
  /**
   * Strategy `version` on a server: those who wait for an exclusive lock are served in order. false: whoever asks first after a release
   * gets it, which is faster for holds of about a millisecond. Default true.
   */
  readonly queue?: boolean | undefined;
  /** Is called with every notice of the provider about itself. Must not throw. Default: critical notices become process warnings. */
  readonly emit?: ProviderContext["emit"] | undefined;
}

/** `SqlOptions`, checked and complete. */
export interface Settings {
  readonly strategy: Strategy;
  readonly table: string;
  /** Not checked yet: the rules are those of the database. */
  readonly schema: string | undefined;
  readonly connections: number | undefined;
  readonly notify: boolean;
  readonly queue: boolean;
  readonly emit: ProviderContext["emit"];
}

/** The table of leases, unless the option `table` names another one. */
export const defaultTable = "dlock_leases";
/** The options that a URL may have. */
export const optionFields: readonly string[] = ["strategy", "table", "schema", "connections", "notify", "queue"];

const warn: ProviderContext["emit"] = (notice) => warnProcess({ ...notice, helpUrl: helpUrl(notice.code) });

/** Returns the options, checked and complete. Throws `LockConfigError`. */
export function settingsOf(options: SqlOptions): Settings {
  checkFields("options", options, [...optionFields, "emit"]);
  const { strategy = "version", table = defaultTable, schema, connections, emit = warn } = options;
  const { notify = false, queue = true } = options;
  checkOneOf("strategy", strategy, strategyNames);
  checkOneOf("notify", notify, [true, false]);
  checkOneOf("queue", queue, [true, false]);
  if (connections !== undefined && !(Number.isInteger(connections) && connections >= 1 && connections <= 1_000)) {
    throw new LockConfigError("connections", connections, "a whole number from 1 to 1000");
  }
  if (notify && strategy !== "version") {
    throw new LockConfigError("notify", notify, `false with strategy "${strategy}", whose waiters need no telling`);
  }
  if (!queue && strategy !== "version") {
    throw new LockConfigError("queue", queue, `true with strategy "${strategy}", whose waiters queue in the database`);
  }
  if (typeof emit !== "function") throw new LockConfigError("emit", emit, "a function");
  return { strategy, table: checkTable(table), schema, connections, notify, queue, emit };
}
