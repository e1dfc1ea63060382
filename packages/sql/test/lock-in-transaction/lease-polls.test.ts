import { expect, test } from "vitest";
import { useVirtualTime } from "../../../core/test/support.js";
import type { TransactionRunner } from "../../src/executors/transaction-runner.js";
import { leaseLockInTransaction } from "../../src/families/postgres/statements/in-transaction-locks.js";
import { tryLockDirectly } from "../../src/lock-in-transaction/steps/direct-lock.js";
import type { TransactionWait } from "../../src/lock-in-transaction/steps/lock-attempts.js";

useVirtualTime();

/** Counts the polls of a transaction that waits two seconds for a lease whose holders follow each other without a gap. */
async function pollsBehind(holdMs: number): Promise<number> {
  const [start, waitTimeout] = [performance.now(), 2_000];
  let polls = 0;
  const rows = async () => {
    polls += 1;
    return [{ holder: `claim ${Math.floor((performance.now() - start) / holdMs)}` }];
  };
  const trx = { outermost: {}, rows, count: async () => 0 } as unknown as TransactionRunner;
  const wait = { key: "k", table: "t", waitTimeout, deadline: start + waitTimeout } as TransactionWait;
  const locking = tryLockDirectly(trx, wait, async () => leaseLockInTransaction("t", "k"));
  await expect(locking).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
  return polls;
}

test("on PostgreSQL, a transaction polls a hot key eight times as often, because a turn frees it that seldom", async () => {
  const behindOneHold = await pollsBehind(60_000);
  expect(behindOneHold).toBeLessThan(85);
  expect(await pollsBehind(2)).toBeGreaterThan(8 * behindOneHold);
  expect(await pollsBehind(500)).toBeLessThan(2 * behindOneHold);
});
