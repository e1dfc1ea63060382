import assert from "node:assert/strict";
import { countCalls } from "../../context/call-counter.js";
import { hasCode } from "../../context/error-codes.js";
import { withPolling, withoutShared } from "../../context/exemptions.js";
import type { Law } from "../../context/law.js";
import { untilContended } from "../../context/observations.js";
import { sleep } from "../../time/clock.js";
import { handledLater, settledWithin } from "../../time/deadlines.js";
import { assertExclusive } from "../../time/overlap.js";
import { Stopwatch } from "../../time/stopwatch.js";

const shared = { mode: "shared" } as const;

/** Laws about locks in shared mode, as users see them. */
export const sharedLocks: readonly Law[] = [
  {
    id: "shared/push",
    title: "who waits behind readers, or to read, does not poll, and is served soon after the release",
    exempt: (guarantees) => withoutShared(guarantees) ?? withPolling(guarantees),
    async run(context) {
      const [here, there] = [await context.peer(), await context.peer()];
      const watched = countCalls(there.provider);
      const [holder, waiter] = [await context.locks(here), await context.locks(watched)];
      const [read, written] = [context.key(), context.key()];
      const { ttl } = context;
      const readers = [await holder.acquire(read, { ...shared, ttl }), await holder.acquire(read, { ...shared, ttl })];
      const writer = await holder.acquire(written, { ttl });
      const [toWrite, toRead] = [handledLater(waiter.acquire(read)), handledLater(waiter.acquire(written, shared))];
      await sleep(3 * writer.ttl);
      const asked = watched.calls("tryAcquire");
      assert.ok(asked <= 16, `${asked} tries of two waiters while the holders renewed for three times their ttl`);
      for (const lock of [...readers, writer]) {
        assert.equal(await lock.release(), true, "a hold was lost although it was renewed");
      }
      await settledWithin(context.slack, Promise.all([toWrite, toRead]), "the waiters, after the release");
    },
  },
  {
    id: "shared/sections",
    title: "sections of several processes: writers are alone, readers among themselves",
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
              assertExclusive(readers === 0 && writers === 1, "a writer was not alone");
              await sleep(1);
              writers -= 1;
            });
          } else {
            await locks.withLock(key, shared, async () => {
              readers += 1;
              assertExclusive(writers === 0, "a reader was let in beside a writer");
              await sleep(2);
              readers -= 1;
            });
          }
        }
      };
      await settledWithin(15_000 + 20 * context.slack, Promise.all(peers.map(work)), "all sections");
    },
  },
  {
    id: "shared/upgrade",
    title: "a reader that asks to write is refused at once: nobody waits for itself",
    exempt: withoutShared,
    async run(context) {
      const locks = await context.locks(await context.peer());
      const key = context.key();
      const watch = new Stopwatch();
      await locks.withLock(key, shared, async (lock) => {
        for (const reentrant of [false, true]) {
          await assert.rejects(locks.acquire(key, { reentrant }), hasCode("LOCK_REENTRY"));
          assert.equal(await locks.tryAcquire(key, { reentrant }), undefined);
        }
        lock.throwIfLost();
      });
      assert.ok((await watch.elapsed()) < 5_000 + context.slack, "it was not refused at once");
      const joined = untilContended(locks);
      const reader = await locks.acquire(key, shared);
      const writer = handledLater(locks.acquire(key));
      await settledWithin(2_000 + context.slack, joined, "being told to wait");
      assert.equal(await reader.release(), true);
      await (await settledWithin(context.slack, writer, "the writer outside of the section")).release();
    },
  },
  {
    id: "shared/force-release",
    title: "a forced release ends the holds of all readers, and the next token is larger",
    exempt: withoutShared,
    offer: "forceRelease",
    async run(context) {
      const [here, there] = [await context.peer(), await context.peer()];
      const key = context.key();
      const readers = [here, there].map((peer) => context.claim(peer, { key, ...shared }));
      const tokens: bigint[] = [];
      for (const reader of readers) tokens.push((await context.acquireWithin(reader)).token);
      assert.equal(await there.provider.forceRelease?.(key), true);
      const next = await context.assertFree(here, key);
      for (const token of tokens) assert.ok(next > token, "a writer got a smaller token than a reader before it");
      for (const reader of readers) {
        if (reader.renew) assert.equal(await reader.renew(context.longTtl), false, "a hold ended by force was renewed");
      }
    },
  },
  {
    id: "shared/inspect",
    title: "inspect shows every reader with its token, and who waits behind them",
    exempt: withoutShared,
    offer: "inspect",
    async run(context) {
      const [here, there] = [await context.peer(), await context.peer()];
      const key = context.key();
      const owners = ["reader 0", "reader 1"];
      const readers = owners.map((owner, place) => context.claim(place ? there : here, { key, ...shared, owner }));
      const expected: object[] = [];
      for (const [place, reader] of readers.entries()) {
        const { token } = await context.acquireWithin(reader);
        expected.push({ owner: owners[place], mode: "shared", fencingToken: token });
      }
      const writer = context.claim(there, { key, owner: "writer" });
      assert.equal(await context.tryAcquire(writer), undefined);
      const { holders = [], waiters } = (await here.provider.inspect?.(key)) ?? {};
      const shown = holders.map(({ owner, mode, fencingToken }) => ({ owner, mode, fencingToken }));
      assert.deepEqual(
        shown.toSorted((one, other) => one.owner.localeCompare(other.owner)),
        expected,
      );
      for (const { expiresIn = 1 } of holders) assert.ok(expiresIn > 0 && expiresIn <= context.longTtl);
      if (context.harness.guarantees.order === "fifo") {
        assert.deepEqual(waiters, [{ owner: "writer", mode: "exclusive" }]);
      }
      await writer.release();
      for (const reader of readers) await reader.release();
      assert.deepEqual(await there.provider.inspect?.(key), { key, holders: [], waiters: [] });
    },
  },
];
