import { LockConfigError } from "@dlock/core";
import {
  checkFields,
  Notices,
  type Password,
  passwordFields,
  type ProviderContext,
  type ProviderEntry,
  warnOfStrayText,
} from "@dlock/core/adapter";
import { existingClient } from "./client/existing-client.js";
import { OwnClient } from "./client/own-client.js";
import { registerSharedClient } from "./client/shared-clients.js";
import { checkOptions, type MongoDBOptions } from "./config/options.js";
import { type MongoDBServer, parseUrl } from "./config/url.js";
import { openProvider } from "./lock/open-provider.js";
import type { MongoDBProvider } from "./lock/provider.js";

/** A `MongoClient` or a `Db` of the driver, a Mongoose connection, or the Mongoose instance. */
export type MongoDBClient =
  | { db(): unknown; startSession(): unknown }
  | { readonly databaseName: string; listCollections(): unknown }
  | { getClient(): unknown; asPromise(): Promise<unknown> }
  | { readonly connection: { getClient(): unknown } };

/**
 * Creates a provider that stores locks in MongoDB. It connects on first use, and never closes a client that you pass.
 * A `MongoClient` selects the database of its URL. Throws `LockConfigError` for an invalid argument.
 *
 * @example
 * ```ts
 * import { createLocks } from "@dlock/core";
 * import { mongodbProvider } from "@dlock/mongodb";
 * import { MongoClient } from "mongodb";
 *
 * const client = new MongoClient("mongodb://db1,db2,db3/?replicaSet=rs0");
 * const fromDb = await createLocks(mongodbProvider(client.db("shop"), { collection: "locks" }));
 * const fromUrl = await createLocks(mongodbProvider({ url: "mongodb://localhost:27017/shop" }));
 * ```
 */
export function mongodbProvider(where: MongoDBServer | MongoDBClient, options: MongoDBOptions = {}): MongoDBProvider {
  const notices = new Notices();
  const provider = open(where, options, notices);
  warnOfStrayText({ url: isServer(where) ? where.url : undefined, ...options }, { emit: options.emit ?? notices.emit });
  return provider;
}

function open(where: MongoDBServer | MongoDBClient, options: MongoDBOptions, notices: Notices): MongoDBProvider {
  const collection = checkOptions(options);
  const source = existingClient(where);
  if (source !== undefined) {
    const provider = openProvider(source, collection, notices);
    registerSharedClient(provider, where);
    return provider;
  }
  if (!isServer(where)) {
    const hint =
      "then" in Object(where)
        ? " (await the promise first)"
        : '. In a test, replace a mock with createLocks("memory:")';
    throw new LockConfigError("where", where, `{ url }, a MongoClient, a Db or a Mongoose connection${hint}`);
  }
  checkFields("where", where, ["url", ...passwordFields]);
  const { driverUrl, readPassword, collection: inUrl } = parseUrl(where);
  const merged = checkOptions({ ...options, collection: options.collection ?? inUrl });
  return openProvider(new OwnClient(driverUrl, readPassword), merged, notices);
}

/** Creates the provider for a `mongodb:` or `mongodb+srv:` URL in dlock's configuration. Throws `LockConfigError`. */
export function createProvider(entry: ProviderEntry, context: ProviderContext): MongoDBProvider {
  const { url, ...options } = entry;
  checkFields("entry", options, ["collection", ...passwordFields]);
  // `open` checks the types of the values.
  const { collection, ...secret } = options as Password & MongoDBOptions;
  return open({ url, ...secret }, { collection, emit: (notice) => context.emit(notice) }, new Notices());
}

function isServer(where: unknown): where is MongoDBServer {
  return typeof where === "object" && where !== null && "url" in where;
}
