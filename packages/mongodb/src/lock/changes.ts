// The lock algorithm, as aggregation expressions. The server evaluates each atomically, by its own clock.
import type { FencingToken } from "@dlock/core";
import type { ClaimRequest } from "@dlock/core/adapter";
import type { Document } from "mongodb";

/** An expression that evaluates to the fields that change. It sees a `$queue` without expired entries. */
export type Change = Document;

/** The id of a claim, or an expression that evaluates to it. */
type ClaimId = string | Document;

/** The entries whose lease has not expired. */
export const liveQueue: Document = {
  $filter: { input: { $ifNull: ["$queue", []] }, cond: { $gt: ["$$this.expiresAt", "$$NOW"] } },
};

/** Follows the clock in microseconds, so that tokens still grow after the TTL index has removed the document. */
const nextToken = { $toLong: { $max: [{ $add: ["$token", 1] }, { $multiply: [{ $toLong: "$$NOW" }, 1_000] }] } };

/** Returns the update pipeline that applies a change, unless the server's clock has reached `notAfter`. */
export function pipeline(change: Change, notAfter?: Date): Document[] {
  const fields = notAfter === undefined ? change : { $cond: [{ $lt: ["$$NOW", notAfter] }, change, {}] };
  // A raised token may be ahead of the clock. The document has to stay until the clock has caught up.
  const tokenTime = { $toDate: { $toLong: { $divide: ["$token", 1_000] } } };
  return [
    { $set: { queue: liveQueue } },
    { $replaceWith: { $mergeObjects: ["$$ROOT", fields] } },
    {
      $set: {
        // An update that changes nothing is not replicated, so even a deposed primary could acknowledge it.
        version: { $add: [{ $ifNull: ["$version", 0] }, 1] },
        idleAt: { $max: ["$$NOW", { $max: "$queue.expiresAt" }, tokenTime] },
      },
    },
  ];
}

/**
 * Grants the lock if no entry ahead of the claim conflicts with it, and restarts the lease of a claim that already
 * holds it. Otherwise a claim that joins keeps its position for `waiterTtlMs`. Entries are appended and never
 * reordered, so an admitted claim stays admitted.
 */
export function acquire({ key, id, owner, mode, limit, ttl, join }: ClaimRequest, waiterTtlMs: number): Change {
  const entry = { id: text(id), owner: text(owner), mode };
  const position = { $indexOfArray: [{ $concatArrays: ["$queue.id", [text(id)]] }, text(id)] };
  const isAdmitted =
    mode === "shared"
      ? { $not: { $in: ["exclusive", { $slice: ["$queue.mode", "$$position"] }] } }
      : { $lt: ["$$position", limit] };
  const withEntry = (own: Document): Document => ({
    $concatArrays: [
      { $slice: ["$queue", "$$position"] },
      [own],
      { $slice: ["$queue", { $add: ["$$position", 1] }, { $add: [{ $size: "$queue" }, 1] }] },
    ],
  });
  // The stored entry overrides the new one, so a hold keeps its token, its start and the mode of a downgrade.
  const hold = {
    $let: {
      vars: { this: { $arrayElemAt: ["$queue", "$$position"] } },
      in: { $mergeObjects: [{ ...entry, token: "$$token", since: "$$NOW" }, "$$this", restartedLease(ttl)] },
    },
  };
  const grant = { key: text(key), limit, token: "$$token", queue: withEntry(hold) };
  const wait = join ? { queue: withEntry({ ...entry, expiresAt: after(waiterTtlMs) }) } : {};
  const isLimitCompatible = { $or: [{ $eq: ["$queue", []] }, { $eq: ["$limit", limit] }] };
  const decision = { $let: { vars: { position, token: nextToken }, in: { $cond: [isAdmitted, grant, wait] } } };
  return { $cond: [isLimitCompatible, decision, {}] };
}

/** Removes the claim's hold or its position in the queue. */
export function release(id: string): Change {
  return removeEntries({ $eq: ["$$this.id", text(id)] });
}

/** Restarts the claim's lease, unless its hold has ended or was revoked. */
export function renew(id: ClaimId, ttlMs: number): Change {
  return updateEntries(isRenewable(id), restartedLease(ttlMs));
}

/** True for a document in which `renew` restarts a lease. */
export function hasRenewable(id: ClaimId): Document {
  return { $in: [true, { $map: { input: liveQueue, in: isRenewable(id) } }] };
}

/** For a write to several documents: selects the id that belongs to each document's key. */
export function idByKey(holds: readonly { readonly key: string; readonly id: string }[]): ClaimId {
  const index = { $indexOfArray: [{ $literal: holds.map(({ key }) => key) }, "$key"] };
  return { $arrayElemAt: [{ $literal: holds.map(({ id }) => id) }, index] };
}

/**
 * Moves a hold to another id with a larger token. If the target already holds the lock, only lengthens its lease.
 *
 * A slow write can reach the document after its deadline, when a ticket's id may hold the lock anew. It therefore
 * skips a hold that began after its own `$$NOW`, unless that hold has `seenToken`.
 */
export function transfer(
  sourceId: string,
  targetId: string,
  owner: string,
  ttlMs: number,
  seenToken: FencingToken = 0n,
): Change {
  const isEarlier = { $or: [{ $lte: ["$$this.since", "$$NOW"] }, { $eq: ["$$this.token", long(seenToken)] }] };
  const expiresAt = after(ttlMs);
  const lengthened = updateEntries(isRenewable(targetId), { expiresAt: { $max: ["$$this.expiresAt", expiresAt] } });
  const target = { id: text(targetId), owner: text(owner), token: nextToken, since: "$$NOW", expiresAt };
  const moved = { token: nextToken, ...updateEntries({ $and: [isRenewable(sourceId), isEarlier] }, target) };
  return { $cond: [hasRenewable(targetId), lengthened, moved] };
}

/** Turns the claim's hold into a shared one. */
export function downgrade(id: string): Change {
  return updateEntries(isHoldOf(id), { mode: "shared" });
}

/** Makes all later tokens larger than `floor`, if the claim holds the lock. */
export function raise(id: string, floor: FencingToken): Change {
  const holds = { $in: [true, { $map: { input: "$queue", in: isHoldOf(id) } }] };
  return { $cond: [holds, { token: { $max: ["$token", long(floor)] } }, {}] };
}

/** Keeps the hold, but lets its next renewal fail. */
export function revoke(token: FencingToken): Change {
  return updateEntries({ $eq: ["$$this.token", long(token)] }, { revoked: true });
}

/** Removes the holds that have these tokens. */
export function evict(tokens: readonly FencingToken[]): Change {
  return removeEntries({ $in: ["$$this.token", tokens.map(long)] });
}

function updateEntries(condition: Document, fields: Document): Change {
  const updated = { $cond: [condition, { $mergeObjects: ["$$this", fields] }, "$$this"] };
  return { queue: { $map: { input: "$queue", in: updated } } };
}

function removeEntries(condition: Document): Change {
  return { queue: { $filter: { input: "$queue", cond: { $not: condition } } } };
}

function isHoldOf(id: ClaimId): Document {
  return { $and: ["$$this.token", { $eq: ["$$this.id", typeof id === "string" ? text(id) : id] }] };
}

function isRenewable(id: ClaimId): Document {
  return { $and: [isHoldOf(id), { $not: "$$this.revoked" }] };
}

/**
 * `$$NOW` is the time at which the operation began. A slow write can reach the document after a later renewal, and
 * counting from its own `$$NOW` would then shorten a lease that the holder already relies on.
 */
function restartedLease(ttlMs: number): Document {
  const renewedAt = { $max: ["$$NOW", "$$this.renewedAt"] };
  return { renewedAt, expiresAt: { $add: [renewedAt, ttlMs] } };
}

function after(ms: number): Document {
  return { $add: ["$$NOW", ms] };
}

/** Without `$literal`, the server would read a string that starts with "$" as a field path. */
function text(value: string): Document {
  return { $literal: value };
}

/** Avoids the driver's class `Long`: the application's client may come from another copy of the driver. */
function long(value: bigint): Document {
  return { $toLong: String(value) };
}
