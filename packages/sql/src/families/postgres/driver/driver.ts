import { tcpKeepAliveDelay } from "@dlock/core/adapter";
import type { ServerDriver } from "../../contract/driver/server-driver.js";
import { PostgresDriverConnection } from "./driver-connection.js";
import { postgresLoginError } from "./login-error.js";
import type { PgDriver } from "./pg.js";
import { postgresSettings } from "./url-settings.js";

const fixedSettings = { keepAlive: true, keepAliveInitialDelayMillis: tcpKeepAliveDelay, pipeline: false };

export const postgresDriver: ServerDriver = {
  name: "pg",
  settingsOf: postgresSettings,
  settingsFromUrl: (url) => ({ connectionString: url }),
  open: (module, settings, _, name, hooks) =>
    new PostgresDriverConnection(module as PgDriver, { ...settings, ...fixedSettings }, name, hooks),
  toLoginError: postgresLoginError,
};
