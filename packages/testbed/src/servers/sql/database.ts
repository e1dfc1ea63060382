import type { Server } from "../../engine/server.js";
import { loopback } from "../../network/free-port.js";
import type { ReadingLink } from "../../network/link.js";
import { Proxy } from "../../network/proxy.js";

/** A row of a query result, by column name. */
export type Row = Readonly<Record<string, unknown>>;
/** A link to a server, with a URL that connects through it. */
export type UrlLink = ReadingLink & { readonly url: string; close(): Promise<void> };

/** The connection of one client, as the server sees it. */
export interface Session {
  readonly id: number;
  /** The application name that the client set, or else the name of its program or user. */
  readonly application: string;
  readonly state: string;
  /** The current or most recent statement. */
  readonly statement: string;
  /** True while the session is waiting for a lock that another session holds. */
  readonly waits: boolean;
}

/** The testbed's own connection to a SQL server. It bypasses all links and reconnects after an error. */
export interface AdminConnection {
  query(sql: string, params?: readonly unknown[]): Promise<readonly Row[]>;
  sessions(): Promise<readonly Session[]>;
  terminate(id: number): Promise<void>;
  close(): Promise<void>;
}

/** A SQL server that the testbed started, so `server` is always defined. */
export type StartedDatabase = Database & { readonly server: Server };

/** A SQL server for tests. */
export class Database {
  readonly url: string;
  readonly host: string;
  readonly port: number;
  /** Controls the server process. It is `undefined` for an external server, which the testbed must not kill. */
  readonly server: Server | undefined;
  readonly #admin: AdminConnection;
  readonly #links: Proxy[] = [];

  constructor(url: string, admin: AdminConnection, server?: Server) {
    const { hostname, port, protocol } = new URL(url);
    this.url = url;
    this.host = hostname;
    this.port = Number(port || (protocol.startsWith("postgres") ? 5432 : 3306));
    this.server = server;
    this.#admin = admin;
  }

  /** Opens a proxy in front of the server for injecting network faults. */
  async link(): Promise<UrlLink> {
    const proxy = await Proxy.start(this.port, this.host);
    this.#links.push(proxy);
    return Object.assign(proxy, { url: viaPort(this.url, proxy.port) });
  }

  /** Runs a statement on the testbed's own connection. */
  query(sql: string, params?: readonly unknown[]): Promise<readonly Row[]> {
    return this.#admin.query(sql, params);
  }

  /** Resolves with the sessions of all clients except the testbed's own. */
  sessions(): Promise<readonly Session[]> {
    return this.#admin.sessions();
  }

  /** Terminates a session, as an administrator would. */
  terminate(id: number): Promise<void> {
    return this.#admin.terminate(id);
  }

  /** Closes the proxies that `link` has opened. */
  async closeLinks(): Promise<void> {
    await Promise.all(this.#links.splice(0).map((link) => link.close()));
  }

  async stop(): Promise<void> {
    await this.closeLinks();
    await this.server?.stop();
    // Close the connection last, because a paused server would block the call. Errors no longer matter by then.
    await this.#admin.close().catch(() => {});
  }
}

/** Returns the URL with its host and port replaced by the loopback address and `port`. */
export function viaPort(url: string, port: number): string {
  const changed = new URL(url);
  [changed.hostname, changed.port] = [loopback, String(port)];
  return changed.href;
}
