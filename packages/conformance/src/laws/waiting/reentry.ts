import assert from "node:assert/strict";
import type { Law } from "../../context/law.js";
import { untilContended } from "../../context/observations.js";
import { sleep } from "../../time/clock.js";
import { handledLater, settledWithin } from "../../time/deadlines.js";

const again = { reentrant: true } as const;

/** Tests of critical sections that request the lock that they already hold. */
export const reentry: readonly Law[] = [
  {
    id: "reentry/one-hold",
    title:
      "a nested critical section shares the outer hold: extend applies to both, and the hold ends with the outer section",
    async run(context) {
      const [here, there] = [await context.peer(), await context.peer()];
      const locks = await context.locks(here);
      const key = context.key();
      await locks.withLock(key, { ttl: context.ttl, autoRenew: false }, async (outer) => {
        await locks.withLock(key, again, async (inner) => {
          assert.equal(inner.fencingToken, outer.fencingToken);
          await inner.extend(context.longTtl);
        });
        await context.assertTaken(there, key);
        await sleep(1.2 * context.ttl);
        outer.throwIfLost();
        await context.assertTaken(there, key);
      });
      await context.assertFree(there, key);
    },
  },
  {
    id: "reentry/left-running",
    title: "work that outlives its critical section waits like any other caller, and gets a larger token",
    async run(context) {
      const [locks, other] = [await context.locks(await context.peer()), await context.locks(await context.peer())];
      const key = context.key();
      let go = (): void => {};
      const released = new Promise<void>((resolve) => {
        go = resolve;
      });
      let child: Promise<bigint> | undefined;
      await locks.withLock(key, () => {
        child = handledLater(released.then(() => locks.withLock(key, again, (lock) => lock.fencingToken)));
      });
      const stranger = await other.acquire(key);
      const refused = untilContended(locks);
      go();
      await settledWithin(2_000 + context.slack, refused, "the contended event");
      stranger.throwIfLost();
      assert.equal(await stranger.release(), true);
      const token = await settledWithin(
        context.slack,
        Promise.resolve(child),
        "the work that outlived its critical section",
      );
      assert.ok(
        token !== undefined && token > stranger.fencingToken,
        "its token is not larger than the previous holder's",
      );
    },
  },
];
