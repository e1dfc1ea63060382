import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { TimingError } from "@dlock/conformance";
import { isLockError } from "@dlock/core";
import type { Claim, ClaimRequest } from "@dlock/core/adapter";
import { deadlineIn, now, overtimeMs, sleep } from "./time.js";

/** Returns a lock name that no other test uses. */
export function name(): string {
  return `lock-${randomUUID().slice(0, 8)}`;
}

/** Returns a request with a unique id for an exclusive lock with a 20-second ttl. `overrides` replaces any field. */
export function requestFor(key: string, overrides: Partial<ClaimRequest> = {}): ClaimRequest {
  const id = randomUUID();
  return { id, owner: "test", ttl: 20_000, mode: "exclusive", limit: 1, join: true, key, ...overrides };
}

/** Retries the claim until it holds the lock, and resolves with the fencing token. After `timeoutMs` it fails like `until`. */
export async function acquireClaim(claim: Pick<Claim, "tryAcquire" | "waitTurn">, timeoutMs = 30_000): Promise<bigint> {
  const startedAt = now();
  const message = `The claim did not acquire the lock within ${timeoutMs} ms`;
  const aborter = new AbortController();
  const timer = setTimeout(() => aborter.abort(), timeoutMs + overtimeMs);
  try {
    while (!aborter.signal.aborted) {
      const isLate = now() - startedAt > timeoutMs;
      const token = await claim.tryAcquire(deadlineIn());
      if (token !== undefined && isLate) throw new TimingError(`${message}.`);
      if (token !== undefined) return token;
      await (claim.waitTurn ? claim.waitTurn(aborter.signal) : sleep(20));
    }
    return assert.fail(`${message}, nor in ${overtimeMs} ms more.`);
  } finally {
    clearTimeout(timer);
  }
}

/** Throws if a lock has more than `maxHolders` holders at the same time. */
export function assertNoOverlap(holders: number, maxHolders = 1): void {
  assert.ok(holders <= maxHolders, `${holders} hold a lock that admits ${maxHolders}`);
}

/** A `catch` handler for a call that an injected fault may fail. Any error but `LOCK_BACKEND` still fails the test. */
export function allowBackendError(error: unknown): undefined {
  if (!isLockError(error, "LOCK_BACKEND")) throw error;
  return undefined;
}
