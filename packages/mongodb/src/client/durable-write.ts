import type { Db, Document } from "mongodb";
import { type Hello, isReplicated, isRouter } from "./deployment.js";
import type { RequestLimits } from "./request-sender.js";

/** A healthy replica set can take this long, so a shorter wait would blame replication for a tight deadline. */
const minReplicationWaitMs = 250;
/**
 * A router hides the failover of its shard, so only this limit frees the reservations of writes to a silent primary.
 */
const maxRouterWriteMs = 5_000;

/** Runs a command with the write concern that this kind of server needs to keep it through a crash or a failover. */
export async function writeDurably(
  database: Db,
  hello: Hello,
  command: Document,
  { maxTimeMS, signal }: RequestLimits,
): Promise<Document> {
  const reply = await database.command({ ...command, ...writeLimits(hello, maxTimeMS) }, { signal });
  // The driver does not throw for a failed statement of `update`.
  const [failure] = reply["writeErrors"] ?? [];
  if (failure !== undefined) throw Object.assign(new Error(failure.errmsg), { code: failure.code });
  return reply;
}

/**
 * Returns the write concern and the time limit of a write. The wait for replication ends before the request does, so
 * that the server can name the cause.
 *
 * A standalone server needs `w: 1`. With `w: "majority"`, MongoDB 8.3 leaves the wait for the journal to
 * replication, so a standalone server acknowledges a write that a crash can still lose.
 */
function writeLimits(hello: Hello, remainingMs: number): Document {
  if (!isReplicated(hello)) return { writeConcern: { w: 1, j: true }, maxTimeMS: remainingMs };
  const maxTimeMS = isRouter(hello) ? Math.min(remainingMs, maxRouterWriteMs) : remainingMs;
  const wtimeout = Math.max(Math.floor(maxTimeMS * 0.8), minReplicationWaitMs);
  return { writeConcern: { w: "majority", j: true, wtimeout }, maxTimeMS };
}
