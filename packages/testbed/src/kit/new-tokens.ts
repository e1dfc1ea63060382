import assert from "node:assert/strict";
import type { LockProvider } from "@dlock/core";
import { acquireClaim, name, requestFor } from "./claims.js";

/** Checks the argument `mustBeNew` of `raise`. The conformance suite cannot, because an adapter may ignore it. */
export async function assertRaisesOnlyToNewTokens(provider: LockProvider): Promise<void> {
  const kinds = provider.guarantees.modes.includes("semaphore") ? [{ limit: 2 }] : [];
  for (const kind of [...kinds, { mode: "shared" as const }]) {
    const key = name();
    const newClaim = () => provider.claim(requestFor(key, { ttl: 60_000, ...kind }));
    const [claim, other] = [newClaim(), newClaim()];
    const floor = (await acquireClaim(claim)) + 60_000_000n;
    assert.equal(await claim.raise?.(floor, true), true);
    const issued = await acquireClaim(other);
    assert.ok(issued > floor, "the counter was not raised");
    await other.release();
    assert.equal(await claim.raise?.(issued), true);
    assert.equal(await claim.raise?.(issued, true), false, "the token of an earlier holder counted as new");
    // The refused request may be a late one, whose retry has completed the acquisition.
    assert.equal(await claim.raise?.(issued), true, "the refusal ended the hold");
    await claim.release();
  }
}
