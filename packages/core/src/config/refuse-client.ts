import { LockConfigError } from "../errors/errors.js";

/** Clients of databases, each by members that only it has, and what makes a provider in its place. */
const clients = [
  { members: ["sendCommand"], value: "a Redis client", accepted: "redisProvider(client) from @dlock/redis" },
  { members: ["client", "raw"], value: "a knex", accepted: "sqlProvider(knex) from @dlock/sql" },
  { members: ["totalCount"], value: "a pool of pg", accepted: "sqlProvider(pool) from @dlock/sql" },
  { members: ["getConnection"], value: "a pool of mysql2", accepted: "sqlProvider(pool) from @dlock/sql" },
  {
    members: ["addAuthInfo", "getSessionTimeout"],
    value: "a ZooKeeper client",
    accepted: "zookeeperProvider(client) from @dlock/zookeeper",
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

/** Throws a `LockConfigError` that names the function to write, if `where` is the client of a database. */
export function refuseClient(where: unknown): void {
  if ((typeof where !== "object" && typeof where !== "function") || where === null) return;
  // An entry: the adapter of a third party may have options with these names.
  if ("url" in where) return;
  const client = clients.find(({ members }) => members.every((member) => member in where));
  if (client !== undefined) throw new LockConfigError("where", client.value, client.accepted);
}
