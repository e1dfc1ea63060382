import { monotonicNow } from "@dlock/core/adapter";
import { maxBatchSize } from "./lease-batch.js";
import type { PreparedTable } from "./prepared-table.js";

/** More full batches than this would exceed core's default limit on requests in flight. */
const maxBatches = 16;
/**
 * The lower limit stays for this long after statements have piled up. The operations of a burst end in waves, between
 * which the pool briefly seems to keep up.
 */
const pileUpMemoryMs = 500;

/**
 * Implements `maxInFlightFor`. One full batch or a few single statements per connection keep the pool busy, and more
 * would only use up their `backendTimeout` while they wait for it. Not every request can join a batch, such as that of a
 * reader or a ticket, so the lower limit applies whenever statements pile up.
 */
export function maxInFlight(table: PreparedTable, connections: number, isBatched: boolean): () => number {
  const maxStatements = Math.max(64, 4 * connections);
  // A reader or a permit takes several statements, each of which waits for a connection.
  const maxGroupOperations = maxStatements / 2;
  let piledUpUntil = 0;
  const limit = (): number => {
    if (!isBatched) return maxStatements;
    if (table.groupOperationCount >= maxGroupOperations) return maxGroupOperations;
    if (table.pendingCount === undefined) return maxStatements;
    const now = monotonicNow();
    if (table.pendingCount >= (3 / 4) * maxStatements) piledUpUntil = now + pileUpMemoryMs;
    return now < piledUpUntil ? maxStatements : Math.min(connections, maxBatches) * maxBatchSize;
  };
  // Calls that wait for one key's slow commit do not load the pool, so they must not take the slots of other keys.
  return () => limit() + table.parkedCount;
}
