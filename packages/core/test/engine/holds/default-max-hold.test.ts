import { createLocks, type Lock, type Locks } from "@dlock/core";
import { acquireById, acquirePermits, createTicket, leader, once, runNow } from "@dlock/core/recipes";
import { expect, onTestFinished, test } from "vitest";
import { sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

const every = 86_400_000;

async function limited(): Promise<Locks> {
  const locks = await createLocks("memory:", { maxHold: 60_000 });
  onTestFinished(() => locks.close());
  return locks;
}

const hang = ({ signal }: Pick<Lock, "signal">) => new Promise((end) => signal.addEventListener("abort", end));
const isHeld = async (locks: Locks) => (await locks.inspect("k")).holders.length > 0;

test.each<[string, (locks: Locks, task: typeof hang) => Promise<unknown>]>([
  ["withLock", (locks, task) => locks.withLock("k", task)],
  ["a prefixed view", (locks, task) => locks.prefixed("p:").tryWithLock("k", task)],
  ["acquireAll", async (locks, task) => task(await locks.acquireAll(["a", "b"]))],
  ["once", (locks, task) => once(locks, "k", { every }, task)],
  ["runNow", (locks, task) => runNow(locks, "k", task)],
])("the default maxHold ends a task of %s that hangs, and the error names it", async (_, run) => {
  let reason: unknown;
  run(await limited(), (lock) => hang(lock).then(() => (reason = lock.signal.reason))).catch(() => {});
  await sleep(59_000);
  expect(reason).toBeUndefined();
  await sleep(32_000);
  expect(reason).toMatchObject({ code: "LOCK_LOST", message: expect.stringContaining("its maxHold") });
});

test("withLock names maxHold when a task that ignored its signal returns", async () => {
  const call = (await limited()).withLock("k", () => sleep(100_000));
  await expect(call).rejects.toThrow(/before its task returned: it .*its maxHold/);
});

test.each<[string, (locks: Locks) => unknown]>([
  ["a call that lifts it", (locks) => locks.acquire("k", { maxHold: Infinity })],
  [
    "a job that lifts it",
    (locks) => void once(locks, "k", { ttl: 30_000, atLeast: 0, maxHold: Infinity }, hang).catch(() => {}),
  ],
  ["a leader", (locks) => leader(locks, "k").terms().next()],
  ["a finished job", (locks) => once(locks, "k", { every }, () => {})],
  ["a ticket", async (locks) => createTicket(await locks.acquire("k"), { ttl: every })],
  ["a lock under an id", (locks) => acquireById(locks, "k", "order-1", { ttl: every })],
])("the default maxHold does not limit %s", async (_, start) => {
  const locks = await limited();
  const lost: unknown[] = [];
  locks.on("lost", ({ reason }) => lost.push(reason));
  await start(locks);
  await sleep(600_000);
  expect([await isHeld(locks), lost]).toEqual([true, []]);
});

test("the default maxHold does not limit the wait for permits", async () => {
  const locks = await limited();
  const lost: unknown[] = [];
  locks.on("lost", ({ key }) => lost.push(key));
  const blocker = await locks.acquire("k", { limit: 2, maxHold: Infinity });
  const permits = acquirePermits(locks, "k", { permits: 2, limit: 2 });
  await sleep(600_000);
  await blocker.release();
  await permits;
  expect(lost).toEqual([]);
});
