import assert from "node:assert/strict";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { sleep } from "../../time/clock.js";

/** Tests of mutual exclusion. */
export const exclusion: readonly ConformanceTest[] = [
  {
    id: "exclusion/one-holder",
    title: "while one claim holds a key, every other claim is refused",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      await context.acquireWithin(context.claim(local, { key }));
      for (const peer of [local, remote]) {
        for (const join of [false, true]) {
          const other = context.claim(peer, { key, join });
          assert.equal(await context.tryAcquire(other), undefined);
          await other.release();
        }
      }
    },
  },
  {
    id: "exclusion/first-use",
    title: "when many claims race for a new key, exactly one gets it and none throws",
    async run(context) {
      const peers = [await context.peer(), await context.peer(), await context.peer(), await context.peer()];
      for (let round = 0; round < 5; round++) {
        const key = context.key();
        const claims = peers.flatMap((peer) => [0, 1, 2, 3].map(() => context.claim(peer, { key })));
        const tokens = await Promise.all(claims.map((claim) => context.tryAcquire(claim)));
        assert.equal(tokens.filter((token) => token !== undefined).length, 1);
        await Promise.all(claims.map((claim) => claim.release()));
      }
    },
  },
  {
    id: "exclusion/crowd",
    title: "claims of several processes that contend for a key never hold it at the same time",
    async run(context) {
      const key = context.key();
      const peers = [await context.peer(), await context.peer(), await context.peer()];
      const rounds = 4;
      let inside = 0;
      let stock = peers.length * 3 * rounds;
      const contend = async (peer: (typeof peers)[number]): Promise<void> => {
        for (let round = 0; round < rounds; round++) {
          const claim = context.claim(peer, { key });
          await context.acquireWithin(claim, 10_000 + 100 * context.slackMs);
          inside += 1;
          assert.ok(inside === 1, "two claims held the key at the same time");
          const read = stock;
          await sleep(1);
          stock = read - 1;
          inside -= 1;
          await claim.release();
        }
      };
      await Promise.all(peers.flatMap((peer) => [contend(peer), contend(peer), contend(peer)]));
      assert.equal(stock, 0);
    },
  },
  {
    id: "exclusion/sections",
    title: "the withLock critical sections of several processes never overlap",
    async run(context) {
      const key = context.key();
      const sellers = await Promise.all([0, 1, 2, 3].map(async () => context.locks(await context.peer())));
      let stock = sellers.length * 2 * 3;
      const sell = async (seller: (typeof sellers)[number]): Promise<void> => {
        for (let round = 0; round < 3; round++) {
          await seller.withLock(key, async () => {
            const read = stock;
            await sleep(1);
            stock = read - 1;
          });
        }
      };
      const sold = Promise.all(sellers.flatMap((seller) => [sell(seller), sell(seller)]));
      await context.within(10_000 + 50 * context.slackMs, sold, "all sections");
      assert.equal(stock, 0);
    },
  },
  {
    id: "exclusion/remembered-hold",
    title: "a claim whose hold expired does not report holding the lock once another claim holds it",
    needsExpiry: true,
    async run(context) {
      const key = context.key();
      const [peer, other] = [await context.expiringPeer(), await context.peer()];
      const stale = context.claim(peer, { key, ttl: context.ttl });
      await context.acquireWithin(stale);
      context.simulateCrash(peer);
      const next = context.claim(other, { key });
      await context.acquireWithin(next, context.lifetimeMs(stale) + context.slackMs);
      context.recover(peer);
      assert.equal(await context.reportsHold(stale), false, "two claims report that they hold the lock");
    },
  },
  {
    id: "exclusion/late-waker",
    title: "a waiter that missed its turn does not report holding the lock once another claim holds it",
    needsExpiry: true,
    async run(context) {
      const key = context.key();
      const [peer, other] = [await context.expiringPeer(), await context.peer()];
      const first = context.claim(other, { key });
      await context.acquireWithin(first);
      const sleeper = context.claim(peer, { key, ttl: context.ttl });
      assert.equal(await context.tryAcquire(sleeper), undefined);
      const woken = sleeper.waitTurn?.(AbortSignal.timeout(context.slackMs));
      await first.release();
      await woken;
      context.simulateCrash(peer);
      const next = context.claim(other, { key });
      await context.acquireWithin(next, Math.max(context.deadWaiterMs, context.lifetimeMs(sleeper)) + context.slackMs);
      context.recover(peer);
      assert.equal(await context.reportsHold(sleeper), false, "two claims report that they hold the lock");
    },
  },
  {
    id: "exclusion/independent-keys",
    title: "holds on different keys are independent",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const [one, two, three] = [context.key(), context.key(), context.key()];
      const first = context.claim(local, { key: one });
      await context.acquireWithin(first);
      await context.acquireWithin(context.claim(local, { key: two }));
      await context.acquireWithin(context.claim(remote, { key: three }));
      await first.release();
      await context.assertTaken(remote, two);
      await context.assertTaken(local, three);
      await context.assertFree(remote, one);
    },
  },
];
