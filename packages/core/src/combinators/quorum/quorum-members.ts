import type { LockProvider } from "../../contract/provider.js";
import { hadNoEffect, isLockError, isRetryable } from "../../errors/classify.js";
import { LockConfigError } from "../../errors/config-error.js";
import { LockBackendError } from "../../errors/errors.js";
import { messageOf } from "../../errors/masked.js";
import { monotonicNow } from "../../time/clock.js";
import type { MemberHealth } from "./member-health.js";

export interface QuorumMember {
  /** Identifies the member in error messages. */
  readonly name: string;
  readonly provider: LockProvider;
  readonly health: MemberHealth;
}

/** The members of a quorum, and the settings that all its claims share. */
export interface QuorumMembers {
  readonly members: readonly QuorumMember[];
  /** The size of a majority. */
  readonly needed: number;
  /** Returns how many members must grant a lock now. That is a majority, unless another process has other members. */
  readonly votesNeeded: () => number;
  /** Returns the timeout for one request to one member, given the lock's ttl. */
  readonly callTimeout: (ttl: number | undefined) => number;
  /** True if all members support `raise`. */
  readonly raisesTokens: boolean;
  /** True if a claim keeps renewing leases once it holds, because core's interval would follow the longest member's ttl. */
  readonly renewsLeases: boolean;
}

/**
 * Returns true if at least a tenth of a lease requested at `sentAt` remains, after allowing 1% plus 2 ms for clock
 * drift.
 */
export function lastsLongEnough(sentAt: number, ttl: number): boolean {
  return sentAt + ttl * 0.99 - 2 - monotonicNow() >= ttl / 10;
}

/** Returns the owner that a majority of the members reports as the holder, if there is one. */
export function majorityHolder(owners: readonly (string | undefined)[], needed: number): string | undefined {
  return owners.find(
    (owner) => owner !== undefined && owners.filter((reported) => reported === owner).length >= needed,
  );
}

/**
 * Creates the error for a request to which too few members responded. `failed` maps an index in `members` to that
 * member's error. It is a `LockConfigError` if the members that were refused for eviction alone rule out a majority.
 */
export function noMajorityError(
  members: readonly Pick<QuorumMember, "name">[],
  needed: number,
  failed: ReadonlyMap<number, unknown>,
  key?: string,
): LockBackendError | LockConfigError {
  const evicting = [...failed].filter(([, error]) => isLockError(error, "LOCK_CONFIG") && error.field === "eviction");
  const refusal = evicting[0]?.[1];
  if (isLockError(refusal, "LOCK_CONFIG") && evicting.length > members.length - needed) {
    const { field, value, accepted } = refusal;
    const names = evicting.map(([index]) => members[index]?.name).join(", ");
    const message = `The quorum has no majority without ${names}: ${refusal.message}`;
    return new LockConfigError({ field, value, accepted, key, cause: refusal, message });
  }
  const failures = [...failed].map(([index, error]) => `${members[index]?.name} (${messageOf(error)})`);
  const about = key === undefined ? "" : ` about "${key}"`;
  const message = `${members.length - failed.size} of ${members.length} members answered${about}, ${needed} are needed; no answer from ${failures.join(", ")}`;
  const errors = [...failed.values()];
  return new LockBackendError(message, {
    key,
    cause: new AggregateError(errors, message),
    retryable: errors.some(isRetryable),
    noEffect: errors.length === members.length && errors.every(hadNoEffect),
  });
}

export function majorityOf(memberCount: number): number {
  return Math.floor(memberCount / 2) + 1;
}
