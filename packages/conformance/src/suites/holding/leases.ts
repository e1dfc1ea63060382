import assert from "node:assert/strict";
import type { Claim } from "@dlock/core/adapter";
import type { TestContext, Acquisition } from "../../context/context.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { now, sleep } from "../../time/clock.js";
import { Stopwatch } from "../../time/stopwatch.js";
import { assumeHoldLasted } from "../../time/short-holds.js";

/** Tests of how long a lease lasts. */
export const leases: readonly ConformanceTest[] = [
  {
    id: "leases/full",
    title: "a hold that is not renewed lasts for its full ttl",
    needsExpiry: true,
    run: (context) => assertLastsFullTtl(context, async (_claim, acquisition) => acquisition.sentAt),
  },
  {
    id: "leases/renewed",
    title: "a renewed hold lasts for a full ttl from the renewal",
    needsExpiry: true,
    run: (context) =>
      assertLastsFullTtl(context, async (claim, { sentAt }) => {
        await sleep(context.ttl * 0.5);
        return context.renew(claim, sentAt);
      }),
  },
  {
    id: "leases/asked-again",
    title: "calling tryAcquire on a claim that holds the lock restarts its full ttl",
    needsExpiry: true,
    run: (context) =>
      assertLastsFullTtl(context, async (claim, acquisition) => {
        await sleep(context.ttl * 0.5);
        const sentAt = now();
        const token = await context.tryAcquire(claim);
        assumeHoldLasted(
          token !== undefined || now() < context.certainUntil(claim, acquisition.sentAt),
          "the lease had run out before the second tryAcquire was answered",
        );
        assert.notEqual(token, undefined, "tryAcquire refused a claim that holds the lock");
        // An attempt whose deadline has already passed must not affect the hold.
        await claim.tryAcquire(now()).catch(() => {});
        return sentAt;
      }),
  },
  {
    id: "leases/own-ttl",
    title: "a hold lasts for its own claim's ttl, whatever ttl other claims request",
    needsExpiry: true,
    async run(context) {
      const key = context.key();
      const [peer, other] = [await context.expiringPeer(), await context.peer()];
      const longClaim = context.claim(peer, { key, ttl: context.ttl * 3 });
      const { sentAt } = await context.acquireWithin(longClaim);
      context.simulateCrash(peer);
      const end = context.certainUntil(longClaim, sentAt, context.ttl * 3);
      const shortClaim = context.claim(other, { key, ttl: context.ttl });
      const { grantedAt } = await context.acquireWithin(
        shortClaim,
        context.lifetimeMs(longClaim, context.ttl * 3) + context.slackMs,
      );
      assertNotBefore(grantedAt, end, context.ttl * 3);
    },
  },
  {
    id: "leases/new-client",
    title: "a newly opened client gets an expired lock with a single attempt",
    needsExpiry: true,
    async run(context) {
      const key = context.key();
      const peer = await context.expiringPeer();
      const claim = context.claim(peer, { key, ttl: context.ttl });
      await context.acquireWithin(claim);
      context.simulateCrash(peer);
      await assertNewClientAcquires(context, [key], context.lifetimeMs(claim));
    },
  },
  {
    id: "leases/new-client-renewed",
    title: "a newly opened client gets a lock whose renewed lease or cooldown has expired with a single attempt",
    needsExpiry: true,
    async run(context) {
      const peer = await context.expiringPeer();
      const [renewedKey, cooldownKey] = [context.key(), context.key()];
      const renewed = context.claim(peer, { key: renewedKey, ttl: context.ttl });
      await context.renew(renewed, (await context.acquireWithin(renewed)).sentAt);
      if (!("certainUntil" in renewed)) {
        // To a provider, a cooldown is a last renewal with another ttl.
        const cooldown = context.claim(peer, { key: cooldownKey });
        await context.renew(cooldown, (await context.acquireWithin(cooldown)).sentAt);
      }
      context.simulateCrash(peer);
      await assertNewClientAcquires(context, [renewedKey, cooldownKey], context.lifetimeMs(renewed));
    },
  },
  {
    id: "leases/longest",
    title: "a hold with the maximum ttl does not expire immediately",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      const ttl = 2 ** 31 - 1;
      const claim = context.claim(local, { key, ttl });
      await context.acquireWithin(claim);
      if (claim.renew) assert.equal(await claim.renew(ttl), true);
      await sleep(30);
      await context.assertTaken(remote, key);
      await claim.release();
      await context.assertFree(remote, key);
    },
  },
];

/**
 * Acquires a lock, runs `keepAlive`, and then simulates a crash. `keepAlive` resolves with the time of the last
 * renewal. Asserts that another claim gets the lock soon after the hold expires, but not before.
 */
async function assertLastsFullTtl(
  context: TestContext,
  keepAlive: (claim: Claim, acquisition: Acquisition) => Promise<number>,
): Promise<void> {
  const key = context.key();
  const [peer, other] = [await context.expiringPeer(), await context.peer()];
  const claim = context.claim(peer, { key, ttl: context.ttl });
  const sentAt = await keepAlive(claim, await context.acquireWithin(claim));
  context.simulateCrash(peer);
  const end = context.certainUntil(claim, sentAt);
  const next = context.claim(other, { key });
  const { grantedAt } = await context.acquireWithin(
    next,
    context.lifetimeMs(claim) + context.slackMs,
    "the lock of a dead holder",
  );
  assertNotBefore(grantedAt, end, context.ttl);
}

/** This cannot poll for the expiry, because a request could remove the hold on behalf of the new client. */
async function assertNewClientAcquires(
  context: TestContext,
  keys: readonly string[],
  lifetimeMs: number,
): Promise<void> {
  await sleep(lifetimeMs);
  const stopwatch = new Stopwatch();
  while (!(await stopwatch.passed(context.slackMs))) await sleep(20);
  const peer = await context.peer();
  for (const key of keys) {
    const newcomer = context.claim(peer, { key, join: false });
    assert.notEqual(await context.tryAcquire(newcomer), undefined, "an expired lock was reported as held");
  }
}

/** To allow for clock drift, core treats a lease as expired early, by 1% of its ttl plus 2 ms. */
function assertNotBefore(at: number, end: number, ttl: number): void {
  const early = end - at;
  assert.ok(
    early <= ttl / 100 + 2,
    `the lock was granted to another client ${Math.round(early)} ms before the hold expired`,
  );
}
