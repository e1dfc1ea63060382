import assert from "node:assert/strict";
import type { LockMode } from "@dlock/core";
import { hasCode } from "../../context/assertions.js";
import type { TestContext } from "../../context/context.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { abortTime } from "../../context/observations.js";
import { now, sleep } from "../../time/clock.js";
import { handledLater, until } from "../../time/deadlines.js";
import { Stopwatch } from "../../time/stopwatch.js";

/** Tests of `close` and of data that is left behind in the store. */
export const cleanup: readonly ConformanceTest[] = [
  {
    id: "cleanup/close",
    title: "close rejects waiters immediately, aborts holds before releasing them, and leaves the locks free",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const [locks, other] = [await context.locks(local), await context.locks(remote)];
      const [held, contendedKey] = [context.key(), context.key()];
      const lock = await locks.acquire(held);
      const theirs = await other.acquire(contendedKey);
      const waiter = handledLater(locks.acquire(contendedKey));
      const next = handledLater(other.acquire(held).then(() => lock.signal.aborted));
      const closed = locks.close();
      await assert.rejects(
        context.within(context.slackMs, waiter, "a waiter, when its locks close"),
        hasCode("LOCK_CLOSED"),
      );
      await context.within(2 * context.slackMs, closed, "close");
      assert.equal(
        await context.wokenWithin(context.slackMs, next, "the next holder"),
        true,
        "the lock was granted to another client before the signal aborted",
      );
      await assert.rejects(locks.acquire(held), hasCode("LOCK_CLOSED"));
      assert.equal(await lock.release(), false);
      await theirs.release();
      await context.assertFree(remote, contendedKey);
    },
  },
  {
    id: "cleanup/grace",
    title: "close lets a running critical section continue for the grace period, and no longer",
    async run(context) {
      // Each section has its own grace period, so that the end of a task never races the end of the grace. After a
      // stall, Node may run overdue timers in another order than that of their deadlines.
      await assertFinishesWithinGrace(context);
      await assertAbortsAfterGrace(context);
    },
  },
  {
    id: "cleanup/close-twice",
    title: "closing a provider is idempotent",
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
    title: "using many keys in many ways leaves no data behind in the store",
    needs: ["residue"],
    runsAlone: true,
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const [locks, other] = [await context.locks(local), await context.locks(remote)];
      await context.assertFree(local, context.key());
      const before = (await context.harness.residue?.()) ?? [];
      for (let round = 0; round < 10; round++) {
        const key = context.key();
        // Use a long ttl. If the hold expired during a stall, one of the calls below would get the lock and never
        // release it.
        const lock = await locks.acquire(key, { ttl: context.longTtlMs });
        assert.equal(await other.tryAcquire(key), undefined);
        await assert.rejects(other.acquire(key, { waitTimeout: 1 }), "a held lock was granted");
        await assert.rejects(other.acquire(key, { signal: AbortSignal.timeout(1) }), "a held lock was granted");
        const next = handledLater(other.withLock(key, async () => {}));
        await lock.release();
        await context.within(10_000 + context.slackMs, next, "the waiter behind two cancelled waiters");
        context.claim(local, { key });
        await context.claim(local, { key }).release();
      }
      for (const options of concurrentModes(context)) {
        const key = context.key();
        const holding = [locks, other].map((client) => client.acquire(key, { ...options, ttl: context.longTtlMs }));
        const held = await context.within(10_000 + context.slackMs, Promise.all(holding), "two concurrent holders");
        await assert.rejects(other.acquire(key, { limit: options.limit, waitTimeout: 1 }), "a full lock was granted");
        await Promise.all(held.map((lock) => lock.release()));
      }
      await assertNoNewResidue(context, before, context.ttl + context.slackMs);
    },
  },
  {
    id: "cleanup/dead-residue",
    title: "a dead holder's data is removed after it expires, at the latest when other clients use the store",
    needs: ["residue"],
    needsExpiry: true,
    runsAlone: true,
    async run(context) {
      const [expiring, other] = [await context.expiringPeer(), await context.peer()];
      await context.assertFree(other, context.key());
      const before = (await context.harness.residue?.()) ?? [];
      for (const request of [{}, {}, {}, ...concurrentModes(context)]) {
        await context.acquireWithin(context.claim(expiring, { key: context.key(), ttl: context.ttl, ...request }));
      }
      context.simulateCrash(expiring);
      const stopwatch = new Stopwatch();
      while (
        (await newResidue(context, before)).length > 0 &&
        !(await stopwatch.passed(2 * context.ttl + 2 * context.slackMs))
      ) {
        await context.assertFree(other, context.key());
        await sleep(5);
      }
      // A quorum replies before its slowest member has seen the other client's last lock come and go.
      await assertNoNewResidue(context, before, context.slackMs);
    },
  },
];

async function assertFinishesWithinGrace(context: TestContext): Promise<void> {
  const locks = await context.locks(await context.peer());
  const { closed } = await locks.withLock(context.key(), async () => {
    const closing = handledLater(locks.close({ grace: context.longTtlMs }));
    await sleep(30);
    return { closed: closing };
  });
  await context.within(2 * context.slackMs, closed, "close, after the last section has finished");
}

async function assertAbortsAfterGrace(context: TestContext): Promise<void> {
  const graceMs = 100;
  const timeoutMs = graceMs + 2 * context.slackMs;
  const locks = await context.locks(await context.peer());
  let aborted: Promise<number> | undefined;
  const section = handledLater(
    locks.withLock(context.key(), ({ signal }) => {
      aborted = abortTime(signal);
      return aborted;
    }),
  );
  await context.until(() => aborted !== undefined, 2 * context.slackMs, "the section");
  assert.ok(aborted);
  const graceEnd = now() + graceMs;
  const closed = handledLater(locks.close({ grace: graceMs }));
  const abortedAt = await context.within(timeoutMs, aborted, "the signal");
  assert.ok(abortedAt >= graceEnd, "the critical section was aborted before the grace period ended");
  await assert.rejects(section, hasCode("LOCK_LOST"));
  await context.within(timeoutMs, closed, "close");
}

/** Returns the supported modes in which several claims can hold a lock together. */
function concurrentModes({ harness }: TestContext): readonly { readonly mode: LockMode; readonly limit: number }[] {
  const { modes } = harness.guarantees;
  return [
    ...(modes.includes("shared") ? [{ mode: "shared", limit: 1 } as const] : []),
    ...(modes.includes("semaphore") ? [{ mode: "exclusive", limit: 2 } as const] : []),
  ];
}

/** This waits in real time, because the round trips of another client could leave data of their own. */
async function assertNoNewResidue(context: TestContext, before: readonly string[], withinMs: number): Promise<void> {
  const isEmpty = async (): Promise<boolean> => (await newResidue(context, before)).length === 0;
  await until(isEmpty, withinMs, "an empty store").catch(async (error: unknown) => {
    assert.deepEqual(await newResidue(context, before), []);
    throw error;
  });
}

async function newResidue(context: TestContext, before: readonly string[]): Promise<readonly string[]> {
  return ((await context.harness.residue?.()) ?? []).filter((name) => !before.includes(name));
}
