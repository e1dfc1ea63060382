import assert from "node:assert/strict";
import { withoutShared } from "../../context/exemptions.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { listenForTurn, acquireAfterExpiry, acquireInTurn } from "../../context/waiting-claims.js";
import { now, sleep } from "../../time/clock.js";

const shared = { mode: "shared" } as const;

/** Tests of how long shared holds last. */
export const sharedLeases: readonly ConformanceTest[] = [
  {
    id: "shared/dead-reader",
    title: "a dead reader's hold expires after its own ttl, regardless of other readers",
    exempt: withoutShared,
    needsExpiry: true,
    async run(context) {
      const [expiring, peer] = [await context.expiringPeer(), await context.peer()];
      const key = context.key();
      const dead = context.claim(expiring, { key, ...shared, ttl: context.ttl });
      const { sentAt } = await context.acquireWithin(dead);
      const alive = context.claim(peer, { key, ...shared });
      await context.acquireWithin(alive);
      context.simulateCrash(expiring);
      const end = context.certainUntil(dead, sentAt);
      await alive.release();
      await acquireAfterExpiry(context, context.claim(peer, { key }), end, context.lifetimeMs(dead));
    },
  },
  {
    id: "shared/expiry",
    title: "a waiting writer is woken when the last remaining reader, which is dead, expires",
    exempt: withoutShared,
    offer: "waitTurn",
    needsExpiry: true,
    async run(context) {
      const [expiring, peer] = [await context.expiringPeer(), await context.peer()];
      const key = context.key();
      const dead = context.claim(expiring, { key, ...shared, ttl: context.ttl });
      await context.acquireWithin(dead);
      const alive = context.claim(peer, { key, ...shared });
      await context.acquireWithin(alive);
      const writer = context.claim(peer, { key });
      assert.equal(await context.tryAcquire(writer), undefined);
      const notified = listenForTurn(context, writer);
      context.simulateCrash(expiring);
      const expiresAt = now() + context.lifetimeMs(dead);
      await alive.release();
      const limitMs = (): number => Math.max(0, expiresAt - now()) + context.slackMs;
      await notified(limitMs());
      await context.within(limitMs(), acquireInTurn(context, writer), "the lock of a reader that died");
    },
  },
  {
    id: "shared/outlived",
    title: "a reader that outlives a dead reader excludes writers until it releases, and no longer",
    exempt: withoutShared,
    needsExpiry: true,
    async run(context) {
      const [expiring, peer] = [await context.expiringPeer(), await context.peer()];
      const key = context.key();
      const alive = context.claim(peer, { key, ...shared });
      const { token } = await context.acquireWithin(alive);
      const dead = context.claim(expiring, { key, ...shared, ttl: context.ttl });
      await context.acquireWithin(dead);
      context.simulateCrash(expiring);
      const over = now() + context.lifetimeMs(dead) + context.slackMs;
      // Renewing one hold must not affect the other.
      if (alive.renew) assert.equal(await alive.renew(context.longTtlMs), true);
      await sleep(over - now());
      await context.assertTaken(peer, key);
      assert.equal(await context.tryAcquire(alive), token);
      await alive.release();
      await context.assertFree(peer, key);
    },
  },
  {
    id: "shared/renewed",
    title: "a renewed reader lasts for a full ttl from the renewal, and then reports that its hold has ended",
    exempt: withoutShared,
    needsExpiry: true,
    async run(context) {
      const [expiring, peer] = [await context.expiringPeer(), await context.peer()];
      const key = context.key();
      const reader = context.claim(expiring, { key, ...shared, ttl: context.ttl });
      let { sentAt } = await context.acquireWithin(reader);
      for (let round = 0; round < 3; round++) {
        await sleep(context.ttl / 2);
        sentAt = await context.renew(reader, sentAt);
      }
      context.simulateCrash(expiring);
      const end = context.certainUntil(reader, sentAt);
      const writer = context.claim(peer, { key });
      await acquireAfterExpiry(context, writer, end, context.lifetimeMs(reader));
      context.recover(expiring);
      assert.equal(
        await context.reportsHold(reader),
        false,
        "a reader reports holding the lock while a writer holds it",
      );
      if (!("certainUntil" in reader)) assert.equal(await reader.renew(context.ttl), false);
      await context.assertTaken(peer, key);
    },
  },
];
