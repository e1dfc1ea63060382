import assert from "node:assert/strict";
import type { Law } from "../../context/law.js";
import { untilContended } from "../../context/observations.js";
import { sleep } from "../../time/clock.js";
import { handledLater, settledWithin } from "../../time/deadlines.js";

const again = { reentrant: true } as const;

/** Laws about a section that asks for the lock that it holds. */
export const reentry: readonly Law[] = [
  {
    id: "reentry/one-hold",
    title:
      "a section inside of a section shares its hold: what it extends is extended for both, and ends with the outer",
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
    title: "what a section left running and comes after it waits like anybody else, for a hold with a larger token",
    async run(context) {
      const [locks, other] = [await context.locks(await context.peer()), await context.locks(await context.peer())];
      const key = context.key();
      let go = (): void => {};
      const released = new Promise<void>((resolve) => (go = resolve));
      let child: Promise<bigint> | undefined;
      await locks.withLock(key, () => {
        child = handledLater(released.then(() => locks.withLock(key, again, (lock) => lock.fencingToken)));
      });
      const stranger = await other.acquire(key);
      const refused = untilContended(locks);
      go();
      await settledWithin(2_000 + context.slack, refused, "being told to wait");
      stranger.throwIfLost();
      assert.equal(await stranger.release(), true);
      const token = await settledWithin(context.slack, Promise.resolve(child), "what was left running");
      assert.ok(token !== undefined && token > stranger.fencingToken, "it got a smaller token than the one before it");
    },
  },
];
