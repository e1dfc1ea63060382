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

/** The clients that no adapter takes. */
const unsupportedClients = [
  {
    members: ["addTelemetry", "evalsha"],
    value: "a client of @upstash/redis",
    accepted: "the rediss:// URL of the Upstash database",
  },
  {
    members: ["customCommand", "invokeScript"],
    value: "a client of Valkey GLIDE",
    accepted: "the URL of the same server, with ioredis or iovalkey installed",
  },
  {
    members: ["unsafe", "typed"],
    value: "a client of postgres.js",
    accepted: "the URL of the same database, with pg installed",
  },
] as const;

/**
 * If `where` is a database client instead of a provider, or an object such as `{ client }`, throws a `LockConfigError`
 * that names the function to wrap the client with.
 */
export function refuseClient(where: unknown): void {
  // An entry is exempt, because a third-party adapter's options may have the same names as a client's members.
  if (!hasMembers(where) || "url" in where) return;
  refuseIfClient(where, "");
  if ("backends" in where) return;
  for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(where))) {
    if (hasMembers(value)) refuseIfClient(value, name);
  }
}

/** `field` is the property of the first argument in which the candidate was found, or `""` for the argument itself. */
function refuseIfClient(candidate: object, field: string): void {
  const matches = ({ members }: { readonly members: readonly string[] }): boolean =>
    members.every((member) => member in candidate);
  const unsupported = unsupportedClients.find(matches);
  if (unsupported !== undefined) throw new LockConfigError("where", unsupported.value, unsupported.accepted);
  const client = clients.find(matches);
  if (client === undefined) return;
  const message =
    field === ""
      ? `Expected a lock provider but got ${client.value}. Wrap it in ${client.accepted}.`
      : `createLocks got { ${field} } with ${client.value}. Pass ${client.accepted}, or a URL.`;
  throw new LockConfigError({ field: "where", value: client.value, accepted: client.accepted, message });
}

function hasMembers(value: unknown): value is object {
  return (typeof value === "object" || typeof value === "function") && value !== null;
}
