import assert from "node:assert/strict";
import { countCalls } from "../../context/call-counter.js";
import { assertReleases, hasCode } from "../../context/assertions.js";
import { withPolling, withoutShared } from "../../context/exemptions.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { untilContended } from "../../context/observations.js";
import { sleep } from "../../time/clock.js";
import { handledLater } from "../../time/deadlines.js";

const shared = { mode: "shared" } as const;

/** Tests of shared mode through the public `Locks` API. */
export const sharedLocks: readonly ConformanceTest[] = [
  {
    id: "shared/push",
    title: "waiting readers and writers do not poll, and get the lock soon after the release",
    exempt: (guarantees) => withoutShared(guarantees) ?? withPolling(guarantees),
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const counted = countCalls(remote.provider);
      const [holder, waiter] = [await context.locks(local), await context.locks(counted)];
      const [read, written] = [context.key(), context.key()];
      const ttl = context.renewedTtlMs;
      const readers = [await holder.acquire(read, { ...shared, ttl }), await holder.acquire(read, { ...shared, ttl })];
      const writer = await holder.acquire(written, { ttl });
      const [toWrite, toRead] = [handledLater(waiter.acquire(read)), handledLater(waiter.acquire(written, shared))];
      await sleep(3 * writer.ttl);
      const attempts = counted.calls("tryAcquire");
      assert.ok(
        attempts <= 16,
        `${attempts} attempts of two waiters while the holders renewed for three times their ttl`,
      );
      for (const lock of [...readers, writer]) await assertReleases(lock);
      await context.wokenWithin(context.slackMs, Promise.all([toWrite, toRead]), "the waiters, after the release");
    },
  },
  {
    id: "shared/sections",
    title: "across several processes, a writer's critical section never overlaps any other",
    exempt: withoutShared,
    async run(context) {
      const peers = [await context.peer(), await context.peer(), await context.peer()];
      const key = context.key();
      let [readers, writers] = [0, 0];
      const work = async (provider: (typeof peers)[number], index: number): Promise<void> => {
        const locks = await context.locks(provider);
        for (let round = 0; round < 12; round++) {
          if ((round + index) % 4 === 0) {
            await locks.withLock(key, async () => {
              writers += 1;
              assert.ok(readers === 0 && writers === 1, "a writer's critical section overlapped another");
              await sleep(1);
              writers -= 1;
            });
          } else {
            await locks.withLock(key, shared, async () => {
              readers += 1;
              assert.ok(writers === 0, "a reader got the lock while a writer held it");
              await sleep(2);
              readers -= 1;
            });
          }
        }
      };
      await context.within(15_000 + 20 * context.slackMs, Promise.all(peers.map(work)), "all sections");
    },
  },
  {
    id: "shared/upgrade",
    title: "a reader that requests the write lock is rejected immediately instead of deadlocking",
    exempt: withoutShared,
    async run(context) {
      const locks = await context.locks(await context.peer());
      const key = context.key();
      const section = locks.withLock(key, shared, async (lock) => {
        for (const reentrant of [false, true]) {
          await assert.rejects(locks.acquire(key, { reentrant }), hasCode("LOCK_REENTRY"));
          assert.equal(await locks.tryAcquire(key, { reentrant }), undefined);
        }
        lock.throwIfLost();
      });
      await context.within(5_000 + context.slackMs, section, "the rejection of the upgrade");
      const reader = await locks.acquire(key, shared);
      const joined = untilContended(locks, reader);
      const writer = handledLater(locks.acquire(key));
      await context.within(2_000 + context.slackMs, joined, "the contended event");
      assert.equal(await reader.release(), true);
      await (await context.wokenWithin(context.slackMs, writer, "the writer outside of the section")).release();
    },
  },
  {
    id: "shared/force-release",
    title: "a forced release ends the holds of all readers, and the next token is larger",
    exempt: withoutShared,
    offer: "forceRelease",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      const readers = [local, remote].map((peer) => context.claim(peer, { key, ...shared }));
      const tokens: bigint[] = [];
      for (const reader of readers) tokens.push((await context.acquireWithin(reader)).token);
      assert.equal(await remote.provider.forceRelease?.(key), true);
      const next = await context.assertFree(local, key);
      for (const token of tokens) assert.ok(next > token, "a writer got a smaller token than a reader before it");
      for (const reader of readers) {
        if (reader.renew) {
          assert.equal(await reader.renew(context.longTtlMs), false, "a hold ended by force was renewed");
        }
      }
    },
  },
  {
    id: "shared/inspect",
    title: "inspect shows every reader with its token, and the waiters behind them",
    exempt: withoutShared,
    offer: "inspect",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      const owners = ["reader 0", "reader 1"];
      const readers = owners.map((owner, index) => context.claim(index ? remote : local, { key, ...shared, owner }));
      const tokens: bigint[] = [];
      for (const reader of readers) tokens.push((await context.acquireWithin(reader)).token);
      const writer = context.claim(remote, { key, owner: "writer" });
      assert.equal(await context.tryAcquire(writer), undefined);
      const { holders = [], waiters } = (await local.provider.inspect?.(key)) ?? {};
      const shown = holders.toSorted((a, b) => a.owner.localeCompare(b.owner));
      assert.deepEqual(
        shown.map(({ owner, mode }) => ({ owner, mode })),
        owners.map((owner) => ({ owner, mode: "shared" })),
      );
      assert.ok(
        tokens.every((token, index) => context.showsToken(shown[index], token)),
        "inspect shows another token than a reader has",
      );
      for (const { expiresIn = 1 } of holders) assert.ok(expiresIn > 0 && expiresIn <= context.longTtlMs);
      if (context.harness.guarantees.order === "fifo") {
        assert.deepEqual(waiters, [{ owner: "writer", mode: "exclusive" }]);
      }
      await writer.release();
      for (const reader of readers) await reader.release();
      assert.deepEqual(await remote.provider.inspect?.(key), { key, holders: [], waiters: [] });
    },
  },
];
