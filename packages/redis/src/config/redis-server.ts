import { type Password, passwordFields, type Secret } from "@dlock/core/adapter";
import type { DriverName } from "../client/driver/redis-client.js";

/** Connection settings, for use instead of an existing client. */
export interface RedisServer extends Password {
  /** A `redis:`, `rediss:`, `redis+sentinel:` or `redis+cluster:` URL. `redisQuorum` takes a `redis+quorum:` URL. */
  readonly url: string;
  /** Options for `node:tls`, such as `ca`, `cert` and `key`. */
  readonly tls?: object | undefined;
  /**
   * The client library to connect with. You can also set it with `?driver=` in the URL. Default: `ioredis` if it is
   * installed, and otherwise `node-redis` (the package `redis`).
   */
  readonly driver?: DriverName | undefined;
  /** The username for the sentinels, which do not use the credentials in the URL. */
  readonly sentinelUsername?: string | undefined;
  /** The password for the sentinels, which do not use the credentials in the URL. */
  readonly sentinelPassword?: Secret | undefined;
}

/** The `RedisServer` fields that a quorum accepts, other than `url`. */
export const quorumServerFields: readonly string[] = ["tls", "driver", ...passwordFields];
/** All `RedisServer` fields other than `url`. */
export const serverFields: readonly string[] = [...quorumServerFields, "sentinelUsername", "sentinelPassword"];
