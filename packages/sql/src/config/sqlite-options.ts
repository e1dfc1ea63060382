import { LockConfigError } from "@dlock/core";
import { type Settings, settingsOf, type SqlOptions } from "./options.js";
import { checkSqliteSchema } from "../families/sqlite/schema-name.js";

/** Returns the options of a provider on a file, checked and complete. Throws `LockConfigError` for any that only a server has. */
export function sqliteSettingsOf(options: SqlOptions): Settings {
  const settings = settingsOf(options);
  if (settings.strategy !== "version") {
    throw new LockConfigError("strategy", settings.strategy, '"version", the only strategy on SQLite');
  }
  if (settings.schema !== undefined) checkSqliteSchema(settings.schema);
  if (settings.notify) throw new LockConfigError("notify", true, "false: only PostgreSQL has NOTIFY");
  if (options.queue) throw new LockConfigError("queue", true, "false: waiters on SQLite have no queue");
  if (settings.connections !== undefined) {
    throw new LockConfigError("connections", settings.connections, "nothing: on SQLite there is one");
  }
  return settings;
}
