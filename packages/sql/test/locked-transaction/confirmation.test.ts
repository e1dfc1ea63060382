import { createLocks, type LockProvider } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { allowNestedTransactions, lockedTransaction } from "@dlock/sql";
import { beforeEach, expect, test, vi } from "vitest";
import { sleep, useVirtualTime } from "../../../core/test/support.js";

useVirtualTime();
// The check for an outer transaction waits in real time, during which virtual time would run ahead.
beforeEach(() => allowNestedTransactions());

/** `renew` replaces the backend's reply to a renewal. */
async function setUp(renew: (ttl: number) => Promise<boolean>) {
  const inner = memoryProvider();
  const spy = vi.fn(renew);
  const provider: LockProvider = {
    guarantees: inner.guarantees,
    claim: (request) => Object.assign(inner.claim(request), { renew: spy }),
  };
  const commit = vi.fn();
  const database = { transaction: (scope: (trx: object) => Promise<unknown>) => scope({}).then(commit) };
  const locks = await createLocks(provider, { on: { warning() {} } });
  const run = (taskMs: number, options = {}) => lockedTransaction(locks, database, "key", options, () => sleep(taskMs));
  return { run, commit, renew: spy };
}

test("a transaction is rolled back if the backend has forgotten its lock", async () => {
  const { run, commit } = await setUp(async () => false);
  await expect(run(1_000)).rejects.toMatchObject({ code: "LOCK_LOST", transactionOutcome: "rolled-back" });
  expect(commit).not.toHaveBeenCalled();
});

test("a short task sends no renewal, and a longer one sends one", async () => {
  const { run, renew } = await setUp(async () => true);
  await run(40);
  expect(renew).not.toHaveBeenCalled();
  await run(60);
  expect(renew).toHaveBeenCalledOnce();
});

test("the lease decides if the backend does not answer", async () => {
  const { run, commit } = await setUp(() => sleep(5_000).then(() => true));
  const committed = run(1_000);
  await sleep(1_300);
  expect(commit).toHaveBeenCalledOnce();
  await committed;
});

test("the confirmation does not rescue a lease that has less than the margin left", async () => {
  const { run } = await setUp(async () => true);
  await expect(run(3_500, { ttl: 4_000, autoRenew: false })).rejects.toMatchObject({
    transactionOutcome: "rolled-back",
  });
});
