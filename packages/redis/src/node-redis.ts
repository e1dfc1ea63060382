import { createClient, createSentinel } from "redis";
import { driverModules } from "./client/driver/driver-modules.js";

export type { DriverName, RedisClient } from "./client/driver/redis-client.js";
export type { RedisOptions } from "./config/redis-options.js";
export { type RedisProvider, redisProvider } from "./lock/redis-provider.js";
export type { RedisQuorumOptions, RedisQuorumProvider } from "./lock/quorum/quorum-options.js";
export { redisQuorum } from "./lock/quorum/redis-quorum.js";
export type { RedisServer } from "./config/redis-server.js";

driverModules.included.set("redis", { createClient, createSentinel });
