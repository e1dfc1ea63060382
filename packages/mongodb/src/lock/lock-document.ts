import type { FencingToken, LockMode, LockStatus } from "@dlock/core";
import type { CollationOptions, Document, Long } from "mongodb";

/** One claim in the queue of a key. It holds the lock if it has a token, and waits otherwise. */
export interface QueueEntry {
  readonly id: string;
  readonly owner: string;
  readonly mode: LockMode;
  readonly expiresAt: Date;
  /** The driver decodes a 64-bit integer as a number where that is exact. */
  readonly token?: Long | number;
  readonly since?: Date;
  readonly revoked?: true;
}

/** The document of a key at one moment of the server's clock. LAYOUT.md describes the stored fields. */
export interface LockState {
  readonly key: string;
  /** The unexpired entries, in order of arrival. */
  readonly queue: readonly QueueEntry[];
  readonly now: Date;
}

/** Overrides the collection's default, under which different claim ids could compare as equal. */
export const collation: CollationOptions = { locale: "simple" };

/** Binary data is exempt from collation. String ids would merge "a" and "A" in a case-insensitive collection. */
export function documentId(key: string): Uint8Array {
  return Buffer.from(key);
}

/** Returns the filter for the documents of these keys. The server finds a single id without planning a query. */
export function filterByKeys(keys: readonly string[]): Document {
  const ids = [...new Set(keys)].map(documentId);
  return { _id: ids.length === 1 ? ids[0] : { $in: ids } };
}

/** Returns the fencing token of a holder, or `undefined` for a waiter. */
export function tokenOf(entry: Pick<QueueEntry, "token"> | undefined): FencingToken | undefined {
  return entry?.token === undefined ? undefined : BigInt(entry.token.toString());
}

/** Converts a document to the result of `inspect`. */
export function statusOf(key: string, state: LockState | undefined): LockStatus {
  if (state === undefined) return { key, holders: [], waiters: [] };
  const holders = state.queue.flatMap((entry) => {
    const { owner, mode, since, expiresAt } = entry;
    const fencingToken = tokenOf(entry);
    const expiresIn = expiresAt.getTime() - state.now.getTime();
    return fencingToken === undefined ? [] : [{ owner, mode, fencingToken, since: since?.getTime(), expiresIn }];
  });
  const waiters = state.queue.filter(({ token }) => token === undefined).map(({ owner, mode }) => ({ owner, mode }));
  return { key, holders, waiters };
}
