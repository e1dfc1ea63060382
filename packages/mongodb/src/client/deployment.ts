// The kinds of server that dlock can reach, and which of them are safe for locks.
import type { Db, Document, ObjectId } from "mongodb";
import { serverCode } from "./lock-error.js";

/** The fields of the reply to `hello` that dlock reads. */
export interface Hello {
  readonly localTime: Date;
  readonly maxWireVersion: number;
  readonly setName?: string;
  /** True, instead of `setName`, on a member whose replica set has not been initiated yet. */
  readonly isreplicaset?: boolean;
  readonly topologyVersion?: { readonly processId: ObjectId };
  readonly arbiters?: readonly string[];
  /** `"isdbgrid"` on the router of a sharded cluster. */
  readonly msg?: string;
}

/** An expression for the current time of the server that stores the locks. */
export type Now = string | Document;

/** MongoDB 5.0, the oldest version that is tested. */
const minWireVersion = 13;
/** `InvalidPipelineOperator`, `QueryFeatureNotAllowed`, `APIStrictError`, and "unknown expression". */
const expressionRefused = new Set([168, 224, 323, 31_325]);
/** Unlike `$$NOW`, which a router fills in from its own clock, this is evaluated by the shard, anew at each use. */
export const shardNow: Now = { $currentDate: {} };

export function nowOf(hello: Hello): Now {
  return isRouter(hello) ? shardNow : "$$NOW";
}

export function isRouter({ msg }: Hello): boolean {
  return msg === "isdbgrid";
}

/** A router reports no replica set, but every shard is one. */
export function isReplicated(hello: Hello): boolean {
  return hello.setName !== undefined || hello.isreplicaset === true || isRouter(hello);
}

/**
 * Resolves with true if the server is still the process that sent `previous`. Never rejects, because the error could
 * suggest that the caller's write had no effect.
 */
export async function isSameMember(database: Db, previous: Hello, signal: AbortSignal): Promise<boolean> {
  const current = (await database.command({ hello: 1 }, { signal }).catch(() => undefined)) as Hello | undefined;
  return current !== undefined && isReplicated(current) && processIdOf(current) === processIdOf(previous);
}

function processIdOf({ topologyVersion }: Hello): string | undefined {
  return topologyVersion?.processId.toHexString();
}

/** Explains why locks would not be safe on this server. Returns `undefined` if they are. */
export function unsupported(hello: Hello, databaseName: string, expectsReplicaSet: boolean): string | undefined {
  if (hello.maxWireVersion < minWireVersion) return "This server is not supported. Use MongoDB 5.0 or later.";
  if (expectsReplicaSet && !isReplicated(hello)) {
    return "Expected a replica set but reached a standalone server. Connect to it with mongodb://host:port.";
  }
  if (isReplicated(hello) && databaseName === "local") {
    return 'The database "local" is not replicated, so a failover would lose its locks. Choose another database.';
  }
  return undefined;
}

/** Like `unsupported`, for what only a query through the router reveals. It needs no action but `find`. */
export async function unsupportedCluster(
  database: Db,
  collection: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const explain = { find: collection, projection: { now: shardNow } };
  try {
    const { queryPlanner } = await database.command({ explain, verbosity: "queryPlanner" }, { signal });
    if (!/"stage":"(?:SHARDING_FILTER|SHARD_MERGE)"/.test(JSON.stringify(queryPlanner))) return undefined;
    return `${database.databaseName}.${collection} is sharded, so its locks would depend on the clocks of several shards. Choose an unsharded collection.`;
  } catch (error) {
    if (!expressionRefused.has(serverCode(error) ?? 0)) throw error;
    return "This sharded cluster refuses the expression $currentDate, without which each mongos would expire locks by its own clock. Use MongoDB 8.3 or later without the strict Stable API, or keep the locks in a separate replica set or another backend.";
  }
}
