import assert from "node:assert/strict";
import type { AcquireOptions } from "@dlock/core";
import type { TestContext } from "../../context/context.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { assertKeepsOut } from "../../context/observations.js";
import { acquireInTurn } from "../../context/waiting-claims.js";
import type { Peer } from "../../harness/harness.js";
import { sleep } from "../../time/clock.js";
import { handledLater } from "../../time/deadlines.js";

/** Tests of `Locks.forceRelease` and of the provider methods that it uses, `revoke` and `evict`. */
export const forcedRelease: readonly ConformanceTest[] = [
  {
    id: "force/told-first",
    title: "a forced release notifies the holder first, and the lock is free once the holder releases it",
    offer: "revoke",
    async run(context) {
      const { key, remote, operator, lock, shown } = await setUpHold(context, { ttl: 3 * context.ttl });
      const forced = handledLater(operator.forceRelease(key, { fencingToken: shown, grace: context.longTtlMs }));
      await context.until(
        () => lock.signal.aborted,
        lock.ttl / 3 + 2 * context.slackMs,
        "the abort of the holder's signal",
      );
      assert.equal(
        (lock.signal.reason as { readonly revoked?: boolean }).revoked,
        true,
        "the abort reason is not marked as revoked",
      );
      await context.assertTaken(remote, key);
      await lock.release();
      await context.assertFree(remote, key);
      const { ended, certain } = await context.within(250 + 2 * context.slackMs, forced, "forceRelease");
      assert.deepEqual([ended.map(({ owner }) => owner), certain], [["the holder"], true]);
    },
  },
  {
    id: "force/other-token",
    title: "a forced release with an earlier hold's token does not affect the current hold",
    offer: "revoke",
    async run(context) {
      const { key, remote, holder, operator, lock: earlier, shown } = await setUpHold(context, {});
      await earlier.release();
      const lock = await holder.acquire(key, { ttl: 2 * context.ttl });
      const isAmbiguous = async (): Promise<boolean> => {
        const status = await remote.provider.inspect?.(key, { keepTokens: true, knownTokens: [shown] });
        return status?.holders.some(({ tokenMayDiffer }) => tokenMayDiffer) === true;
      };
      // A quorum's token is ambiguous until its slowest member has joined the hold.
      const wasAmbiguous = await isAmbiguous();
      const { ended, certain } = await operator.forceRelease(key, { fencingToken: shown });
      assert.deepEqual(ended, []);
      assert.ok(certain || wasAmbiguous || (await isAmbiguous()), "the result is not certain");
      // Simulate requests that arrive late.
      await remote.provider.revoke?.(key, shown);
      await remote.provider.evict?.(key, shown);
      await lock.extend();
      await assertKeepsOut(lock, operator);
      await lock.extend();
    },
  },
  {
    id: "force/one-reader",
    title: "a forced release of one reader does not affect the other readers",
    offer: "revoke",
    exempt: ({ modes }) => (modes.includes("shared") ? undefined : "modes: no shared"),
    async run(context) {
      const { key, remote, holder, operator, lock, shown } = await setUpHold(context, {
        mode: "shared",
        ttl: 3 * context.ttl,
      });
      const other = await holder.acquire(key, { mode: "shared", owner: "another reader" });
      lock.signal.addEventListener("abort", () => {
        void lock.release();
      });
      const forced = operator.forceRelease(key, { fencingToken: shown, grace: context.longTtlMs });
      await context.within(lock.ttl / 3 + 250 + 2 * context.slackMs, forced, "forceRelease");
      await other.extend();
      const { holders } = await operator.inspect(key);
      assert.deepEqual(
        holders.map(({ owner }) => owner),
        ["another reader"],
      );
      await other.release();
      await context.assertFree(remote, key);
    },
  },
  {
    id: "force/silent-holder",
    title: "an unresponsive holder is evicted after the grace period, and the result is reported as uncertain",
    offer: "evict",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const operator = await context.locks(remote);
      for (const mode of context.harness.guarantees.modes.filter((supported) => supported !== "semaphore")) {
        const key = context.key();
        const { token } = await context.acquireWithin(context.claim(local, { key, mode }));
        const { ended, certain } = await operator.forceRelease(key, { any: true, grace: 20 });
        assert.equal(ended.length, 1);
        // A session that consists of several members renews them automatically, so it may notice the revocation.
        if (context.harness.guarantees.alive === "lease") assert.equal(certain, false);
        assert.ok((await context.assertFree(remote, key)) > token);
      }
    },
  },
  {
    id: "force/eviction-wakes",
    title: "an eviction wakes a waiter",
    offer: ["evict", "inspect", "waitTurn"],
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      await context.acquireWithin(context.claim(local, { key, owner: "the holder" }));
      const waiting = handledLater(acquireInTurn(context, context.claim(remote, { key })));
      // The first turns may be early, as while the waiter subscribes, and would find the lock without a wake-up.
      await sleep(context.slackMs);
      await evict(local, key, "the holder");
      await context.wokenWithin(context.slackMs, waiting, "the waiter");
    },
  },
  {
    id: "force/evicts-one",
    title: "an eviction ends only the hold that it names, and leaves the other holders and the waiters",
    offer: ["evict", "inspect"],
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const operator = await context.locks(remote);
      const { modes, order } = context.harness.guarantees;
      const accesses = { exclusive: {}, shared: { mode: "shared" }, semaphore: { limit: 2 } } as const;
      for (const mode of modes) {
        const request = { key: context.key(), ...accesses[mode] };
        const { key } = request;
        const others = mode === "exclusive" ? [] : ["another holder"];
        for (const owner of ["the holder", ...others]) {
          await context.acquireWithin(context.claim(local, { ...request, owner }));
        }
        // Only a queue promises to remember a waiter, and the order shows whether it did.
        const hasQueue = mode === "exclusive" && order === "fifo";
        const [first, second] = [context.claim(remote, { key }), context.claim(remote, { key })];
        for (const waiter of hasQueue ? [first, second] : []) assert.equal(await context.tryAcquire(waiter), undefined);
        await evict(remote, key, "the holder");
        if (hasQueue) {
          await context.assertStaysBehind(second, "a waiter overtook an earlier waiter after an eviction");
          await context.acquireWithin(first);
        } else {
          const { holders } = await operator.inspect(key);
          assert.deepEqual(
            holders.map(({ owner }) => owner),
            others,
            `the eviction of one ${mode} hold left the wrong holders`,
          );
        }
      }
    },
  },
];

async function evict({ provider }: Peer, key: string, owner: string): Promise<void> {
  const status = await provider.inspect?.(key, { keepTokens: true });
  const holder = status?.holders.find((candidate) => candidate.owner === owner);
  assert.ok(holder !== undefined, "inspect does not show the holder");
  await provider.evict?.(key, holder.fencingToken);
}

/** Acquires a lock in one peer. `shown` is its token as another peer sees it through `inspect`. */
async function setUpHold(context: TestContext, options: AcquireOptions) {
  const [local, remote] = [await context.peer(), await context.peer()];
  const [holder, operator] = [await context.locks(local, { owner: "the holder" }), await context.locks(remote)];
  const key = context.key();
  const lock = await holder.acquire(key, options);
  const [status] = (await operator.inspect(key)).holders;
  lock.throwIfLost();
  assert.ok(status !== undefined, "inspect shows no holder");
  return { key, remote, holder, operator, lock, shown: status.fencingToken };
}
