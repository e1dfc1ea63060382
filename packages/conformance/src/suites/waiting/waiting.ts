import assert from "node:assert/strict";
import { assertReleases, hasCode } from "../../context/assertions.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { now, sleep } from "../../time/clock.js";
import { handledLater } from "../../time/deadlines.js";

/** Tests of waiting for a lock, including timeouts and aborts. */
export const waiting: readonly ConformanceTest[] = [
  {
    id: "waiting/free-again",
    title: "a released lock is immediately available to the same process and to others",
    async run(context) {
      const peers = [await context.peer(), await context.peer()];
      const key = context.key();
      for (const peer of [...peers, ...peers]) {
        const claim = context.claim(peer, { key });
        await context.acquireWithin(claim);
        await claim.release();
      }
    },
  },
  {
    id: "waiting/try-once",
    title: "tryAcquire and waitTimeout: 0 do not wait, and leave no entry in the queue",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const [holder, other] = [await context.locks(local), await context.locks(remote)];
      const key = context.key();
      const lock = await holder.acquire(key);
      assert.equal(await context.within(context.slackMs, other.tryAcquire(key), "tryAcquire"), undefined);
      await context.assertPrompt(async () => assert.equal(await other.tryAcquire(key), undefined), "tryAcquire");
      const zero = other.acquire(key, { waitTimeout: 0 });
      await assert.rejects(context.within(context.slackMs, zero, "waitTimeout: 0"), hasCode("LOCK_TIMEOUT"));
      await lock.release();
      await context.assertFree(local, key);
    },
  },
  {
    id: "waiting/no-place",
    title: "a refused claim with join: false leaves no entry in the queue",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      const holder = context.claim(local, { key });
      await context.acquireWithin(holder);
      const nonJoining = context.claim(remote, { key, join: false });
      assert.equal(await context.tryAcquire(nonJoining), undefined);
      await holder.release();
      const outsider = context.claim(local, { key, join: false });
      assert.notEqual(await context.tryAcquire(outsider), undefined, "the lock is kept for a claim that did not join");
    },
  },
  {
    id: "waiting/timeout",
    title: "waitTimeout is a strict deadline, and leaves no late grant behind",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const [holder, waiter] = [await context.locks(local), await context.locks(remote)];
      for (const waitTimeout of [1, 60, 150]) {
        const key = context.key();
        const lock = await holder.acquire(key, { owner: `holder of ${key}` });
        let notified = false;
        const stop = waiter.on("contended", () => {
          notified = true;
        });
        const since = now();
        const call = waiter.acquire(key, { waitTimeout }).then(() => assert.fail("a held lock was granted"));
        const limitMs = waitTimeout + Math.min(context.slackMs, 200);
        await assert.rejects(context.within(limitMs, call, `a timeout of ${waitTimeout} ms`), (error) => {
          const { code, holder: named = lock.key } = error as { readonly code?: unknown; readonly holder?: string };
          // If no reply arrived within this short timeout, the call cannot know that the lock was contended.
          if (notified || code !== "LOCK_BACKEND") hasCode("LOCK_TIMEOUT")(error);
          assert.ok(named.endsWith(key), `the error names the wrong holder, "${named}"`);
          return true;
        });
        stop();
        const waited = now() - since;
        assert.ok(waited >= waitTimeout - 1, `timed out after ${waited} of ${waitTimeout} ms`);
        await lock.release();
        await context.assertFree(local, key);
      }
    },
  },
  {
    id: "waiting/late-grant",
    title: "a lock that is released just as a wait times out goes to the waiter or stays free, and never leaks",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const [holder, waiter] = [await context.locks(local), await context.locks(remote)];
      const key = context.key();
      for (let round = 0; round < 20; round++) {
        const lock = await holder.acquire(key);
        const next = waiter.acquire(key, { waitTimeout: 10 }).catch(() => undefined);
        await sleep(7 + Math.random() * 5);
        await lock.release();
        await (await next)?.release();
        await context.assertFree(local, key);
      }
    },
  },
  {
    id: "waiting/abandoned",
    title:
      "a wait that is aborted at any moment rejects immediately with the signal's reason and leaves nothing behind",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const [holder, waiter] = [await context.locks(local), await context.locks(remote)];
      const key = context.key();
      await assert.rejects(
        waiter.acquire(key, { signal: AbortSignal.abort("before") }),
        (reason) => reason === "before",
      );
      await context.assertFree(local, key);
      for (let round = 0; round < 20; round++) {
        const held = round % 2 === 0 ? await holder.acquire(key) : undefined;
        const controller = new AbortController();
        const wait = waiter.acquire(key, { signal: controller.signal });
        const outcome = wait.then(
          (lock) => lock.release(),
          (reason: unknown) => assert.equal(reason, controller.signal.reason),
        );
        await sleep(Math.random() * 6);
        controller.abort(`round ${round}`);
        await context.within(context.slackMs, outcome, "an aborted wait");
        await held?.release();
        await context.assertFree(local, key);
      }
    },
  },
  {
    id: "waiting/abort-in-section",
    title: "aborting the wait's signal after the grant does not affect the hold",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const locks = await context.locks(local);
      const key = context.key();
      const controller = new AbortController();
      const lock = await locks.acquire(key, { signal: controller.signal });
      controller.abort();
      await sleep(5);
      lock.throwIfLost();
      await context.assertTaken(remote, key);
      await assertReleases(lock);
      await context.assertFree(remote, key);
    },
  },
  {
    id: "waiting/everybody-served",
    title: "fifty waiters in five processes all get the lock",
    async run(context) {
      const key = context.key();
      let [inside, served] = [0, 0];
      const section = async (): Promise<void> => {
        inside += 1;
        assert.equal(inside, 1);
        await Promise.resolve();
        served += 1;
        inside -= 1;
      };
      const waits: Promise<void>[] = [];
      const first = await context.locks(await context.peer());
      const lock = await first.acquire(key);
      for (let process = 0; process < 5; process++) {
        const locks = await context.locks(await context.peer());
        for (let waiter = 0; waiter < 10; waiter++) {
          waits.push(handledLater(locks.withLock(key, section)));
        }
      }
      const all = handledLater(Promise.all(waits));
      await lock.release();
      await context.within(5_000 + 50 * context.slackMs, all, "fifty waiters");
      assert.equal(served, 50);
    },
  },
];
