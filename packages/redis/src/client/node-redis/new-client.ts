import { notInstalledError } from "../sources/client-library.js";
import { type DriverPackages, loadInstalledModule } from "../driver/driver-modules.js";
import type { NodeRedisClient } from "./node-redis-client.js";

interface NodeRedis {
  createClient(): NodeRedisClient;
}

/** `@redis/client` is the core of node-redis, and `redis` bundles it with extra modules. */
export const nodeRedisPackages: DriverPackages = {
  names: ["@redis/client", "redis"],
  // Rule out the versions without Sentinel first, because `createClient` of version 3 would connect.
  isSupported: (module) => "createSentinel" in module && isSupported((module as unknown as NodeRedis).createClient()),
};

/**
 * A client that is only duplicated and never connected. `createClient` generates a new class each time, which takes
 * many milliseconds, but `duplicate` does not.
 */
let template: NodeRedisClient | undefined;

/**
 * Loads node-redis. Call this early, because it blocks the event loop too long for a process that already holds locks.
 * Throws `LockConfigError` if node-redis is missing or too old.
 */
export function loadNodeRedis(): NodeRedisClient {
  if (template !== undefined) return template;
  const module = loadInstalledModule(nodeRedisPackages) as NodeRedis | undefined;
  if (module === undefined) throw notInstalledError("node-redis", "redis");
  template = module.createClient();
  return template;
}

export function newClient(options: object): NodeRedisClient {
  return loadNodeRedis().duplicate(options);
}

/**
 * Before 6.3, node-redis leaks its subscription to rotating credentials, and before 6.0, its replies cannot be
 * validated. A client does not tell its version, so this looks for a command that came with 6.3.
 */
export function isSupported(client: object): boolean {
  return "blessGet" in client;
}
