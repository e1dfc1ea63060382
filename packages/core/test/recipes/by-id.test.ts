import { createLocks } from "@dlock/core";
import { migrate, quorum } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { acquireById, extendById, inspectById, releaseById } from "@dlock/core/recipes";
import { expect, onTestFinished, test } from "vitest";
import { useOwnTime } from "../support.js";
import { FaultyTransfers, sleep } from "./faulty-transfers.js";

useOwnTime();

const minute = { ttl: 60_000 };

async function setUp() {
  const backend = new FaultyTransfers();
  const locks = await createLocks(backend.provider, { owner: "web", on: { warning() {} } });
  onTestFinished(() => locks.close());
  return { backend, locks };
}

test("the lock lasts for exactly its ttl, however often it is inspected", async () => {
  const { locks } = await setUp();
  const { fencingToken } = await acquireById(locks.prefixed("a:"), "k", "id", minute);
  await sleep(59_998);
  expect(await inspectById(locks, "a:k", "id")).toMatchObject({ fencingToken, expiresIn: 2 });
  await sleep(3);
  expect(await inspectById(locks, "a:k", "id")).toBeUndefined();
  expect(await extendById(locks, "a:k", "id", minute)).toBe(false);
});

test("the stored names derive from the id in a way that every version must keep", async () => {
  const { backend, locks } = await setUp();
  const ticketIds = new Set<unknown>();
  backend.always = ({ toTicket }) => void ticketIds.add(toTicket);
  await acquireById(locks, "k", "checkout-7", minute);
  expect([...ticketIds]).toEqual(["7232b8d178752ec2e9ec4cd526576511"]);
  expect((await locks.inspect("k")).holders).toMatchObject([{ owner: "id 21b69d7c2f7c35bc78a387f1d67fecd1 from web" }]);
});

test("acquiring again under the same id keeps the token, and only ever lengthens the lock", async () => {
  const { locks } = await setUp();
  const first = await acquireById(locks, "k", "id", { ttl: 1_000 });
  expect(JSON.stringify(first)).toBe(`{"fencingToken":"${first.fencingToken}","isNew":true}`);
  expect(await acquireById(locks, "k", "id", minute)).toEqual({ ...first, isNew: false });
  await acquireById(locks, "k", "id", { ttl: 10, waitTimeout: 0 });
  expect(await inspectById(locks, "k", "id")).toMatchObject({ expiresIn: 60_000 });
});

test("calls that wait under the same id share the lock that the first of them gets", async () => {
  const { locks } = await setUp();
  await acquireById(locks, "k", "other", { ttl: 2_000 });
  const results = await Promise.all([1, 2, 3].map(() => acquireById(locks, "k", "id", minute)));
  expect(results.map(({ isNew }) => isNew)).toEqual([true, false, false]);
  expect(new Set(results.map(({ fencingToken }) => fencingToken)).size).toBe(1);
  await sleep(10);
  expect((await locks.inspect("k")).waiters).toEqual([]);
});

test("a wait ends at waitTimeout or with its signal, and sends nothing afterwards", async () => {
  const { backend, locks } = await setUp();
  await locks.acquire("k");
  for (const waitTimeout of [0, 3_000]) {
    backend.next = ["slow"];
    const startedAt = performance.now();
    const call = acquireById(locks, "k", "id", { ...minute, waitTimeout });
    await expect(call).rejects.toMatchObject({ code: "LOCK_TIMEOUT", waitTimeout, holder: "web" });
    expect(performance.now() - startedAt).toBeCloseTo(Math.max(1_000, waitTimeout), -1);
  }
  const controller = new AbortController();
  setTimeout(() => controller.abort("stop"), 500);
  await expect(acquireById(locks, "k", "id", { ...minute, signal: controller.signal })).rejects.toBe("stop");
  backend.next = ["down"];
  await sleep(20_000);
  expect(backend.next).toEqual(["down"]);
});

test("a call gives up at backendTimeout as acquire does, and its retry finds the lock after the outage", async () => {
  const { backend, locks } = await setUp();
  const first = await acquireById(locks, "k", "id", minute);
  backend.goDown(15_000);
  await expect(acquireById(locks, "k", "id", minute)).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
  expect(await acquireById(locks, "k", "id", minute)).toEqual({ ...first, isNew: false });
});

test("an unconfirmed acquisition is not cleaned up, so the retry keeps its lock", async () => {
  const { backend, locks } = await setUp();
  await using other = await createLocks(backend.direct);
  backend.next = ["slow", "lost reply"];
  backend.goDown(15_000);
  await expect(acquireById(locks, "k", "id", minute)).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  const { fencingToken } = await acquireById(other, "k", "id", minute);
  await sleep(50_000);
  expect(await inspectById(other, "k", "id")).toMatchObject({ fencingToken });
});

test.for(["succeeds", "finds no lock", "is aborted"])(
  "a late request of a release that %s does not end the id's next lock",
  async (outcome) => {
    const { backend, locks } = await setUp();
    if (outcome !== "finds no lock") await acquireById(locks, "k", "id", minute);
    const controller = new AbortController();
    if (outcome === "is aborted") setTimeout(() => controller.abort(), 1);
    backend.next = ["late"];
    await Promise.allSettled([releaseById(locks, "k", "id", { signal: controller.signal })]);
    const { fencingToken } = await acquireById(locks, "k", "id", minute);
    await sleep(20_000);
    expect(await inspectById(locks, "k", "id")).toMatchObject({ fencingToken });
  },
);

test("a lock that expired before its reply arrived is not reported as acquired", async () => {
  const { backend, locks } = await setUp();
  backend.next = [undefined, "slow"];
  await expect(acquireById(locks, "k", "id", { ttl: 500 })).rejects.toMatchObject({ code: "LOCK_LOST" });
});

test("bad arguments and a backend without tickets are refused before anything is locked", async () => {
  const { locks } = await setUp();
  await using onQuorum = await createLocks(quorum([memoryProvider(), memoryProvider(), memoryProvider()]));
  const results = await Promise.allSettled([
    acquireById(locks, "k", "", minute),
    acquireById(locks, "k", 7 as never, minute),
    acquireById(locks, "k", "id", {} as never),
    acquireById(locks, "k", "id", undefined as never),
    acquireById(locks, "k", "id", { ...minute, mode: "shared" } as never),
    releaseById(locks, "k", "id", minute as never),
    acquireById(onQuorum, "k", "id", minute),
    inspectById(onQuorum, "k", "id"),
    releaseById(onQuorum, "k", "id"),
  ]);
  for (const result of results) expect(result).toMatchObject({ reason: { code: "LOCK_CONFIG" } });
  for (const each of [locks, onQuorum]) expect((await each.inspect("k")).holders).toEqual([]);
});

test.for(["exclusive", "shared"] as const)(
  "a call inside the key's own %s section is refused with advice that applies to it",
  async (mode) => {
    const { locks } = await setUp();
    await expect(locks.withLock("k", { mode }, () => acquireById(locks, "k", "id", minute))).rejects.toMatchObject({
      code: "LOCK_REENTRY",
      message: expect.stringContaining("Call acquireById outside"),
    });
  },
);

test("a migration can release a lock under an id, but not acquire one", async () => {
  const { backend, locks } = await setUp();
  await using moving = await createLocks(
    migrate({ from: backend.direct, to: memoryProvider(), names: { from: "a", to: "b" } }),
  );
  await acquireById(locks, "k", "id", minute);
  await expect(acquireById(moving, "k", "id", minute)).rejects.toMatchObject({ code: "LOCK_CONFIG" });
  expect(await releaseById(moving, "k", "id")).toBe(true);
  expect(await moving.tryAcquire("k")).toBeDefined();
});
