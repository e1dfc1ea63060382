import type { Duplex } from "node:stream";
import { LockConfigError } from "@dlock/core";
import type { MysqlSsl } from "./url-settings.js";

/**
 * The parts of `mysql2` that dlock uses. Members marked as undocumented were verified in 2.1.0 to 3.27.0, and
 * `test/server/driver-internals.test.ts` fails if a version changes them.
 */
export interface MysqlDriver {
  createConnection(settings: object): MysqlClient;
}

/** Undocumented: the connection settings after the driver has applied its defaults. */
export interface MysqlConfig {
  readonly host?: string | undefined;
  readonly port?: number | string | undefined;
  readonly socketPath?: string | undefined;
  readonly ssl: MysqlSsl | false;
  readonly keepAliveInitialDelay?: number | undefined;
  /** Added in 3.26.1. Older versions always request the server's public key. */
  allowPublicKeyRetrieval?: boolean;
}

export interface MysqlClient {
  readonly threadId: number | null;
  readonly config: MysqlConfig;
  /** Undocumented: upgrades the stream to TLS and calls `done` after the handshake. */
  startTLS(done: (error?: unknown) => void): void;
  connect(done: (error: unknown) => void): void;
  query(query: object, done: Done): unknown;
  execute(query: object, values: readonly unknown[], done: Done): unknown;
  end(done: () => void): void;
  destroy(): void;
  on(event: "error" | "end", listener: (error?: unknown) => void): unknown;
}

export type Done = (error: unknown, result?: unknown) => void;

/** The driver's `stream` setting. Undocumented: a function is called synchronously, with the resolved settings. */
export type StreamSetting = Duplex | ((options: { readonly config: MysqlConfig }) => Duplex);

/** Undocumented: exposes the settings that a pool uses for its connections. */
export interface MysqlPool {
  /** The underlying pool of a `mysql2/promise` pool. */
  readonly pool?: MysqlPool | undefined;
  /** Missing on a pool cluster. */
  readonly config?: { readonly connectionConfig?: Readonly<Record<string, unknown>> };
}

/**
 * The driver settings that control how to connect. The others control value conversion, which dlock configures itself.
 */
export const connectionSettingNames: readonly string[] = [
  "host",
  "port",
  "localAddress",
  "socketPath",
  "stream",
  "connectTimeout",
  "ssl",
  "user",
  "password",
  "password2",
  "password3",
  "passwordSha1",
  "authPlugins",
  "insecureAuth",
  "authSwitchHandler",
  "enableCleartextPlugin",
  "serverPublicKey",
  "connectAttributes",
  "database",
  "disableEval",
];

export function pickConnectionSettings(pool: Readonly<Record<string, unknown>>): object {
  // Skip `false`: it is the default for all of these, and an older driver would warn about settings it does not know.
  const entries = connectionSettingNames.flatMap((name) =>
    pool[name] === undefined || pool[name] === false ? [] : [[name, pool[name]]],
  );
  // A pool without this setting comes from an older driver, which always requests the key. Preserve that behavior
  // explicitly, because dlock's connections may use a newer version of the driver.
  const { allowPublicKeyRetrieval = true } = pool;
  return { ...Object.fromEntries(entries), ...(allowPublicKeyRetrieval ? { allowPublicKeyRetrieval } : {}) };
}

/**
 * Creates a connection that uses `secure` for the TLS handshake. The driver's own handshake does not verify IP
 * addresses and cannot verify a name other than the host it connected to. Throws `LockConfigError` if this version of
 * the driver does not allow replacing the handshake.
 */
export function createConnection(
  driver: MysqlDriver,
  { allowPublicKeyRetrieval: retrieval, ...settings }: Readonly<Record<string, unknown>>,
  secure: (client: MysqlClient, done: (error?: unknown) => void) => void,
): MysqlClient {
  const client = driver.createConnection(settings);
  if (typeof client.startTLS !== "function") {
    const message = "This version of mysql2 starts TLS in a way that dlock does not support. Install an older version.";
    throw new LockConfigError({
      field: "driver",
      value: "this version of mysql2",
      accepted: "an older version",
      message,
    });
  }
  client.startTLS = (done) => secure(client, done);
  // Apply this setting afterwards, and only if it exists, because older drivers warn about unknown settings.
  const { config } = client;
  if (retrieval !== undefined && "allowPublicKeyRetrieval" in config) {
    config.allowPublicKeyRetrieval = retrieval === true || retrieval === "true";
  }
  return client;
}
