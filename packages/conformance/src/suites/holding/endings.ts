import assert from "node:assert/strict";
import type { AcquireOptions, Lock } from "@dlock/core";
import { assertReleases, hasCode } from "../../context/assertions.js";
import { withLease, withoutSemaphore, withoutLease, withoutShared } from "../../context/exemptions.js";
import type { TestContext } from "../../context/context.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { now } from "../../time/clock.js";
import { assumeHoldLasted } from "../../time/short-holds.js";

/** Tests of `expireIn`, with which a holder leaves its lock to expire. */
export const endings: readonly ConformanceTest[] = [
  {
    id: "expire/ends",
    title: "expireIn makes a lock expire at the requested time, whether that is before or after its ttl",
    exempt: withoutLease,
    async run(context) {
      await Promise.all([
        assertExpiresIn(context, context.longTtlMs, context.ttl),
        assertExpiresIn(context, context.ttl, 2.5 * context.ttl),
      ]);
    },
  },
  {
    id: "expire/shared",
    title: "after expireIn, a reader excludes writers until the requested time, and no longer",
    exempt: (guarantees) => withoutLease(guarantees) ?? withoutShared(guarantees),
    async run(context) {
      await Promise.all([
        assertExpiresIn(context, context.longTtlMs, context.ttl, { mode: "shared" }),
        assertExpiresIn(context, context.ttl, 2.5 * context.ttl, { mode: "shared" }),
      ]);
    },
  },
  {
    id: "expire/permit",
    title: "after expireIn, a permit stays taken until the requested time, and no longer",
    exempt: (guarantees) => withoutLease(guarantees) ?? withoutSemaphore(guarantees),
    async run(context) {
      const key = context.key();
      const [holder, other] = [await context.locks(await context.peer()), await context.locks(await context.peer())];
      const stays = await other.acquire(key, { limit: 2 });
      const lock = await holder.acquire(key, { limit: 2, ttl: context.longTtlMs });
      const since = now();
      await assertConfirmsExpiry(lock, context.ttl);
      await holder.close();
      const next = other.acquire(key, { limit: 2 }).then(() => now() - since);
      assertNotEarly(
        await context.within(context.ttl + context.slackMs, next, "the next holder of the permit"),
        context.ttl,
      );
      stays.throwIfLost();
    },
  },
  {
    id: "expire/refused",
    title: "expireIn rejects for a hold that is tied to its process, and the lock stays held",
    exempt: withLease,
    async run(context) {
      const key = context.key();
      const [locks, other] = [await context.locks(await context.peer()), await context.peer()];
      const lock = await locks.acquire(key);
      await assert.rejects(lock.expireIn(context.ttl), hasCode("LOCK_CONFIG"));
      lock.throwIfLost();
      await context.assertTaken(other, key);
      await assertReleases(lock);
      await assert.rejects(locks.acquire(key, { alive: "lease" }), hasCode("LOCK_CONFIG"));
      await context.assertFree(other, key);
    },
  },
];

/**
 * Calls `expireIn(ms)` on a hold and closes its client. Asserts that the next exclusive holder gets the lock at that
 * time.
 */
async function assertExpiresIn(
  context: TestContext,
  ttl: number,
  ms: number,
  options: AcquireOptions = {},
): Promise<void> {
  const key = context.key();
  const [holder, other] = [await context.locks(await context.peer()), await context.locks(await context.peer())];
  const lock = await holder.acquire(key, { ttl, ...options });
  const since = now();
  await assertConfirmsExpiry(lock, ms);
  await context.within(
    2_000 + context.slackMs,
    holder.close({ grace: 60_000 }),
    "close, which has nothing to wait for",
  );
  const next = other.acquire(key).then(() => now() - since);
  assertNotEarly(await context.within(ms + context.slackMs, next, "the next holder"), ms);
}

async function assertConfirmsExpiry(lock: Lock, ms: number): Promise<void> {
  const validUntil = now() + Math.min(0.99 * ms - 2, lock.certainFor());
  const isConfirmed = await lock.expireIn(ms);
  assumeHoldLasted(isConfirmed || now() < validUntil, "the lease ran out before expireIn was confirmed");
  assert.equal(isConfirmed, true, "the backend did not confirm expireIn");
}

/** To allow for clock drift, core treats a lease as expired early, by 1% of its ttl plus 2 ms. */
function assertNotEarly(at: number, due: number): void {
  assert.ok(
    at >= due * 0.99 - 2,
    `the lock was granted to another client ${Math.round(due - at)} ms before it should have expired`,
  );
}
