import { LockConfigError } from "../errors/config-error.js";

/** Database clients, each with the members that identify it and the function that turns it into a provider. */
const clients = [
  { members: ["sendCommand"], value: "a Redis client", accepted: "redisProvider(client) from @dlock/redis" },
  { members: ["client", "raw"], value: "a knex", accepted: "sqlProvider(knex) from @dlock/sql" },
  { members: ["totalCount"], value: "a pool of pg", accepted: "sqlProvider(pool) from @dlock/sql" },
  { members: ["getConnection"], value: "a pool of mysql2", accepted: "sqlProvider(pool) from @dlock/sql" },
  {
    members: ["addAuthInfo", "getSessionTimeout"],
    value: "a ZooKeeper client",
    accepted: 'zookeeperProvider(client, { chroot: "/locks" }) from @dlock/zookeeper',
  },
  {
    members: ["db", "startSession"],
    value: "a MongoDB client",
    accepted: "mongodbProvider(client) from @dlock/mongodb",
  },
  { members: ["listCollections"], value: "a MongoDB database", accepted: "mongodbProvider(db) from @dlock/mongodb" },
  {
    members: ["createConnection", "model"],
    value: "Mongoose",
    accepted: "mongodbProvider(mongoose) from @dlock/mongodb",
  },
] as const;

/**
 * If `where` is a database client instead of a provider, throws a `LockConfigError` that names the function to wrap it
 * with.
 */
export function refuseClient(where: unknown): void {
  if ((typeof where !== "object" && typeof where !== "function") || where === null) return;
  // This is an entry. A third-party adapter's options may have the same names as a client's members.
  if ("url" in where) return;
  if ("addTelemetry" in where && "evalsha" in where) {
    throw new LockConfigError("where", "a client of @upstash/redis", "the rediss:// URL of the Upstash database");
  }
  const client = clients.find(({ members }) => members.every((member) => member in where));
  if (client === undefined) return;
  const message = `Expected a lock provider but got ${client.value}. Wrap it in ${client.accepted}.`;
  throw new LockConfigError({ field: "where", value: client.value, accepted: client.accepted, message });
}
