/** The supported client libraries. The first is the default. */
export const driverNames = ["ioredis", "node-redis"] as const;

/** The client library that dlock connects with. `node-redis` means the npm package `redis` or `@redis/client`. */
export type DriverName = (typeof driverNames)[number];
