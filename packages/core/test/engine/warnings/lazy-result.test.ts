import { createLocks, type Locks } from "@dlock/core";
import { once, withLocks, withPermits } from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { useVirtualTime } from "../../support.js";

useVirtualTime();

test.each<[string, (locks: Locks, task: () => unknown) => Promise<unknown>]>([
  ["withLock", (locks, task) => locks.withLock("k", task)],
  ["tryWithLock", (locks, task) => locks.tryWithLock("k", task)],
  ["withLocks", (locks, task) => withLocks(locks, ["k", "l"], task)],
  ["withPermits", (locks, task) => withPermits(locks, "k", { permits: 2, limit: 2 }, task)],
  ["once", (locks, task) => once(locks, "k", { ttl: 30_000, atLeast: 0 }, task)],
])("%s warns of a generator but of no finished result, and still releases", async (_, run) => {
  const warnings: string[] = [];
  await using locks = await createLocks("memory:");
  locks.on("warning", ({ code, message }) => warnings.push(`${code} ${message}`));
  const strict = new Proxy({}, { has: () => expect.unreachable() });
  for (const result of [new Response("done"), [1].values(), { next: 2 }, null, strict]) await run(locks, () => result);
  expect(warnings).toEqual([]);
  await run(locks, async function* () {});
  await run(locks, function* () {});
  expect(warnings).toEqual(Array(2).fill(expect.stringMatching(/^LAZY_RESULT.*"k".*streamWithLock/)));
  expect((await locks.inspect("k")).holders).toEqual([]);
});
