import { randomUUID } from "node:crypto";
import type { Claim, ClaimRequest } from "@dlock/core/adapter";
import { sleep, soon } from "./time.js";

/** Returns a lock name that no other test uses. */
export function name(): string {
  return `lock-${randomUUID().slice(0, 8)}`;
}

/** Returns a request with a unique id for an exclusive lock with a 20-second ttl. `overrides` replaces any field. */
export function requestFor(key: string, overrides: Partial<ClaimRequest> = {}): ClaimRequest {
  const id = randomUUID();
  return { id, owner: "test", ttl: 20_000, mode: "exclusive", limit: 1, join: true, key, ...overrides };
}

/** Retries the claim until it holds the lock, and resolves with the fencing token. Rejects after `timeoutMs`. */
export async function win(claim: Pick<Claim, "tryAcquire" | "waitTurn">, timeoutMs = 30_000): Promise<bigint> {
  const aborter = new AbortController();
  const timer = setTimeout(() => aborter.abort(), timeoutMs);
  try {
    while (!aborter.signal.aborted) {
      const token = await claim.tryAcquire(soon());
      if (token !== undefined) return token;
      await (claim.waitTurn ? claim.waitTurn(aborter.signal) : sleep(20));
    }
    throw new Error(`The claim did not acquire the lock within ${timeoutMs} ms.`);
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Throws if a lock has more than `maxHolders` holders at the same time. A test that fails this way is never retried, so
 * use it only with leases that are too long to expire on a busy machine.
 */
export function assertNoOverlap(holders: number, maxHolders = 1): void {
  if (holders <= maxHolders) return;
  throw Object.assign(new Error(`${holders} hold a lock that admits ${maxHolders}`), { name: "Overlap" });
}
