import assert from "node:assert/strict";
import { assertReleases, assertTokenIncreased, hasCode } from "../../context/assertions.js";
import { withBestEffortTokens } from "../../context/exemptions.js";
import type { TestContext } from "../../context/context.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { EventLoopMonitor, abortTime, untilContended } from "../../context/observations.js";
import { now, sleep } from "../../time/clock.js";
import { handledLater, settledWithin } from "../../time/deadlines.js";

/** Tests of server restarts and pauses. */
export const server: readonly ConformanceTest[] = [
  {
    id: "server/restart",
    title: "after a server restart with data, a lock is not granted again until its holder releases it or is notified",
    needs: ["server.restart"],
    runsAlone: true,
    async run(context) {
      const key = context.key();
      const holder = await context.locks(await context.peer());
      const other = await context.locks(await context.peer());
      const lock = await holder.acquire(key, { ttl: context.ttl });
      const next = handledLater(other.acquire(key, { ttl: context.ttl }));
      let grantedAt: number | undefined;
      void next.then(
        () => {
          grantedAt = now();
        },
        () => {},
      );
      let notifiedAt: number | undefined;
      void abortTime(lock.signal).then((at) => {
        notifiedAt = at;
      });
      const eventLoop = new EventLoopMonitor(context);
      await context.harness.server?.restart?.({ keepData: true });
      for (const end = now() + 2 * lock.ttl; now() < end && notifiedAt === undefined;) await sleep(5);
      const wasNotifiedLate = eventLoop.wasRunning(grantedAt ?? now(), notifiedAt ?? now());
      assert.equal(wasNotifiedLate, false, "the lock was granted to another client before the holder was notified");
      await lock.release();
      await settledWithin(lock.ttl + context.slackMs, next, "the next holder");
    },
  },
  {
    id: "server/restart-token",
    title: "tokens increase across a server restart that keeps the data",
    needs: ["server.restart"],
    runsAlone: true,
    run: (context) => assertTokensIncreaseAcrossRestart(context, true),
  },
  {
    id: "server/empty-restart-token",
    title: "tokens increase across a server restart that loses the data",
    exempt: withBestEffortTokens,
    needs: ["server.restart"],
    runsAlone: true,
    run: (context) => assertTokensIncreaseAcrossRestart(context, false),
  },
  {
    id: "server/restart-waiter",
    title: "a waiter gets the lock even if the server restarts during the wait",
    needs: ["server.restart"],
    runsAlone: true,
    async run(context) {
      const [holder, waiter] = [await context.locks(await context.peer()), await context.locks(await context.peer())];
      const key = context.key();
      const lock = await holder.acquire(key, { ttl: context.ttl });
      const waits = untilContended(waiter, lock);
      const next = handledLater(waiter.acquire(key, { ttl: context.ttl }));
      await settledWithin(2 * context.slackMs, waits, "waiting");
      await context.harness.server?.restart?.({ keepData: true });
      await lock.release();
      await settledWithin(2_000 + 2 * lock.ttl + context.slackMs, next, "the waiter");
    },
  },
  {
    id: "server/empty-restart",
    title: "after a server restart that loses the data, the holder is notified and the waiter gets the lock",
    needs: ["server.restart"],
    runsAlone: true,
    async run(context) {
      const [holder, waiter] = [await context.locks(await context.peer()), await context.locks(await context.peer())];
      const key = context.key();
      const lock = await holder.acquire(key, { ttl: context.ttl });
      const waits = untilContended(waiter, lock);
      const next = handledLater(waiter.acquire(key, { ttl: context.ttl }));
      await settledWithin(2 * context.slackMs, waits, "waiting");
      await context.harness.server?.restart?.({ keepData: false });
      const timeout = 2_000 + 2 * lock.ttl + context.slackMs;
      const successor = await settledWithin(timeout, next, "the waiter");
      if (!withBestEffortTokens(context.harness.guarantees)) {
        assertTokenIncreased(successor.fencingToken, lock.fencingToken);
      }
      await settledWithin(
        lock.ttl + context.slackMs,
        abortTime(lock.signal),
        "the signal of a holder whose hold was forgotten",
      );
      assert.equal(await lock.release(), false);
      successor.throwIfLost();
    },
  },
  {
    id: "server/pause",
    title: "acquire rejects with LockBackendError while the server is paused, and works again after it resumes",
    needs: ["server.pause"],
    runsAlone: true,
    async run(context) {
      const locks = await context.locks(await context.peer());
      const key = context.key();
      await locks.withLock(key, async () => {});
      const resume = await context.harness.server?.pause?.();
      context.finally(() => resume?.());
      const call = locks.acquire(key, { backendTimeout: 150 });
      await assert.rejects(settledWithin(150 + context.slackMs, call, "acquire"), hasCode("LOCK_BACKEND"));
      await resume?.();
      const lock = await settledWithin(
        2_000 + context.slackMs,
        locks.acquire(key),
        "acquire, after the server resumed",
      );
      await assertReleases(lock);
    },
  },
];

async function assertTokensIncreaseAcrossRestart(context: TestContext, keepData: boolean): Promise<void> {
  const peer = await context.peer();
  const key = context.key();
  const before = await context.assertFree(peer, key);
  await context.harness.server?.restart?.({ keepData });
  assertTokenIncreased(await context.assertFree(peer, key, context.slackMs + context.ttl), before);
  const newcomer = await context.peer();
  assertTokenIncreased(await context.assertFree(newcomer, key), before);
}
