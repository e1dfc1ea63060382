import { createLocks, LockBackendError, type Locks } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import {
  acquireById,
  once,
  releaseById,
  runNow,
  streamWithLock,
  striped,
  withLocks,
  withPermits,
} from "@dlock/core/recipes";
import { describe, expect, test } from "vitest";
import { faulty, never, sleep, stall, useVirtualTime } from "../support.js";

useVirtualTime();

const task = () => {};
const brief = { waitTimeout: 2_000 };
const quiet = { on: { warning() {} } };

function openSilent(): Promise<Locks> {
  const claim = () => ({
    tryAcquire: never<undefined>,
    transfer: never<undefined>,
    renew: never<boolean>,
    release: async () => {},
  });
  return createLocks({ ...memoryProvider(), claim, inspect: never }, quiet);
}

describe.each<[string, (locks: Locks) => Promise<unknown>]>([
  ["withLock", (locks) => locks.withLock("k", task)],
  ["acquire with a waitTimeout", (locks) => locks.acquire("k", brief)],
  ["tryAcquire", (locks) => locks.tryAcquire("k")],
  ["withLocks", (locks) => withLocks(locks, ["k", "l"], brief, task)],
  ["withPermits", (locks) => withPermits(locks, "k", { permits: 2, limit: 2 }, task)],
  ["withAnyStripe", (locks) => striped(locks, "k", 2).withAnyStripe(brief, task)],
  ["streamWithLock", (locks) => streamWithLock(locks, "k", () => new Response())],
  ["once", (locks) => once(locks, "k", { every: 60_000 }, task)],
  ["runNow", (locks) => runNow(locks, "k", task)],
  ["acquireById", (locks) => acquireById(locks, "k", "id", { ttl: 1_000 })],
  ["releaseById", (locks) => releaseById(locks, "k", "id")],
  ["inspect", (locks) => locks.inspect("k")],
  ["forceRelease", (locks) => locks.forceRelease("k", { any: true })],
])("the error of %s", (_, call) => {
  test("shows its caller in an outage, and no pause", async () => {
    await using locks = await openSilent();
    async function shipOrder() {
      await call(locks);
    }
    const error = (await shipOrder().catch((reason: unknown) => reason)) as LockBackendError;
    expect(error.code).toBe("LOCK_BACKEND");
    expect(error.stack).toContain("shipOrder");
    expect(error.message).not.toContain("paused");
  });

  test("names a pause of the process", async () => {
    await using locks = await openSilent();
    setTimeout(() => stall(40_000), 1);
    await expect(call(locks)).rejects.toThrow("this process was paused");
  });
});

test("calls that fail for the same reason each get their own stack", async () => {
  const denied = new LockBackendError("denied", { noEffect: true, cause: new Error("NOPERM") });
  await using locks = await createLocks(faulty({ tryAcquire: () => sleep(1).then(() => Promise.reject(denied)) }));
  const ship = async () => void (await locks.acquire("k"));
  const bill = async () => void (await locks.acquire("k"));
  const errors = await Promise.all([ship, bill].map((call) => call().catch((error: Error) => error)));
  expect(errors).toStrictEqual([denied, denied]);
  expect(errors.map((error) => /\b(?:ship|bill)\b/.exec(error!.stack!)?.[0])).toEqual(["ship", "bill"]);
});

test.each([700, 3_000, 12_000, 35_000])("no error names a pause if a connection fails every %i ms", async (failMs) => {
  let connection: Promise<never> | undefined;
  const send = (): Promise<never> => {
    connection ??= sleep(failMs).then(() => {
      connection = undefined;
      throw new LockBackendError("no reply", { retryable: true });
    });
    return connection;
  };
  await using locks = await createLocks(faulty({ tryAcquire: send }), quiet);
  const pick = <Value>(...values: Value[]) => values[Math.floor(Math.random() * values.length)];
  const calls: Promise<string | void>[] = [];
  for (let count = 0; count < 300; count++) {
    const options = { waitTimeout: pick(undefined, 0, 2_000, 20_000), backendTimeout: pick(1_000, 10_000) };
    calls.push(locks.withLock(`k${pick(0, count % 20, count)}`, options, task).catch((error: Error) => error.message));
    await sleep(300);
  }
  expect((await Promise.all(calls)).filter((message) => message!.includes("paused"))).toEqual([]);
});

test("a lock that expires in a pause says so", async () => {
  await using locks = await createLocks("memory:");
  await expect(locks.withLock("k", () => stall(40_000))).rejects.toThrow("because this process was paused");
});

test.each<[string, (locks: Locks) => Promise<unknown>]>([
  ["acquire", (locks) => locks.acquire("k")],
  ["tryAcquire", (locks) => locks.tryAcquire("k")],
  ["acquireAll", (locks) => locks.acquireAll(["k", "l"])],
])("%s gets a free key of memory:, whenever the process stalls", async (_, call) => {
  for (const stallMs of [80, 20_000, 40_000]) {
    for (let moment = 0; moment < 20; moment++) {
      await using locks = await createLocks("memory:", { ...quiet, waitTimeout: 50 });
      const acquiring = call(locks);
      for (let turn = 0; turn < moment; turn++) await Promise.resolve();
      stall(stallMs);
      expect(await acquiring).toBeDefined();
    }
  }
});
