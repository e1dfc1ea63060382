import { type AcquireOptions, createLocks, type LockProvider, type Locks } from "@dlock/core";
import { quorum } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { once, runNow } from "@dlock/core/recipes";
import { expect, onTestFinished, test, vi } from "vitest";
import { sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

const [shared, permit] = [{ mode: "shared" }, { limit: 2 }] as const;
const ran = () => "ran";

/** Takes "k" for five seconds as `dlock run` does, and opens the locks of its command. */
async function underParent(options: AcquireOptions = {}, provider: LockProvider = memoryProvider()): Promise<Locks> {
  const parent = await (await createLocks(provider)).acquire("k", options);
  void sleep(5_000).then(() => parent.release());
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("DLOCK_KEY", "k");
  vi.stubEnv("DLOCK_FENCING_TOKEN", String(parent.fencingToken));
  vi.stubEnv("DLOCK_LIMIT", String(options.limit ?? 1));
  return createLocks(provider);
}

test.for<[string, AcquireOptions, (locks: Locks) => Promise<unknown>]>([
  ["a wait", {}, (locks) => locks.withLock("k", ran)],
  ["a limited wait", {}, (locks) => locks.acquire("k", { waitTimeout: 60_000 })],
  ["a writer under a reader", shared, (locks) => locks.withLock("k", ran)],
  ["a reader under a writer", {}, (locks) => locks.withLock("k", shared, ran)],
  ["a permit under a plain lock", {}, (locks) => locks.withLock("k", permit, ran)],
  ["a plain lock under a permit", permit, (locks) => locks.withLock("k", ran)],
  ["once", {}, (locks) => once(locks, "k", { every: 60_000 }, ran)],
  ["runNow", {}, (locks) => runNow(locks, "k", ran)],
])("%s for the key of the parent command is refused", async ([, options, call]) => {
  await using locks = await underParent(options);
  const message = expect.stringContaining("unset DLOCK_KEY");
  await expect(call(locks)).rejects.toMatchObject({ code: "LOCK_REENTRY", key: "k", message });
});

test.for<[string, AcquireOptions, AcquireOptions]>([
  ["a reader under a reader", shared, shared],
  ["a permit under a permit", permit, permit],
  ["a detached call", {}, { detached: true }],
])("%s gets the key of the parent command", async ([, options, own]) => {
  await using locks = await underParent(options);
  expect(await locks.withLock("k", own, ran)).toBe("ran");
});

test("a try finds the key held, and a process that outlives its parent waits for the next holder", async () => {
  await using locks = await underParent();
  expect(await locks.tryAcquire("k")).toBeUndefined();
  await sleep(6_000);
  const first = locks.withLock("k", () => sleep(1_000));
  await sleep(100);
  expect(await locks.withLock("k", ran)).toBe("ran");
  await first;
});

test("the parent is found if a quorum lists it under the token of a late member", async () => {
  const late = memoryProvider();
  const claim: LockProvider["claim"] = (request) => {
    const inner = late.claim(request);
    const send = inner.tryAcquire.bind(inner);
    return Object.assign(inner, { tryAcquire: (deadline: number) => sleep(20).then(() => send(deadline)) });
  };
  await using locks = await underParent({}, quorum([memoryProvider(), memoryProvider(), { ...late, claim }]));
  await sleep(100);
  expect(String((await locks.inspect("k")).holders[0]?.fencingToken)).not.toBe(process.env["DLOCK_FENCING_TOKEN"]);
  await expect(locks.withLock("k", ran)).rejects.toMatchObject({ code: "LOCK_REENTRY" });
});

test("a lookup of the parent that gets no reply does not keep a call from its lock", async () => {
  await using locks = await underParent({}, { ...memoryProvider(), inspect: () => new Promise(() => {}) });
  expect(await Promise.race([locks.withLock("k", ran), sleep(60_000)])).toBe("ran");
});
