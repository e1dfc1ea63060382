import assert from "node:assert/strict";
import { spawn, type TestContext } from "../../context/context.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { now, sleep } from "../../time/clock.js";
import { handledLater } from "../../time/deadlines.js";
import { assertReleases } from "../../context/assertions.js";

/** Tests with real processes that contend, crash and pause. */
export const processes: readonly ConformanceTest[] = [
  {
    id: "processes/exclusion",
    title: "critical sections of different processes never overlap, and their tokens increase in order",
    needs: ["spawn"],
    async run(context) {
      const key = context.key();
      const holders = await Promise.all([spawn(context), spawn(context), spawn(context)]);
      const contending = Promise.all(holders.map((holder) => holder.contend(key, 15)));
      const spans = (await context.within(5_000 + 60 * context.slackMs, contending, "contending")).flat();
      spans.sort((a, b) => (a.from < b.from ? -1 : 1));
      for (const [index, span] of spans.entries()) {
        const before = spans[index - 1];
        if (before === undefined) continue;
        assert.ok(before.to <= span.from, "two processes were in the critical section at the same time");
        assert.ok(before.token < span.token, "the later section has the smaller token");
      }
      assert.equal(spans.length, 45);
    },
  },
  {
    id: "processes/killed-holder",
    title: "the lock of a killed process is free within its ttl, and the next token is larger",
    needs: ["spawn"],
    async run(context) {
      const [holder, peer] = [await spawn(context), await context.peer()];
      const key = context.key();
      const token = await holder.acquire(key, { ttl: context.ttl });
      const locks = await context.locks(peer);
      const next = handledLater(locks.acquire(key, { ttl: context.ttl }));
      await holder.kill();
      const lock = await context.within(
        Math.max(context.ttl, lifetime(context)) + context.slackMs,
        next,
        "the next holder",
      );
      assert.ok(lock.fencingToken > token);
      await assertReleases(lock);
    },
  },
  {
    id: "processes/killed-waiter",
    title: "a killed waiter blocks later waiters only for a bounded time",
    needs: ["spawn"],
    async run(context) {
      const [doomed, peer] = [await spawn(context), await context.peer()];
      const key = context.key();
      const locks = await context.locks(peer);
      const lock = await locks.acquire(key);
      void handledLater(doomed.acquire(key, { ttl: context.ttl }));
      await untilQueued(context, peer, key);
      const next = handledLater(locks.acquire(key, { ttl: context.ttl * 2 }));
      await doomed.kill();
      await lock.release();
      const served = await context.within(
        context.deadWaiterMs + lifetime(context) + context.slackMs,
        next,
        "the waiter behind a dead one",
      );
      await assertReleases(served);
    },
  },
  {
    id: "processes/stopped-holder",
    title:
      "a process that is paused beyond its ttl does no work after the next holder's grant, and its late release does not affect that holder",
    needs: ["spawn"],
    needsSignals: true,
    async run(context) {
      const [holder, peer] = [await spawn(context), await context.peer()];
      const key = context.key();
      await holder.acquire(key, { ttl: context.ttl });
      const locks = await context.locks(peer);
      const next = handledLater(locks.acquire(key).then((lock) => ({ lock, grantedAt: process.hrtime.bigint() })));
      const early = await Promise.race([next, sleep(context.ttl)]);
      assert.equal(early, undefined, "the lock was granted to another client while the holder was running");
      holder.stop();
      context.finally(() => holder.continue());
      const stoppedAt = now();
      const { lock, grantedAt } = await context.within(lifetime(context) + context.slackMs, next, "the next holder");
      await sleep(stoppedAt + lifetime(context) - now());
      holder.continue();
      await context.until(async () => (await holder.report()).lost, context.slackMs, "the loss, after SIGCONT");
      const { lastStep } = await holder.report();
      assert.ok(lastStep < grantedAt, "throwIfLost did not throw after the next holder's grant");
      assert.equal(await holder.release(), false);
      lock.throwIfLost();
      await context.assertTaken(await context.peer(), key);
      await assertReleases(lock);
    },
  },
  {
    id: "processes/exit",
    title: "a process exits on its own after closing its locks and its provider",
    needs: ["spawn"],
    async run(context) {
      const [holder, peer] = [await spawn(context), await context.peer()];
      const key = context.key();
      await holder.acquire(key, { ttl: context.ttl });
      await context.within(2_000 + context.slackMs, holder.leave(), "the exit of a process that closed everything");
      await context.assertFree(peer, key);
    },
  },
];

/** Returns how many milliseconds a dead process can keep a lock. A session may outlast the requested ttl. */
function lifetime(context: TestContext): number {
  return Math.max(context.ttl, context.deadWaiterMs);
}

/** Waits until the other process is in the queue. If the backend cannot show its queue, this only sleeps. */
async function untilQueued(
  context: TestContext,
  peer: Awaited<ReturnType<TestContext["peer"]>>,
  key: string,
): Promise<void> {
  const { inspect } = context.harness.offers?.includes("inspect") ? peer.provider : {};
  if (context.harness.guarantees.order === "none" || inspect === undefined) return sleep(context.slackMs);
  await context.until(
    async () => (await peer.provider.inspect?.(key))?.waiters.length === 1,
    2_000 + context.slackMs,
    "the other process joining the queue",
  );
}
