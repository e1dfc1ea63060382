import { tcpKeepAliveDelay } from "@dlock/core/adapter";
import type { ServerDriver } from "../../contract/driver/server-driver.js";
import { MysqlDriverConnection } from "./driver-connection.js";
import { mysqlLoginError } from "./login-error.js";
import type { MysqlDriver } from "./mysql2.js";
import { mysqlSettings } from "./url-settings.js";

/**
 * These override the application's settings, because dlock's statements depend on how values are encoded and parsed.
 */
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
  // These connections are dlock's own, and every value on them is bound or is a hexadecimal literal.
  multipleStatements: true,
  // The reply guard can only inspect uncompressed packets.
  compress: false,
  flags: ["-LOCAL_FILES"],
};

/**
 * Removes `infileStreamFactory`, with which a server could request any local file in reply to any statement. The
 * property is dropped instead of set to `undefined`, because older drivers print a warning for every unknown setting.
 */
function withoutLocalInfile(allSettings: { readonly infileStreamFactory?: unknown }): object {
  const { infileStreamFactory: _, ...settings } = allSettings;
  return settings;
}

export const mysqlDriver: ServerDriver = {
  name: "mysql2",
  settingsOf: mysqlSettings,
  settingsFromUrl: (url) => ({ uri: url }),
  open(module, settings, checksHost, _, hooks) {
    const allSettings = { ...withoutLocalInfile(settings), ...fixedSettings };
    return new MysqlDriverConnection(module as MysqlDriver, allSettings, checksHost, hooks);
  },
  toLoginError: mysqlLoginError,
};
