import { tcpKeepAliveDelay } from "@dlock/core/adapter";
import type { ServerDriver } from "../../contract/driver/server-driver.js";
import { MysqlDriverConnection } from "./driver-connection.js";
import { mysqlRefusal } from "./login-refusal.js";
import type { MysqlDriver } from "./mysql2.js";
import { mysqlSettings } from "./url-settings.js";

/** Whatever an application likes to change about values, statements are written for these. */
const fixedSettings = {
  charset: "utf8mb4",
  enableKeepAlive: true,
  keepAliveInitialDelay: tcpKeepAliveDelay,
  supportBigNumbers: true,
  bigNumberStrings: true,
  dateStrings: true,
  typeCast: true,
  rowsAsArray: false,
  nestTables: false,
  namedPlaceholders: false,
  multipleStatements: false,
  // The stream looks at packets.
  compress: false,
  flags: ["-LOCAL_FILES"],
};

/**
 * Returns the settings without the way to read files: a server could ask for any file of this machine, with the answer to any statement.
 * It is left out, and not `undefined`: older drivers print a warning for each setting that they do not know.
 */
function withoutFiles(given: { readonly infileStreamFactory?: unknown }): object {
  const { infileStreamFactory: _, ...settings } = given;
  return settings;
}

/** MySQL and MariaDB through the driver `mysql2`. */
export const mysqlDriver: ServerDriver = {
  name: "mysql2",
  settingsOf: mysqlSettings,
  settingsOfText: (url) => ({ uri: url }),
  open: (module, settings, checksHost) =>
    new MysqlDriverConnection(module as MysqlDriver, { ...withoutFiles(settings), ...fixedSettings }, checksHost),
  refusalOf: mysqlRefusal,
};
