import { createLocks } from "@dlock/core";
import { expect, test } from "vitest";
import { faulty, never, sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

test("a lock survives when all renewals vanish for 18 of its last 20 seconds", async () => {
  const silentUntil = performance.now() + 28_000;
  await using locks = await createLocks(
    faulty({ renew: (inner) => (performance.now() < silentUntil ? never() : inner()) }),
  );
  const lock = await locks.acquire("k");
  await sleep(60_000);
  expect(await lock.release()).toBe(true);
});

test("extend succeeds although its first two requests go to dead connections", async () => {
  let requests = 0;
  await using locks = await createLocks(faulty({ renew: (inner) => (++requests <= 2 ? never() : inner()) }));
  const lock = await locks.acquire("k", { autoRenew: false });
  await lock.extend(60_000);
  await sleep(50_000);
  expect(await lock.release()).toBe(true);
  expect(requests).toBe(3);
});

test("a slow reply is no failure, and a backend that is known to be slow gets no more copies", async () => {
  let [requests, failures] = [0, 0];
  const renew = (inner: () => Promise<boolean>): Promise<boolean> => {
    requests += 1;
    return sleep(5_000).then(() => inner());
  };
  await using locks = await createLocks(faulty({ renew }), { on: { renewFailed: () => failures++ } });
  await locks.acquire("k");
  await sleep(59_000);
  expect({ requests, failures }).toEqual({ requests: 6, failures: 0 });
});

test("a stalled renewal that takes effect after its copy and a longer extend gives no second holder", async () => {
  const stalled = Promise.withResolvers<void>();
  let requests = 0;
  const renew = (inner: () => Promise<boolean>): Promise<boolean> => {
    requests += 1;
    if (requests === 1) return stalled.promise.then(() => inner()).then(() => never());
    return requests <= 3 ? inner() : never();
  };
  await using locks = await createLocks(faulty({ renew }), { on: { warning() {} } });
  const lock = await locks.acquire("k");
  await sleep(14_000);
  expect(requests).toBe(2);
  await lock.extend(600_000);
  stalled.resolve();
  await locks.acquire("k");
  expect(lock.signal.aborted).toBe(true);
});

test("the holds of one key are renewed together, whenever they began", async () => {
  const times: number[] = [];
  await using locks = await createLocks("memory:", { on: { renewed: () => times.push(performance.now()) } });
  for (let count = 0; count < 5; count++) {
    await locks.acquire("k", { mode: "shared" });
    await sleep(1_700);
  }
  await sleep(25_000);
  expect(times).toHaveLength(15);
  expect(new Set(times).size).toBe(3);
});

test("expireIn takes effect although the copies of a renewal hang until the lease has run out", async () => {
  let isSilent = true;
  const renew = async (inner: () => Promise<boolean>): Promise<boolean> => {
    if (!isSilent) return sleep(400).then(() => inner());
    await sleep(10_000);
    throw new Error("The request timed out.");
  };
  await using locks = await createLocks(faulty({ renew }));
  const lock = await locks.acquire("k", { ttl: 24_000 });
  await sleep(15_500);
  isSilent = false;
  expect(await lock.expireIn(600_000)).toBe(true);
  await sleep(500_000);
  expect(await locks.tryAcquire("k")).toBeUndefined();
});
