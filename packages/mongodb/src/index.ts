import { driverModules } from "./client/own-client.js";

export type { MongoDBOptions } from "./config/options.js";
export type { MongoDBServer } from "./config/url.js";
export type { MongoDBProvider } from "./lock/provider.js";
export { createProvider, type MongoDBClient, mongodbProvider } from "./mongodb-provider.js";

driverModules.lookFrom(ownFile());

/** CommonJS has only `__filename`, and an ES module only `import.meta.url`. */
function ownFile(): string {
  try {
    return __filename;
  } catch {
    return import.meta.url;
  }
}
