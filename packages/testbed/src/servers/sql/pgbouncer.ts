import { randomUUID } from "node:crypto";
import { engineFor } from "../../engine/choose-engine.js";
import type { ServerOptions } from "../../engine/engine.js";
import { Server } from "../../engine/server.js";
import { software } from "../../engine/software.js";
import { freePort, loopback } from "../../network/free-port.js";
import { Proxy } from "../../network/proxy.js";
import { viaPort } from "./database.js";
import type { Row, UrlLink } from "./database.js";
import type { PostgresAdmin } from "./postgres-admin.js";

/** Directives for the `[pgbouncer]` section of pgbouncer.ini. */
export type PgbouncerConfig = Readonly<Record<string, string>>;

const defaults: PgbouncerConfig = {
  listen_addr: loopback,
  unix_socket_dir: "",
  auth_type: "plain",
  auth_file: "users.txt",
  admin_users: "console",
  pool_mode: "transaction",
  // Drivers send this parameter in every startup message.
  ignore_startup_parameters: "extra_float_digits",
};

const setup = `
printf %s "$INI" > pgbouncer.ini
printf %s "$USERS" > users.txt
`;

/** Starts PgBouncer in front of a Postgres server or a link to one. The pool mode defaults to `transaction`. */
export async function startPgbouncer(
  postgres: { readonly url: string },
  config: PgbouncerConfig = {},
  { files }: Pick<ServerOptions, "files"> = {},
): Promise<Pgbouncer> {
  const { isPostgresReady, PostgresAdmin } = await import("./postgres-admin.js");
  const [port, secret] = [await freePort(), randomUUID()];
  const { hostname, port: postgresPort, username, password } = new URL(postgres.url);
  const directives = Object.entries({ ...defaults, ...config, listen_port: String(port) });
  const env = {
    INI: [
      "[databases]",
      `* = host=${hostname} port=${postgresPort || 5432}`,
      "[pgbouncer]",
      ...directives.map(([name, value]) => `${name} = ${value}`),
      "",
    ].join("\n"),
    USERS: `${quote(username)} ${quote(password)}\n"console" "${secret}"\n`,
  };
  const program = { software: software("pgbouncer"), args: ["pgbouncer.ini"], setup, env, files };
  // The readiness check uses the admin console, because querying a database would leave a connection in the pool.
  const console = `postgres://console:${secret}@${loopback}:${port}/pgbouncer`;
  const server = await Server.start(await engineFor(program.software), program, () =>
    isPostgresReady(console, "show version"),
  );
  return new Pgbouncer(viaPort(postgres.url, port), port, new PostgresAdmin(console), server);
}

const quote = (encoded: string): string => `"${decodeURIComponent(encoded).replaceAll('"', '""')}"`;

/** A connection pooler in front of a Postgres server. */
export class Pgbouncer {
  readonly url: string;
  readonly host: string = loopback;
  readonly port: number;
  readonly server: Server;
  readonly #console: PostgresAdmin;
  readonly #links: Proxy[] = [];

  constructor(url: string, port: number, console: PostgresAdmin, server: Server) {
    this.url = url;
    this.port = port;
    this.server = server;
    this.#console = console;
  }

  /** Opens a proxy in front of the pooler. */
  async link(): Promise<UrlLink> {
    const proxy = await Proxy.start(this.port, this.host);
    this.#links.push(proxy);
    return Object.assign(proxy, { url: viaPort(this.url, proxy.port) });
  }

  /** Runs `SHOW` on the admin console, for example with `pools`, `clients` or `servers`. */
  show(what: string): Promise<readonly Row[]> {
    return this.#console.query(`show ${what}`);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#links.map((link) => link.close()));
    await this.server.stop();
    // Close the connection last, because a paused server would block the call. Errors no longer matter by then.
    await this.#console.close().catch(() => {});
  }
}
