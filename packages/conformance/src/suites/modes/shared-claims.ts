import assert from "node:assert/strict";
import { withoutShared } from "../../context/exemptions.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { acquireInTurn } from "../../context/waiting-claims.js";
import { sleep } from "../../time/clock.js";
import { handledLater } from "../../time/deadlines.js";

const shared = { mode: "shared" } as const;

/** Tests of claims in shared mode. */
export const sharedClaims: readonly ConformanceTest[] = [
  {
    id: "shared/together",
    title: "readers hold a lock together, any reader excludes a writer, and a writer excludes all readers",
    exempt: withoutShared,
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      const readers = [local, remote, local].map((peer) => context.claim(peer, { key, ...shared, join: false }));
      for (const reader of readers) await context.acquireWithin(reader);
      for (const reader of readers) {
        await context.assertTaken(remote, key);
        assert.ok(await context.tryAcquire(reader), "a reader lost its hold to other readers");
        await reader.release();
      }
      const writer = context.claim(local, { key });
      await context.acquireWithin(writer);
      const late = context.claim(remote, { key, ...shared, join: false });
      assert.equal(await context.tryAcquire(late), undefined, "a reader got the lock while a writer held it");
      await writer.release();
      await context.acquireWithin(late);
    },
  },
  {
    id: "shared/own-release",
    title: "releasing one reader, even twice, does not affect the other readers",
    exempt: withoutShared,
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      const [leaver, stayer] = [context.claim(local, { key, ...shared }), context.claim(remote, { key, ...shared })];
      await context.acquireWithin(leaver);
      const { token } = await context.acquireWithin(stayer);
      await leaver.release();
      await leaver.release();
      await context.assertTaken(local, key);
      assert.equal(await context.tryAcquire(stayer), token);
      await stayer.release();
      await context.assertFree(local, key);
    },
  },
  {
    id: "shared/tokens",
    title: "each reader has a unique token between those of the previous and the next writer",
    exempt: withoutShared,
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      let last = 0n;
      for (let round = 0; round < 3; round++) {
        const readers = [local, remote].map((peer) => context.claim(peer, { key, ...shared }));
        const tokens: bigint[] = [];
        for (const reader of readers) tokens.push((await context.acquireWithin(reader)).token);
        // The tokens of concurrent readers need not follow their arrival order.
        assert.equal(new Set(tokens).size, tokens.length, "two readers have the same token");
        for (const token of tokens) assert.ok(token > last, "a reader got a smaller token than a writer before it");
        for (const reader of readers) await reader.release();
        const writer = context.claim(local, { key });
        last = (await context.acquireWithin(writer)).token;
        for (const token of tokens) assert.ok(last > token, "a writer got a smaller token than a reader before it");
        await writer.release();
      }
    },
  },
  {
    id: "shared/wakes-writer",
    title: "the last reader's release wakes the writer, whichever reader that is and whenever it releases",
    exempt: withoutShared,
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      for (let round = 0; round < 20; round++) {
        const key = context.key();
        const readers = [local, remote].map((peer) => context.claim(peer, { key, ...shared }));
        for (const reader of readers) await context.acquireWithin(reader);
        const writer = context.claim(round % 2 === 0 ? local : remote, { key });
        const serving = handledLater(acquireInTurn(context, writer));
        // In some rounds, make sure that the writer is already waiting when the readers release.
        if (round % 5 === 0) await sleep(20);
        const gone = readers.map((reader) =>
          handledLater(sleep((round % 4) * Math.random()).then(() => reader.release())),
        );
        await Promise.all(gone);
        await context.wokenWithin(context.slackMs, serving, `the lock after the last reader, in round ${round}`);
        await writer.release();
      }
    },
  },
];
