import type { Duplex } from "node:stream";
import { LockConfigError } from "@dlock/core";
import type { MysqlSsl } from "./url-settings.js";

/**
 * `mysql2`, by what is used of it here. What its documentation does not promise says so, and was seen in 2.1.0 to 3.27.0.
 * `test/server/driver-insides.test.ts` tells when a version changes it.
 */
export interface MysqlDriver {
  createConnection(settings: object): MysqlClient;
}

/** Undocumented: the settings, as the driver has completed them. */
export interface MysqlConfig {
  readonly host?: string | undefined;
  readonly port?: number | string | undefined;
  readonly socketPath?: string | undefined;
  readonly ssl: MysqlSsl | false;
  readonly keepAliveInitialDelay?: number | undefined;
  /** From 3.26.1 on. Older versions ask every server for its public key. */
  allowPublicKeyRetrieval?: boolean;
}

/** A connection of `mysql2`. */
export interface MysqlClient {
  readonly threadId: number | null;
  readonly config: MysqlConfig;
  /** Undocumented: begins TLS on the stream, and calls back when it is up. */
  startTLS(done: (error?: unknown) => void): void;
  connect(done: (error: unknown) => void): void;
  query(query: object, done: Done): unknown;
  execute(query: object, values: readonly unknown[], done: Done): unknown;
  end(done: () => void): void;
  destroy(): void;
  on(event: "error" | "end", listener: (error?: unknown) => void): unknown;
}

export type Done = (error: unknown, result?: unknown) => void;

/** The setting `stream`. Undocumented: a function is called at once, with the completed settings. */
export type StreamSetting = Duplex | ((options: { readonly config: MysqlConfig }) => Duplex);

/** Undocumented: the settings that a pool gives to its connections. */
export interface MysqlPool {
  /** The pool behind a pool of `mysql2/promise`. */
  readonly pool?: MysqlPool | undefined;
  /** A cluster has none. */
  readonly config?: { readonly connectionConfig?: Readonly<Record<string, unknown>> };
}

/** The settings that say how to connect. The rest is about values, for which dlock has settings of its own. */
export const connecting: readonly string[] = [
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

/** Returns those settings of a pool that say how to connect. */
export function connectingSettings(pool: Readonly<Record<string, unknown>>): object {
  // `false` is the default of each, and an older copy of the driver would warn of a setting that it does not know.
  const said = connecting.flatMap((name) =>
    pool[name] === undefined || pool[name] === false ? [] : [[name, pool[name]]],
  );
  // A pool without this setting is of an older driver, which asks for the key; the driver of these connections may be another copy.
  const { allowPublicKeyRetrieval = true } = pool;
  return { ...Object.fromEntries(said), ...(allowPublicKeyRetrieval ? { allowPublicKeyRetrieval } : {}) };
}

/**
 * Makes a connection whose TLS is begun by `secure`: that of the driver does not check IP addresses, and knows no other name than the one that was
 * dialled. Throws `LockConfigError` if the driver cannot do what the settings ask for.
 */
export function connectionOf(
  driver: MysqlDriver,
  { allowPublicKeyRetrieval: retrieval, ...settings }: Readonly<Record<string, unknown>>,
  secure: (client: MysqlClient, done: (error?: unknown) => void) => void,
): MysqlClient {
  const client = driver.createConnection(settings);
  if (typeof client.startTLS !== "function") {
    throw new LockConfigError("driver", "this version of mysql2", "an older one: this one begins TLS in another way");
  }
  client.startTLS = (done) => secure(client, done);
  // Older drivers would warn of a setting that they do not know.
  const { config } = client;
  if (retrieval !== undefined && "allowPublicKeyRetrieval" in config) {
    config.allowPublicKeyRetrieval = retrieval === true || retrieval === "true";
  }
  return client;
}
