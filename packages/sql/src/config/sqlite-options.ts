import { LockConfigError } from "@dlock/core";
import { type Settings, resolveSettings, type SqlOptions } from "./options.js";
import { checkSqliteSchema } from "../families/sqlite/schema-name.js";

/** Validates the options for SQLite and applies defaults. Throws `LockConfigError` for options that need a server. */
export function resolveSqliteSettings(options: SqlOptions): Settings {
  const settings = resolveSettings(options);
  if (settings.strategy !== "version") {
    throw new LockConfigError("strategy", settings.strategy, '"version", the only strategy on SQLite');
  }
  if (settings.schema !== undefined) checkSqliteSchema(settings.schema);
  if (settings.notify) throw new LockConfigError("notify", true, "false: only PostgreSQL has NOTIFY");
  if (options.queue) throw new LockConfigError("queue", true, "false: waiters on SQLite have no queue");
  if (settings.connections !== undefined) {
    throw new LockConfigError("connections", settings.connections, "no value: SQLite always uses one connection");
  }
  return settings;
}
