import assert from "node:assert/strict";
import type { TestContext } from "../../context/context.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { nameInFailure } from "../../context/assertions.js";
import type { Peer } from "../../harness/harness.js";
import { sleep } from "../../time/clock.js";

/** Tests of different configurations that refer to the same locks. */
export const names: readonly ConformanceTest[] = [
  {
    id: "names/aliases",
    title: "two configurations that refer to the same locks exclude each other, or one of them is rejected",
    needs: ["aliases"],
    async run(context) {
      for (const { title, open } of context.harness.aliases ?? []) {
        await nameInFailure(title, async () => {
          const [first, second] = [await openIfAccepted(context, open[0]), await openIfAccepted(context, open[1])];
          assert.ok(first ?? second, "both were refused");
          // Rejecting one configuration is also correct, because the two then cannot both hold a lock.
          if (!first || !second) return;
          await assertExcludes(context, first, second);
          await assertExcludes(context, second, first);
          await contend(context, [first, second]);
        });
      }
    },
  },
];

/** Opens a peer and checks that it can hold a lock. Resolves with `undefined` if the configuration is rejected. */
async function openIfAccepted(context: TestContext, open: () => Promise<Peer>): Promise<Peer | undefined> {
  try {
    const peer = await context.peer(open);
    const claim = context.claim(peer, { key: context.key() });
    await context.acquireWithin(claim, 2 * context.ttl + context.slackMs);
    await claim.release();
    return peer;
  } catch (error) {
    if (isRefusal(error)) return undefined;
    throw error;
  }
}

/**
 * Returns true for an error that asks the user to change the configuration: `LOCK_CONFIG`, or a non-retryable
 * `LOCK_BACKEND`.
 */
function isRefusal(error: unknown): boolean {
  if (typeof error !== "object" || error === null || !("code" in error)) return false;
  if (error.code === "LOCK_BACKEND") return !("retryable" in error) || error.retryable !== true;
  return error.code === "LOCK_CONFIG";
}

/** Asserts that a lock held by `first` excludes `second`, and that `second` gets it next, with a larger token. */
async function assertExcludes(context: TestContext, first: Peer, second: Peer): Promise<void> {
  const key = context.key();
  const holder = context.claim(first, { key });
  const { token } = await context.acquireWithin(holder);
  await context.assertTaken(second, key);
  const waiter = context.claim(second, { key });
  assert.equal(await context.tryAcquire(waiter), undefined, "a held lock was granted to another claim");
  await holder.release();
  const next = await context.acquireWithin(waiter, context.deadWaiterMs + context.slackMs, "a released lock");
  assert.ok(next.token > token, `the next token, ${next.token}, is not larger than ${token}`);
  await context.assertTaken(first, key);
  await waiter.release();
  await context.assertFree(first, key, context.deadWaiterMs + context.slackMs);
}

/**
 * Adds contention. If a name's meaning depends on the connection, the first few calls may all have used the right
 * connection by chance.
 */
async function contend(context: TestContext, peers: readonly Peer[]): Promise<void> {
  const key = context.key();
  const all = await Promise.all(peers.map((peer) => context.locks(peer)));
  let inside = 0;
  const work = async (locks: (typeof all)[number]): Promise<void> => {
    for (let round = 0; round < 5; round++) {
      await locks.withLock(key, async () => {
        inside += 1;
        assert.equal(inside, 1, "two critical sections overlap");
        await sleep(2);
        inside -= 1;
      });
    }
  };
  const done = Promise.all(all.flatMap((locks) => [work(locks), work(locks)]));
  await context.within(3_000 + 25 * context.slackMs, done, "all sections");
}
