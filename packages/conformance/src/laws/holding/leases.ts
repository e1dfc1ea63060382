import assert from "node:assert/strict";
import type { Claim } from "@dlock/core/adapter";
import type { LawContext, Acquisition } from "../../context/law-context.js";
import type { Law } from "../../context/law.js";
import { now, sleep } from "../../time/clock.js";

/** Tests of how long a lease lasts. */
export const leases: readonly Law[] = [
  {
    id: "leases/full",
    title: "a hold that is not renewed lasts for its full ttl",
    needsExpiry: true,
    run: (context) => outlive(context, async (_claim, acquisition) => acquisition.askedAt),
  },
  {
    id: "leases/renewed",
    title: "a renewed hold lasts for a full ttl from the renewal",
    needsExpiry: true,
    run: (context) =>
      outlive(context, async (claim) => {
        await sleep(context.ttl * 0.5);
        const askedAt = now();
        if (claim.renew) assert.equal(await claim.renew(context.ttl), true, "the renewal of a valid hold was refused");
        return askedAt;
      }),
  },
  {
    id: "leases/asked-again",
    title: "calling tryAcquire on a claim that holds the lock restarts its full ttl",
    needsExpiry: true,
    run: (context) =>
      outlive(context, async (claim) => {
        await sleep(context.ttl * 0.5);
        const askedAt = now();
        assert.notEqual(await context.tryAcquire(claim), undefined, "tryAcquire refused a claim that holds the lock");
        // An attempt whose deadline has already passed must not affect the hold.
        await claim.tryAcquire(now()).catch(() => {});
        return askedAt;
      }),
  },
  {
    id: "leases/own-ttl",
    title: "a hold lasts for its own claim's ttl, whatever ttl other claims request",
    needsExpiry: true,
    async run(context) {
      const key = context.key();
      const [peer, other] = [await context.expiringPeer(), await context.peer()];
      const patient = context.claim(peer, { key, ttl: context.ttl * 3 });
      const { askedAt } = await context.acquireWithin(patient);
      context.goSilent(peer);
      const end = context.certainUntil(patient, askedAt, context.ttl * 3);
      const hasty = context.claim(other, { key, ttl: context.ttl });
      const { grantedAt } = await context.acquireWithin(
        hasty,
        context.lifetime(patient, context.ttl * 3) + context.slack,
      );
      assertNotBefore(grantedAt, end, context.ttl * 3);
    },
  },
  {
    id: "leases/longest",
    title: "a hold with the maximum ttl does not expire immediately",
    async run(context) {
      const [here, there] = [await context.peer(), await context.peer()];
      const key = context.key();
      const ttl = 2 ** 31 - 1;
      const claim = context.claim(here, { key, ttl });
      await context.acquireWithin(claim);
      if (claim.renew) assert.equal(await claim.renew(ttl), true);
      await sleep(30);
      await context.assertTaken(there, key);
      await claim.release();
      await context.assertFree(there, key);
    },
  },
];

/**
 * Acquires a lock, runs `keepAlive`, and then simulates a crash. `keepAlive` resolves with the time of the last
 * renewal. Asserts that another claim gets the lock soon after the hold expires, but not before.
 */
async function outlive(
  context: LawContext,
  last: (claim: Claim, acquisition: Acquisition) => Promise<number>,
): Promise<void> {
  const key = context.key();
  const [peer, other] = [await context.expiringPeer(), await context.peer()];
  const claim = context.claim(peer, { key, ttl: context.ttl });
  const askedAt = await last(claim, await context.acquireWithin(claim));
  context.goSilent(peer);
  const end = context.certainUntil(claim, askedAt);
  const next = context.claim(other, { key });
  const { grantedAt } = await context.acquireWithin(
    next,
    context.lifetime(claim) + context.slack,
    "the lock of a dead holder",
  );
  assertNotBefore(grantedAt, end, context.ttl);
}

/** To allow for clock drift, core trusts a lease for 1% plus 2 ms less than its ttl. */
function assertNotBefore(at: number, end: number, ttl: number): void {
  const early = end - at;
  assert.ok(
    early <= ttl / 100 + 2,
    `the lock was granted to another client ${Math.round(early)} ms before the hold expired`,
  );
}
