import type { FencingToken, LockMode, LockStatus } from "@dlock/core";
import type { ClaimRequest } from "@dlock/core/adapter";
import type { Long } from "mongodb";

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
  readonly limit: number;
  /** The unexpired entries, in order of arrival. */
  readonly queue: readonly QueueEntry[];
  readonly now: Date;
}

/** Binary data is exempt from collation. String ids would merge "a" and "A" in a case-insensitive collection. */
export function documentId(key: string): Uint8Array {
  return Buffer.from(key);
}

/** Returns the fencing token of a holder, or `undefined` for a waiter. */
export function tokenOf(entry: QueueEntry | undefined): FencingToken | undefined {
  return entry?.token === undefined ? undefined : BigInt(entry.token.toString());
}

/** Returns the entry of a claim if that claim holds the lock. */
export function holdOf(state: LockState | undefined, id: string): QueueEntry | undefined {
  return state?.queue.find((entry) => entry.id === id && entry.token !== undefined);
}

/** Returns how many entries have to leave before a claim is admitted, by the same rule as `acquire`. */
export function countBlockers(queue: readonly QueueEntry[], { id, mode, limit }: ClaimRequest): number {
  const position = queue.findIndex((entry) => entry.id === id);
  const ahead = position === -1 ? queue : queue.slice(0, position);
  if (mode === "shared") return ahead.filter((entry) => entry.mode === "exclusive").length;
  return Math.max(0, ahead.length - limit + 1);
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
