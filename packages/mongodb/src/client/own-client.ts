import { LockConfigError } from "@dlock/core";
import { DriverModules, messageOf, passwordHint, type ReadSecret } from "@dlock/core/adapter";
import type { Db, MongoClient, MongoClientOptions } from "mongodb";
import { type DatabaseSource, expectsReplication } from "./database-source.js";
import { DriverSockets } from "./driver-sockets.js";
import { authenticationFailed, serverCode, transientError } from "./lock-error.js";

/** Finds the driver that the application has installed. */
export const driverModules: DriverModules = new DriverModules();

/** The client that dlock opens for a URL. It connects on the first request. */
export class OwnClient implements DatabaseSource {
  readonly isReplicated: boolean;
  readonly poolShare: number = 1;
  readonly #sockets = new DriverSockets();
  readonly #url: string;
  readonly #readPassword: ReadSecret | undefined;
  readonly #options: MongoClientOptions;
  #client: Promise<MongoClient> | undefined;
  #database: Promise<Db> | undefined;

  /** Throws `LockConfigError` if the driver is not installed or rejects the URL. */
  constructor(url: string, readPassword: ReadSecret | undefined) {
    this.#url = url;
    this.#readPassword = readPassword;
    const [, load] = driverModules.installed(["mongodb"]).next().value ?? [];
    this.#options = { ...defaultsFor(url), ...this.#sockets.clientOptions(load) };
    this.isReplicated = expectsReplication(createClient(url, this.#options));
  }

  async use<Reply>(request: (database: Db) => Promise<Reply>): Promise<Reply> {
    this.#database ??= this.#connect();
    const opening = this.#database;
    const database = await opening;
    try {
      return await request(database);
    } catch (error) {
      // This client has logged in before, so its password may have been rotated. The next client reads it again.
      const isPasswordStale = this.#readPassword !== undefined && serverCode(error) === authenticationFailed;
      if (isPasswordStale && this.#database === opening) void this.close();
      throw this.#database === opening ? error : transientError(error);
    }
  }

  async close(): Promise<void> {
    const opening = this.#client;
    this.#client = undefined;
    this.#database = undefined;
    // A client that could not be created or closed has no connection that is still in use.
    await opening?.then((client) => client.close()).catch(() => {});
  }

  destroy(): void {
    this.#sockets.destroy();
  }

  async #connect(): Promise<Db> {
    const opening = this.#create();
    this.#client = opening;
    try {
      const client = await opening;
      this.#sockets.setClient(client);
      await client.connect();
      // The driver ignores a `close()` that comes while it still resolves names or reads certificates.
      if (this.#client !== opening) await client.close();
      return client.db();
    } catch (error) {
      // The driver does not repeat a first connection that failed, so the next request needs a new client.
      if (this.#client === opening) await this.close();
      throw error;
    }
  }

  async #create(): Promise<MongoClient> {
    if (this.#readPassword === undefined) return createClient(this.#url, this.#options);
    const password = encodeURIComponent(await this.#readPassword());
    return createClient(this.#url.replace(/:?@/, `:${password}@`), this.#options);
  }
}

/** Returns dlock's defaults for the driver. They would override the URL, so each yields to a related option there. */
function defaultsFor(url: string): MongoClientOptions {
  return {
    // A renewal may have to overlap a slow one, and has no time for the handshake of a new connection.
    ...(/[?&](?:min|max)PoolSize=/i.test(url) ? {} : { minPoolSize: 2 }),
    // Shorter than the default `backendTimeout`, so that a call fails with the driver's reason instead of a timeout.
    ...(/[?&]serverSelectionTimeoutMS=/i.test(url) ? {} : { serverSelectionTimeoutMS: 5_000 }),
  };
}

function createClient(url: string, options: MongoClientOptions): MongoClient {
  const [, require] = driverModules.installed(["mongodb"]).next().value ?? [];
  if (require === undefined) {
    const message = "No MongoDB driver found. Run: npm install mongodb. In a bundle, use mongodbProvider(client).";
    throw new LockConfigError({ field: "url", value: url, accepted: "the package mongodb to be installed", message });
  }
  const driver = require("mongodb") as typeof import("mongodb");
  try {
    return new driver.MongoClient(url, options);
  } catch (error) {
    // The driver's message may quote part of a password whose special characters were not encoded.
    const hint = /@.*@/.test(url) ? "; in a password, @ is written as %40" : passwordHint(url);
    throw new LockConfigError("url", url, `a MongoDB connection string${hint || ` (${messageOf(error)})`}`);
  }
}
