import assert from "node:assert/strict";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { assertTokenIncreased } from "../../context/assertions.js";
import { sleep } from "../../time/clock.js";

/** Tests of the client process: unhandled errors and a skewed wall clock. */
export const clientProcesses: readonly ConformanceTest[] = [
  {
    id: "faults/nothing-unhandled",
    title: "no unhandled errors occur when links freeze or break during holds, waits and close",
    needs: ["openLinked"],
    runsAlone: true,
    async run(context) {
      const unhandled: unknown[] = [];
      const note = (reason: unknown): void => {
        unhandled.push(reason);
      };
      process.on("unhandledRejection", note);
      process.on("uncaughtException", note);
      context.finally(() => {
        process.off("unhandledRejection", note);
        process.off("uncaughtException", note);
      });
      for (const fault of ["freeze", "cut", "dropReplies"] as const) {
        const [peer, other] = [await context.linkedPeer(), await context.peer()];
        const locks = await context.locks(peer, { backendTimeout: context.ttl });
        const [held, contendedKey] = [context.key(), context.key()];
        await locks.acquire(held, { ttl: context.ttl, backendTimeout: 10_000 });
        const blocker = context.claim(other, { key: contendedKey });
        await context.acquireWithin(blocker);
        const waits = [
          locks.acquire(contendedKey),
          locks.tryAcquire(contendedKey),
          locks.acquire(contendedKey, { waitTimeout: 20 }),
        ];
        const settled = Promise.allSettled(waits);
        await sleep(5);
        peer.link[fault]();
        await sleep(context.ttl);
        await blocker.release();
        const closed = locks.close();
        await sleep(5);
        peer.link.heal();
        await context.within(context.ttl + 2_000 + context.slackMs, closed, "close");
        await context.within(context.ttl + 2_000 + context.slackMs, settled, "all calls");
      }
      assert.deepEqual(unhandled, []);
    },
  },
  {
    id: "faults/client-clock",
    title: "a client whose wall clock is an hour fast or slow neither steals a lock nor gets a smaller token",
    runsAlone: true,
    async run(context) {
      const key = context.key();
      const holder = context.claim(await context.peer(), { key });
      const { token } = await context.acquireWithin(holder);
      context.finally(shiftWallClock(3_600_000));
      const other = context.claim(await context.peer(), { key });
      assert.equal(await context.tryAcquire(other), undefined, "a held lock was granted to another claim");
      context.finally(shiftWallClock(-3_600_000));
      assert.equal(await context.tryAcquire(other), undefined, "a held lock was granted to another claim");
      await holder.release();
      assertTokenIncreased((await context.acquireWithin(other)).token, token);
    },
  },
];

const RealDate = globalThis.Date;

/** Shifts this process's wall clock by `offsetMs`. Returns a function that restores it. */
function shiftWallClock(offsetMs: number): () => void {
  globalThis.Date = new Proxy(RealDate, {
    construct: (_, args) =>
      args.length === 0 ? new RealDate(RealDate.now() + offsetMs) : Reflect.construct(RealDate, args),
    get: (_, name) => (name === "now" ? () => RealDate.now() + offsetMs : Reflect.get(RealDate, name)),
  });
  return () => {
    globalThis.Date = RealDate;
  };
}
