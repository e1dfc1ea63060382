import { checkOneOf } from "@dlock/core/adapter";
import type { ClientLibrary } from "../client/driver/client-library.js";
import { loadInstalledModule, isIncluded } from "../client/driver/driver-modules.js";
import { driverNames } from "../client/driver/driver-name.js";
import { ioredisLibrary } from "../client/ioredis/ioredis-library.js";
import { nodeRedisLibrary } from "../client/node-redis/node-redis-library.js";

const libraries: readonly ClientLibrary[] = [ioredisLibrary, nodeRedisLibrary];

/**
 * Returns the client library with this name. Without a name, it prefers a library that an entry point has imported,
 * then ioredis, then node-redis. Throws `LockConfigError` for an unknown name.
 */
export function libraryFor(name: unknown): ClientLibrary {
  const requestedName = name === undefined ? undefined : checkOneOf("driver", name, driverNames);
  const found =
    libraries.find((library) => library.name === requestedName) ??
    libraries.find(({ packages }) => isIncluded(packages)) ??
    libraries.find(({ packages }) => loadInstalledModule(packages) !== undefined);
  return found ?? ioredisLibrary;
}
