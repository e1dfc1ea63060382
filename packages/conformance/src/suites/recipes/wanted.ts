import assert from "node:assert/strict";
import type { AcquireOptions, Locks } from "@dlock/core";
import { wantedSignal } from "@dlock/core/recipes";
import type { ConformanceTest } from "../../context/conformance-test.js";
import type { TestContext } from "../../context/context.js";
import { sleep } from "../../time/clock.js";
import { handledLater } from "../../time/deadlines.js";
import { untilContended } from "../../context/observations.js";

const intervalMs = 20;

/** Conformance tests for `wantedSignal`. */
export const wanted: readonly ConformanceTest[] = [
  {
    id: "wanted/signal",
    title: "a holder learns that another caller waits and keeps its lock, or is told that waiters are not reported",
    offer: "inspect",
    async run(context) {
      const { modes, order } = context.harness.guarantees;
      const peer = await context.peer();
      const local = await context.locks(peer, { ttl: context.longTtlMs });
      const remote = await context.locks(await context.peer(), { ttl: context.longTtlMs });
      const cases: { readonly waiter: Locks; readonly held: AcquireOptions }[] = [
        { waiter: remote, held: {} },
        { waiter: local, held: {} },
      ];
      if (modes.includes("shared")) cases.push({ waiter: remote, held: { mode: "shared" } });
      if (modes.includes("semaphore")) cases.push({ waiter: remote, held: { limit: 2 } });
      for (const { waiter, held } of cases) {
        const key = context.key();
        if (peer.provider.reportsWaiters?.(key, held.limit ?? 1) ?? order === "fifo") {
          await assertSignalled(context, key, local, held, waiter);
        } else {
          await local.withLock(key, held, (lock) => assert.throws(() => wantedSignal(lock), { code: "LOCK_CONFIG" }));
        }
      }
    },
  },
];

async function assertSignalled(
  context: TestContext,
  key: string,
  holder: Locks,
  held: AcquireOptions,
  waiter: Locks,
): Promise<void> {
  const { limit = 1 } = held;
  const lock = await holder.acquire(key, held);
  for (let taken = 1; taken < limit; taken++) await holder.acquire(key, held);
  const signal = wantedSignal(lock, { interval: intervalMs });
  await sleep(3 * intervalMs);
  assert.ok(!signal.aborted, "the signal aborted although nobody was waiting");
  const refused = untilContended(waiter, lock);
  // The wait ends when the test closes its locks. Other tests cover the hand-off.
  void handledLater(waiter.acquire(key, { limit }));
  await context.within(2_000 + context.slackMs, refused, "the contended event");
  await context.until(
    () => signal.aborted,
    1_000 + context.slackMs,
    `the signal of a hold with ${JSON.stringify(held)}`,
  );
  lock.throwIfLost();
}
