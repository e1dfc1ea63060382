import assert from "node:assert/strict";
import type { AcquireOptions } from "@dlock/core";
import type { LawContext } from "../../context/law-context.js";
import type { Law } from "../../context/law.js";
import { handledLater, settledWithin, until } from "../../time/deadlines.js";

/** Tests of `Locks.forceRelease` and of the provider methods that it uses, `revoke` and `evict`. */
export const forcedRelease: readonly Law[] = [
  {
    id: "force/told-first",
    title: "a forced release notifies the holder first, and the lock is free once the holder releases it",
    offer: "revoke",
    async run(context) {
      const { key, there, operator, lock, shown } = await held(context, { ttl: 3 * context.ttl });
      const forced = handledLater(operator.forceRelease(key, { fencingToken: shown, grace: context.longTtl }));
      await until(() => lock.signal.aborted, lock.ttl / 3 + 2 * context.slack, "the abort of the holder's signal");
      assert.equal(
        (lock.signal.reason as { readonly revoked?: boolean }).revoked,
        true,
        "the abort reason is not marked as revoked",
      );
      await context.assertTaken(there, key);
      await lock.release();
      await context.assertFree(there, key);
      const { ended, certain } = await settledWithin(250 + 2 * context.slack, forced, "forceRelease");
      assert.deepEqual([ended.map(({ owner }) => owner), certain], [["the holder"], true]);
    },
  },
  {
    id: "force/other-token",
    title: "a forced release with an earlier hold's token does not affect the current hold",
    offer: "revoke",
    async run(context) {
      const { key, there, holder, operator, lock: earlier, shown } = await held(context, {});
      await earlier.release();
      const lock = await holder.acquire(key, { ttl: 2 * context.ttl });
      const { ended, certain } = await operator.forceRelease(key, { fencingToken: shown });
      assert.deepEqual(ended, []);
      const present = await there.provider.inspect?.(key, { keepTokens: true });
      assert.ok(certain || present?.holders.some(({ tokenMayDiffer }) => tokenMayDiffer), "the result is not certain");
      // Simulate requests that arrive late.
      await there.provider.revoke?.(key, shown);
      await there.provider.evict?.(key, shown);
      await lock.extend();
      await context.assertTaken(there, key);
      await lock.extend();
    },
  },
  {
    id: "force/one-reader",
    title: "a forced release of one reader does not affect the other readers",
    offer: "revoke",
    exempt: ({ modes }) => (modes.includes("shared") ? undefined : "modes: no shared"),
    async run(context) {
      const { key, there, holder, operator, lock, shown } = await held(context, {
        mode: "shared",
        ttl: 3 * context.ttl,
      });
      const other = await holder.acquire(key, { mode: "shared", owner: "another reader" });
      lock.signal.addEventListener("abort", () => {
        void lock.release();
      });
      const forced = operator.forceRelease(key, { fencingToken: shown, grace: context.longTtl });
      await settledWithin(lock.ttl / 3 + 250 + 2 * context.slack, forced, "forceRelease");
      await other.extend();
      const { holders } = await operator.inspect(key);
      assert.deepEqual(
        holders.map(({ owner }) => owner),
        ["another reader"],
      );
      await other.release();
      await context.assertFree(there, key);
    },
  },
  {
    id: "force/silent-holder",
    title: "an unresponsive holder is evicted after the grace period, and the result is reported as uncertain",
    offer: "evict",
    async run(context) {
      const [here, there] = [await context.peer(), await context.peer()];
      const operator = await context.locks(there);
      for (const mode of context.harness.guarantees.modes.filter((supported) => supported !== "semaphore")) {
        const key = context.key();
        const { token } = await context.acquireWithin(context.claim(here, { key, mode }));
        const { ended, certain } = await operator.forceRelease(key, { any: true, grace: 20 });
        assert.equal(ended.length, 1);
        // A session that consists of several members renews them automatically, so it may notice the revocation.
        if (context.harness.guarantees.alive === "lease") assert.equal(certain, false);
        assert.ok((await context.assertFree(there, key)) > token);
      }
    },
  },
];

/** Acquires a lock in one peer. `shown` is its token as another peer sees it through `inspect`. */
async function held(context: LawContext, options: AcquireOptions) {
  const [here, there] = [await context.peer(), await context.peer()];
  const [holder, operator] = [await context.locks(here, { owner: "the holder" }), await context.locks(there)];
  const key = context.key();
  const lock = await holder.acquire(key, options);
  const [status] = (await operator.inspect(key)).holders;
  assert.ok(status !== undefined, "inspect shows no holder");
  return { key, there, holder, operator, lock, shown: status.fencingToken };
}
