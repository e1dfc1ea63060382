import { randomUUID } from "node:crypto";
import type { Claim, ClaimRequest } from "@dlock/core/adapter";
import { sleep, soon } from "./time.js";

/** Returns a name for a lock that no other test uses. */
export function name(): string {
  return `lock-${randomUUID().slice(0, 8)}`;
}

/** Returns a request for an exclusive lock with a ttl of 20 s, where `changes` say nothing else. Each has an id of its own. */
export function requestFor(key: string, changes: Partial<ClaimRequest> = {}): ClaimRequest {
  const id = randomUUID();
  return { id, owner: "test", ttl: 20_000, mode: "exclusive", limit: 1, join: true, key, ...changes };
}

/** Resolves with the token when the claim holds the lock: asks, and waits for its turn. Rejects after `ms`. */
export async function win(claim: Pick<Claim, "tryAcquire" | "waitTurn">, ms = 30_000): Promise<bigint> {
  const aborter = new AbortController();
  const timer = setTimeout(() => aborter.abort(), ms);
  try {
    while (!aborter.signal.aborted) {
      const token = await claim.tryAcquire(soon());
      if (token !== undefined) return token;
      await (claim.waitTurn ? claim.waitTurn(aborter.signal) : sleep(20));
    }
    throw new Error(`not served within ${ms} ms`);
  } finally {
    clearTimeout(timer);
  }
}

/** Throws if more than `most` hold a lock at the same time. A test that fails so does not run again: use it where leases are long. */
export function assertNoOverlap(holders: number, most = 1): void {
  if (holders <= most) return;
  throw Object.assign(new Error(`${holders} hold a lock that admits ${most}`), { name: "Overlap" });
}
