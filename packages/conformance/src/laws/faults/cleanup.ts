import assert from "node:assert/strict";
import type { LockMode } from "@dlock/core";
import { hasCode } from "../../context/error-codes.js";
import type { LawContext } from "../../context/law-context.js";
import type { Law } from "../../context/law.js";
import { now, sleep } from "../../time/clock.js";
import { handledLater, until, settledWithin } from "../../time/deadlines.js";
import { Stopwatch } from "../../time/stopwatch.js";

/** Laws about what stays in the store, and about closing. */
export const cleanup: readonly Law[] = [
  {
    id: "cleanup/close",
    title: "close ends waiters at once, aborts running holds before it releases them, and leaves the locks free",
    async run(context) {
      const [here, there] = [await context.peer(), await context.peer()];
      const [locks, other] = [await context.locks(here), await context.locks(there)];
      const [held, wanted] = [context.key(), context.key()];
      const lock = await locks.acquire(held);
      const theirs = await other.acquire(wanted);
      const waiter = handledLater(locks.acquire(wanted));
      const next = handledLater(other.acquire(held).then(() => lock.signal.aborted));
      const closed = locks.close();
      await assert.rejects(
        settledWithin(context.slack, waiter, "a waiter, when its locks close"),
        hasCode("LOCK_CLOSED"),
      );
      await settledWithin(2 * context.slack, closed, "close");
      assert.equal(
        await settledWithin(context.slack, next, "the next holder"),
        true,
        "granted to another before the signal aborted",
      );
      await assert.rejects(locks.acquire(held), hasCode("LOCK_CLOSED"));
      assert.equal(await lock.release(), false);
      await theirs.release();
      await context.assertFree(there, wanted);
    },
  },
  {
    id: "cleanup/grace",
    title: "close gives a running section its time, and no more",
    async run(context) {
      const locks = await context.locks(await context.peer());
      let running = 0;
      const quick = handledLater(
        locks.withLock(context.key(), async () => {
          running++;
          await sleep(30);
        }),
      );
      const slow = handledLater(
        locks.withLock(context.key(), async (lock) => {
          running++;
          await until(() => lock.signal.aborted, 200 + 2 * context.slack, "the signal");
        }),
      );
      await until(() => running === 2, 2 * context.slack, "both sections");
      const since = now();
      const closed = locks.close({ grace: 100 });
      await quick;
      await assert.rejects(slow, hasCode("LOCK_LOST"));
      assert.ok(now() - since >= 98, "the section did not get its time");
      await settledWithin(100 + 2 * context.slack, closed, "close");
    },
  },
  {
    id: "cleanup/close-twice",
    title: "closing a provider twice does nothing more than closing it once",
    async run(context) {
      const peer = await context.peer();
      const claim = context.claim(peer, { key: context.key() });
      await context.acquireWithin(claim);
      await claim.release();
      await Promise.all([peer.provider.close?.(), peer.provider.close?.()]);
      await peer.provider.close?.();
    },
  },
  {
    id: "cleanup/residue",
    title: "after many keys were used in every way, the store holds what it held before",
    needs: ["residue"],
    runsAlone: true,
    async run(context) {
      const [here, there] = [await context.peer(), await context.peer()];
      const [locks, other] = [await context.locks(here), await context.locks(there)];
      await context.assertFree(here, context.key());
      const before = (await context.harness.residue?.()) ?? [];
      for (let round = 0; round < 10; round++) {
        const key = context.key();
        // A long ttl: if the hold expired during a stall, one of the others would get the lock and never release it.
        const lock = await locks.acquire(key, { ttl: context.longTtl });
        await other.tryAcquire(key);
        await other.acquire(key, { waitTimeout: 1 }).catch(() => {});
        await other.acquire(key, { signal: AbortSignal.timeout(1) }).catch(() => {});
        const next = handledLater(other.withLock(key, async () => {}));
        await lock.release();
        await settledWithin(10_000 + context.slack, next, "whoever waits behind two who gave up");
        context.claim(here, { key });
        await context.claim(here, { key }).release();
      }
      for (const options of familyOf(context)) {
        const key = context.key();
        const holding = [locks, other].map((one) => one.acquire(key, { ...options, ttl: context.longTtl }));
        const held = await settledWithin(10_000 + context.slack, Promise.all(holding), "two who hold together");
        const one = await other.acquire(key, { limit: options.limit, waitTimeout: 1 }).catch(() => undefined);
        await one?.release();
        await Promise.all(held.map((lock) => lock.release()));
      }
      await until(
        async () => (await newIn(context, before)).length === 0,
        context.ttl + context.slack,
        "an empty store",
      ).catch(async () => assert.deepEqual(await newIn(context, before), []));
    },
  },
  {
    id: "cleanup/dead-residue",
    title: "what a dead holder left in the store goes when its time is over, at the latest while others use the store",
    needs: ["residue"],
    needsExpiry: true,
    runsAlone: true,
    async run(context) {
      const [expiring, other] = [await context.expiringPeer(), await context.peer()];
      await context.assertFree(other, context.key());
      const before = (await context.harness.residue?.()) ?? [];
      for (const request of [{}, {}, {}, ...familyOf(context)]) {
        await context.acquireWithin(context.claim(expiring, { key: context.key(), ttl: context.ttl, ...request }));
      }
      context.goSilent(expiring);
      const watch = new Stopwatch();
      while ((await newIn(context, before)).length > 0 && !(await watch.passed(2 * context.ttl + 2 * context.slack))) {
        await context.assertFree(other, context.key());
        await sleep(5);
      }
      assert.deepEqual(await newIn(context, before), []);
    },
  },
];

/** Returns all modes in which several claims can hold together. */
function familyOf({ harness }: LawContext): readonly { readonly mode: LockMode; readonly limit: number }[] {
  const { modes } = harness.guarantees;
  return [
    ...(modes.includes("shared") ? [{ mode: "shared", limit: 1 } as const] : []),
    ...(modes.includes("semaphore") ? [{ mode: "exclusive", limit: 2 } as const] : []),
  ];
}

async function newIn(context: LawContext, before: readonly string[]): Promise<readonly string[]> {
  return ((await context.harness.residue?.()) ?? []).filter((name) => !before.includes(name));
}
