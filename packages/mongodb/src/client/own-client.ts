import { readFile } from "node:fs/promises";
import { LockConfigError } from "@dlock/core";
import { DriverModules, messageOf, passwordHint, type ReadSecret } from "@dlock/core/adapter";
import { HostLookups, isResolvedByPlatform } from "@dlock/core/tls";
import type { Db, MongoClient, MongoClientOptions } from "mongodb";
import { type DatabaseSource, expectsReplication } from "./database-source.js";
import { DriverSockets } from "./driver-sockets.js";
import { HandshakeWatch } from "./handshake-watch.js";
import { errorName, isLoginRejected, transientError } from "./lock-error.js";

/** Finds the driver that the application has installed. */
export const driverModules: DriverModules = new DriverModules();

/** The driver resolves the hosts of the URL, and then the names that the members have for each other. */
const maxSelectionRepeats = 2;
const certificateOptions = ["tlsCAFile", "tlsCertificateKeyFile", "tlsCRLFile"] as const;

/** The client that dlock opens for a URL. It connects on the first request. */
export class OwnClient implements DatabaseSource {
  readonly isReplicated: boolean;
  readonly poolShare: number = 1;
  readonly #sockets = new DriverSockets();
  readonly #lookups: HostLookups;
  readonly #url: string;
  readonly #readPassword: ReadSecret | undefined;
  readonly #options: MongoClientOptions;
  readonly #maxPoolSize: number;
  readonly #inFlight = new Set<Promise<unknown>>();
  /** Each function rejects one unsettled call of `use`. */
  readonly #rejecters = new Set<(error: unknown) => void>();
  /** Replaced clients that still have requests in flight. */
  readonly #retired = new Set<Promise<MongoClient> | undefined>();
  #isClosed = false;
  #client: Promise<MongoClient> | undefined;
  #database: Promise<Db> | undefined;

  /** Throws `LockConfigError` if the driver is not installed or rejects the URL. */
  constructor(
    url: string,
    readPassword: ReadSecret | undefined,
    options: MongoClientOptions = {},
    lookups: HostLookups = new HostLookups(),
  ) {
    this.#lookups = lookups;
    this.#url = url;
    this.#readPassword = readPassword;
    const [, load] = driverModules.installed(["mongodb"]).next().value ?? [];
    const lookup = isResolvedByPlatform() ? {} : { lookup: lookups.lookup };
    this.#options = { ...defaultsFor(url), ...this.#sockets.clientOptions(load), ...lookup, ...options };
    const client = createClient(url, this.#options);
    this.isReplicated = expectsReplication(client);
    this.#maxPoolSize = client.options.maxPoolSize || Infinity;
  }

  get lookupDelayMs(): number {
    return this.#lookups.delayMs;
  }

  createForRenewals(connections: number): DatabaseSource {
    const options = { minPoolSize: Math.min(connections, this.#maxPoolSize), maxConnecting: connections };
    return new OwnClient(this.#url, this.#readPassword, options, this.#lookups);
  }

  use<Reply>(request: (database: Db) => Promise<Reply>): Promise<Reply> {
    return new Promise((resolve, reject) => {
      this.#rejecters.add(reject);
      void this.#runDespiteSlowLookups(request)
        .then(resolve, reject)
        .finally(() => this.#rejecters.delete(reject));
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([this.#detach(), ...this.#retired].map(closeClient));
  }

  destroy(): void {
    this.#sockets.destroy();
    // The driver never settles a command that it wrote to a socket just as that broke, and a call that still waits
    // keeps the process alive.
    for (const reject of this.#rejecters) reject(transientError(new Error("The provider was closed.")));
  }

  /** The driver counts lookups against `serverSelectionTimeoutMS`. A request that found no server was not sent. */
  async #runDespiteSlowLookups<Reply>(request: (database: Db) => Promise<Reply>): Promise<Reply> {
    for (let repeats = 0; ; repeats++) {
      const earlierDelayMs = this.lookupDelayMs;
      try {
        return await this.#run(request);
      } catch (error) {
        const wasDelayed = errorName(error) === "MongoServerSelectionError" && this.lookupDelayMs > earlierDelayMs;
        if (!wasDelayed || repeats === maxSelectionRepeats || this.#isClosed) throw error;
      }
    }
  }

  async #run<Reply>(request: (database: Db) => Promise<Reply>, mayRepeat = true): Promise<Reply> {
    this.#database ??= this.#connect();
    const opening = this.#database;
    const database = await opening;
    const reply = request(database);
    this.#inFlight.add(reply);
    try {
      return await reply;
    } catch (error) {
      // This client has logged in before, so its password may have been rotated. The next client reads it again.
      const isPasswordStale = this.#readPassword !== undefined && isLoginFailure(error);
      if (isPasswordStale && this.#database === opening) void this.#retire();
      if (mayRepeat && isPasswordStale && !this.#isClosed) return this.#run(request, false);
      const wasInterrupted = this.#database !== opening && !isLoginRejected(error);
      throw wasInterrupted ? transientError(error) : error;
    } finally {
      this.#inFlight.delete(reply);
    }
  }

  /** Makes the next request open a new client, and returns the current one. */
  #detach(): Promise<MongoClient> | undefined {
    const client = this.#client;
    this.#client = undefined;
    this.#database = undefined;
    return client;
  }

  /** Its open connections still work, and interrupting their requests would leave the outcomes unknown. */
  async #retire(): Promise<void> {
    const client = this.#detach();
    this.#retired.add(client);
    await Promise.allSettled(this.#inFlight);
    await closeClient(client);
    this.#retired.delete(client);
  }

  async #connect(): Promise<Db> {
    const opening = this.#create();
    this.#client = opening;
    try {
      const client = await opening;
      const certificates = await readCertificates(client);
      if (this.#client !== opening) throw new Error("The client was closed while it connected.");
      this.#sockets.setClient(client);
      const watch = new HandshakeWatch(client);
      await watch.race(client.connect()).finally(() => watch.stop());
      if (certificates !== "") this.#closeWhenOutdated(opening, client, certificates);
      // The driver ignores a `close()` that comes while it still resolves names or reads certificates.
      if (this.#client !== opening) await client.close();
      return client.db();
    } catch (error) {
      // The driver does not repeat a first connection that failed, so the next request needs a new client.
      if (this.#client === opening) await closeClient(this.#detach());
      throw error;
    }
  }

  /**
   * The driver reads the certificate files only once. If a connection fails after they have changed, the next request
   * therefore needs a new client. Replacing it sooner would interrupt connections that work.
   */
  #closeWhenOutdated(opening: Promise<MongoClient>, client: MongoClient, certificates: string): void {
    const check = async (): Promise<void> => {
      // A file that is missing during its renewal is read again after the next failure.
      const current = await readCertificates(client).catch(() => certificates);
      if (current !== certificates && this.#client === opening) await closeClient(this.#detach());
    };
    client.on("serverHeartbeatFailed", () => {
      void check();
    });
    client.on("connectionClosed", ({ reason }) => {
      if (reason === "error") void check();
    });
  }

  async #create(): Promise<MongoClient> {
    if (this.#readPassword === undefined) return createClient(this.#url, this.#options);
    const password = encodeURIComponent(await this.#readPassword());
    return createClient(this.#url.replace(/:?@/, `:${password}@`), this.#options);
  }
}

async function closeClient(opening: Promise<MongoClient> | undefined): Promise<void> {
  // A client that could not be created or closed has no connection that is still in use.
  await opening?.then((client) => client.close()).catch(() => {});
}

/** After a rejected login, the driver also fails the requests that wait for a connection of the same pool. */
function isLoginFailure(error: unknown): boolean {
  return isLoginRejected(errorName(error) === "MongoPoolClearedError" ? (error as Error).cause : error);
}

/** Returns dlock's defaults for the driver. They would override the URL, so they yield to its options. */
function defaultsFor(url: string): MongoClientOptions {
  // This is shorter than the default `backendTimeout`, so that a call fails with the driver's reason instead of a timeout.
  return /[?&]serverSelectionTimeoutMS=/i.test(url) ? {} : { serverSelectionTimeoutMS: 5_000 };
}

/** Resolves with the joined contents of the files that the client's TLS options name. */
async function readCertificates({ options }: MongoClient): Promise<string> {
  const contents = certificateOptions.map(async (field) => {
    const path = options[field];
    if (!options.tls || !path) return "";
    return readFile(path, "latin1").catch((error: NodeJS.ErrnoException) => {
      throw new LockConfigError(field, path, `the path of a readable PEM file (${error.code})`);
    });
  });
  return (await Promise.all(contents)).join("");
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
