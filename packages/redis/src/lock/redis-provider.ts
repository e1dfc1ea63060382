import { LockConfigError, type LockProvider, type LockStatus } from "@dlock/core";
import { checkFields, type ClaimRequest, type LeaseClaim } from "@dlock/core/adapter";
import type { DriverName } from "../client/driver/driver-name.js";
import { isIoredis, isNodeRedis, type RedisClient } from "../client/driver/redis-client.js";
import { lentSource } from "../client/ioredis/lent-client.js";
import { nodeRedisSource } from "../client/node-redis/lent-client.js";
import { type RedisServer, serverFields } from "../config/redis-server.js";
import { parseUrl } from "../config/server-url.js";
import { openProvider } from "./open-provider.js";
import { withPresentNames } from "../config/former-names.js";
import type { RedisOptions } from "../config/redis-options.js";

/** A `LockProvider` with all optional methods. Each lock is a lease. */
export interface RedisProvider extends LockProvider {
  /** The client library that makes the connections. */
  readonly driver: DriverName;
  claim(request: ClaimRequest): LeaseClaim;
  inspect(key: string): Promise<LockStatus>;
  forceRelease(key: string): Promise<boolean>;
  connect(): Promise<void>;
  close(): Promise<void>;
}

const accepted = '{ url: "redis://…" }, or a client of ioredis or node-redis';

/**
 * Returns a provider for locks in Redis. `where` is the URL of the servers, or a client. A client itself is not used: the provider makes
 * connections like those of the client.
 *
 * Throws `LockConfigError` for a URL, a client or an option that is not accepted. The provider connects with its first call.
 */
export function redisProvider(where: RedisClient | RedisServer, given: RedisOptions = {}): RedisProvider {
  const options = withPresentNames(given, given?.emit);
  if (isNodeRedis(where)) return openProvider(nodeRedisSource(where), options);
  if (isIoredis(where)) return openProvider(lentSource(where), options);
  if (typeof where !== "object" || where === null || !("url" in where))
  // A text may be a URL with a password.
  {
    throw new LockConfigError("where", typeof where === "string" ? "a text" : where, accepted);
  }
  checkFields("where", where, ["url", ...serverFields]);
  const { source, query } = parseUrl(where);
  checkFields("url", query, []);
  return openProvider(source, options);
}
