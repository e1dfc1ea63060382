import { ownFile } from "@dlock/core/adapter";
import { driverModules } from "./client/own-client.js";

export type { MongoDBOptions } from "./config/options.js";
export type { MongoDBServer } from "./config/url.js";
export type { MongoDBProvider } from "./lock/provider.js";
export { createProvider, type MongoDBClient, mongodbProvider } from "./mongodb-provider.js";

driverModules.lookFrom(
  ownFile(
    () => __filename,
    () => import.meta.url,
  ),
);
