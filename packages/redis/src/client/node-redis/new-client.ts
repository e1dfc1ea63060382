import { notInstalledError } from "../sources/client-library.js";
import { type DriverPackages, loadInstalledModule } from "../driver/driver-modules.js";
import type { NodeRedisClient } from "./node-redis-client.js";

/** `@redis/client` is the core of node-redis, and `redis` bundles it with extra modules. */
export const nodeRedisPackages: DriverPackages = {
  names: ["@redis/client", "redis"],
  requiredExport: "createSentinel",
};

/**
 * A client that is only duplicated and never connected. `createClient` generates a new class each time, which takes
 * many milliseconds, but `duplicate` does not.
 */
let template: NodeRedisClient | undefined;

/**
 * Loads node-redis. Call this early, because it blocks the event loop too long for a process that already holds locks.
 * Throws `LockConfigError` if node-redis is not installed.
 */
export function loadNodeRedis(): NodeRedisClient {
  template ??= newTemplate();
  return template;
}

export function newClient(options: object): NodeRedisClient {
  return loadNodeRedis().duplicate(options);
}

function newTemplate(): NodeRedisClient {
  const module = loadInstalledModule(nodeRedisPackages) as { createClient(): NodeRedisClient } | undefined;
  if (module === undefined) throw notInstalledError("node-redis", "redis");
  return module.createClient();
}
