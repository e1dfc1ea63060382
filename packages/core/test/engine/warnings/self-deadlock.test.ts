import { createLocks, type LockProvider, type Locks } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { leader } from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { faulty, sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

async function open(provider: LockProvider = memoryProvider()) {
  const warnings: object[] = [];
  const start = performance.now();
  const warning = (notice: object) => void warnings.push({ ...notice, after: performance.now() - start });
  return { locks: await createLocks(provider, { on: { warning } }), warnings };
}

test.each([
  ["pushes", () => memoryProvider()],
  ["is polled", () => faulty({ waitTurn: "left out" })],
])("a forgotten release is reported once, after three seconds, on a backend that %s", async (_, create) => {
  const { locks, warnings } = await open(create());
  const held = [await locks.acquire("a", { owner: "importer" }), await locks.acquire("b")];
  // The call without a limit is not the first in its queue.
  const calls = [locks.withLock("a", { waitTimeout: 100_000 }, () => {}), locks.withLock("a", () => {})];
  await sleep(10_000);
  calls.push(locks.withLock("b", () => {}));
  await sleep(10_000);
  const message = expect.stringMatching(/"a", which "importer" .* Is a release\(\) missing/);
  expect(warnings).toMatchObject([{ code: "SELF_DEADLOCK", severity: "warning", key: "a", message, after: 3_000 }]);
  await Promise.all([...held.map((lock) => lock.release()), ...calls]);
});

async function holdFor(ms: number, locks: Locks, options = {}): Promise<void> {
  await using _ = await locks.acquire("k", options);
  await sleep(ms);
}

const permit = { limit: 2 };

test.each<[string, (locks: Locks, other: Locks) => Promise<unknown>[]]>([
  ["a long task", (locks) => [1, 2].map(() => locks.withLock("k", () => sleep(100_000)))],
  ["many short holds", (locks) => Array.from({ length: 20 }, () => holdFor(2_000, locks))],
  ["another Locks", (locks, other) => [holdFor(10_000, other), holdFor(1, locks)]],
  ["a lock without renewal", (locks) => [locks.acquire("k", { autoRenew: false }), holdFor(1, locks)]],
  ["a lock, with a waitTimeout,", (locks) => [holdFor(10_000, locks), holdFor(1, locks, { waitTimeout: 20_000 })]],
  [
    "a permit that another process can return",
    (locks, other) => [holdFor(10_000, other, permit), holdFor(20_000, locks, permit), holdFor(1, locks, permit)],
  ],
  [
    "a leader",
    (locks) => {
      const lead = async () => {
        for await (const _ of leader(locks, "k").terms()) return await sleep(10_000);
      };
      return [lead(), lead(), sleep(100).then(() => holdFor(1, locks))];
    },
  ],
])("a wait for %s causes no warning", async (_, run) => {
  const provider = memoryProvider();
  const [{ locks, warnings }, other] = [await open(provider), await open(provider)];
  await Promise.all(run(locks, other.locks));
  expect(warnings).toEqual([]);
});

test("a wait for a semaphore whose permits are all unreleased is reported", async () => {
  const { locks, warnings } = await open();
  await Promise.all([1, 2, 3].map(() => holdFor(5_000, locks, permit)));
  expect(warnings).toMatchObject([{ code: "SELF_DEADLOCK" }]);
});
