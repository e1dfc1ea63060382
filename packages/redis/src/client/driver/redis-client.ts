import { LockConfigError } from "@dlock/core";

/** The supported client libraries. The first is the default. */
export const driverNames = ["ioredis", "node-redis"] as const;

/** The client library that dlock connects with. `node-redis` means the npm package `redis` or `@redis/client`. */
export type DriverName = (typeof driverNames)[number];

/**
 * Your application's client: ioredis 5 or 6 (`Redis` or `Cluster`), or node-redis 5 or later (from `createClient`,
 * `createCluster` or `createSentinel`). dlock only copies its settings to open connections of its own, which is why
 * this type has so few members.
 */
export type RedisClient = IoredisClient | NodeRedisClient;

/** An ioredis client. */
export interface IoredisClient {
  readonly options: object;
  readonly status: string;
  duplicate(...overrides: never[]): unknown;
}

/** A node-redis client. */
export interface NodeRedisClient {
  readonly isOpen: boolean;
  sendCommand(...command: never[]): unknown;
}

/** True for an ioredis client of any version. */
export function isIoredis(client: unknown): client is IoredisClient {
  return isObject(client) && "status" in client && "duplicate" in client && isObject(client["options"]);
}

/** True for a standalone, cluster or Sentinel client of node-redis. */
export function isNodeRedis(client: unknown): client is NodeRedisClient {
  return isObject(client) && "isOpen" in client && "sendCommand" in client;
}

/** Throws `LockConfigError` if the user passed a client where a URL is expected. `instead` is the call to suggest. */
export function refuseClient(field: string, value: unknown, instead: string): void {
  if (isIoredis(value) || isNodeRedis(value)) throw new LockConfigError(field, "a Redis client", instead);
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}
