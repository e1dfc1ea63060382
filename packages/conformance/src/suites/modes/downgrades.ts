import assert from "node:assert/strict";
import { withoutShared } from "../../context/exemptions.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { listenForTurn } from "../../context/waiting-claims.js";

const shared = { mode: "shared" } as const;

/** Tests of downgrading an exclusive hold to a shared hold. */
export const downgrades: readonly ConformanceTest[] = [
  {
    id: "shared/downgrade",
    title: "a downgrade admits readers immediately, and the hold continues in shared mode",
    exempt: withoutShared,
    offer: "downgrade",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      const holder = context.claim(local, { key });
      const { token } = await context.acquireWithin(holder);
      const [reader, writer] = [context.claim(remote, { key, ...shared }), context.claim(remote, { key })];
      for (const waiter of [reader, writer]) assert.equal(await context.tryAcquire(waiter), undefined);
      const notified = listenForTurn(context, reader);
      assert.equal(await holder.downgrade?.(), true);
      await notified();
      await context.acquireWithin(reader);
      assert.equal(
        await context.tryAcquire(writer),
        undefined,
        "a writer got the lock while a downgraded hold existed",
      );
      assert.equal(await context.tryAcquire(holder), token, "the downgrade ended the hold or changed its token");
      if (holder.renew) assert.equal(await holder.renew(context.longTtlMs), true);
      assert.equal(await holder.downgrade?.(), true, "a second downgrade was refused");
      const { holders } = (await remote.provider.inspect?.(key)) ?? {};
      if (holders) assert.deepEqual(new Set(holders.map(({ mode }) => mode)), new Set(["shared"]));
      await reader.release();
      assert.equal(
        await context.tryAcquire(writer),
        undefined,
        "a writer got the lock while a downgraded hold existed",
      );
      const writerNotified = listenForTurn(context, writer);
      await holder.release();
      await writerNotified();
      await context.acquireWithin(writer);
    },
  },
  {
    id: "shared/downgrade-gap",
    title: "a downgrade is atomic, so no writer gets the lock during it",
    exempt: withoutShared,
    offer: "downgrade",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      for (let round = 0; round < 5; round++) {
        const key = context.key();
        const holder = context.claim(local, { key });
        const { token } = await context.acquireWithin(holder);
        const writer = context.claim(remote, { key, join: round % 2 === 0 });
        assert.equal(await context.tryAcquire(writer), undefined);
        let changing = true;
        const change = Promise.resolve(holder.downgrade?.()).finally(() => {
          changing = false;
        });
        do {
          assert.equal(await context.tryAcquire(writer), undefined, "a writer got the lock during a downgrade");
        } while (changing);
        assert.equal(await change, true);
        assert.equal(await context.tryAcquire(holder), token, "the downgrade ended the hold or changed its token");
        await writer.release();
        await holder.release();
      }
    },
  },
  {
    id: "shared/downgrade-owner",
    title: "a downgrade keeps the owner of the hold",
    exempt: withoutShared,
    offer: ["downgrade", "inspect"],
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      const holder = context.claim(local, { key, owner: "the holder" });
      await context.acquireWithin(holder);
      assert.equal(await holder.downgrade?.(), true);
      const status = await remote.provider.inspect?.(key);
      assert.deepEqual(
        status?.holders.map(({ owner }) => owner),
        ["the holder"],
      );
    },
  },
  {
    id: "shared/lost-downgrade",
    title: "downgrading a hold that has ended fails and does not downgrade the next holder",
    exempt: withoutShared,
    offer: "downgrade",
    needsExpiry: true,
    async run(context) {
      const [expiring, peer] = [await context.expiringPeer(), await context.peer()];
      const key = context.key();
      const [released, gone] = [context.claim(expiring, { key }), context.claim(expiring, { key, ttl: context.ttl })];
      await context.acquireWithin(released);
      await released.release();
      await context.acquireWithin(gone);
      context.simulateCrash(expiring);
      const holder = context.claim(peer, { key });
      await context.acquireWithin(holder, context.lifetimeMs(gone) + context.slackMs);
      context.recover(expiring);
      for (const claim of [released, gone]) {
        const done = await Promise.resolve(claim.downgrade?.()).catch(() => false);
        assert.notEqual(done, true, "a hold that had ended was downgraded");
      }
      const reader = context.claim(peer, { key, ...shared, join: false });
      assert.equal(await context.tryAcquire(reader), undefined, "a reader got the lock while a writer held it");
      await context.assertTaken(peer, key);
    },
  },
  {
    id: "shared/downgrade-section",
    title: "lock.downgrade() lets other processes read but not write until the critical section ends",
    exempt: withoutShared,
    offer: "downgrade",
    async run(context) {
      const [local, remote] = [await context.locks(await context.peer()), await context.locks(await context.peer())];
      const key = context.key();
      await local.withLock(key, async (lock) => {
        assert.equal(await remote.tryAcquire(key, shared), undefined);
        await lock.downgrade();
        assert.equal(lock.mode, "shared");
        const reader = await remote.acquire(key, { ...shared, waitTimeout: 30_000 });
        assert.equal(await remote.tryAcquire(key), undefined);
        lock.throwIfLost();
        assert.equal(await reader.release(), true);
      });
      const lock = await context.within(context.slackMs, remote.acquire(key), "the release of a downgraded hold");
      await lock.release();
    },
  },
];
