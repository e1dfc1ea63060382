import type { LeaseClaim } from "@dlock/core/adapter";
import { openMongoDB } from "@dlock/testbed";
import { acquireClaim, deadlineIn, name, now, requestFor, until } from "@dlock/testbed/kit";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { clientFor, lockCommands, locksFor, providerFor } from "./support.js";

const mongodb = await openMongoDB();
afterAll(() => mongodb.stop());

const endings: Record<string, (holder: LeaseClaim) => unknown> = {
  "a release": (holder) => holder.release(),
  "a cooldown": (holder) => holder.renew(30_000),
  "a cooldown of exactly the ttl": (holder) => holder.forget?.(),
  "a downgrade": (holder) => holder.downgrade?.(),
  "a ticket": (holder) => holder.transfer?.({ toTicket: "0".repeat(32), owner: "t", ttl: 30_000 }, deadlineIn(30_000)),
};

async function waitBehindHolder() {
  const { client, commands } = clientFor(mongodb.url);
  const [provider, key] = [providerFor(client), name()];
  const [holder, waiter] = [provider.claim(requestFor(key, { join: false })), provider.claim(requestFor(key))];
  await acquireClaim(holder);
  expect(await waiter.tryAcquire(deadlineIn(30_000))).toBeUndefined();
  commands.length = 0;
  return { key, holder, waiter, commands };
}

test("a waiter behind its own process polls every 250 ms, and so notices a forced release", async () => {
  const { key, waiter, commands } = await waitBehindHolder();
  const since = now();
  const acquired = acquireClaim(waiter);
  await until(() => lockCommands(commands).length > 3);
  expect(now() - since).toBeGreaterThanOrEqual(3 * 250);
  await providerFor({ url: mongodb.url }).forceRelease(key);
  expect(await acquired).toBeTypeOf("bigint");
});

test.each(Object.entries(endings))("%s wakes that waiter without a timer", async (_, end) => {
  const { holder, waiter } = await waitBehindHolder();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const turn = waiter.waitTurn?.(new AbortController().signal);
  await end(holder);
  await expect(turn).resolves.toBeUndefined();
});

test("one write releases the lock and grants it to that waiter", async () => {
  const { holder, waiter, commands } = await waitBehindHolder();
  const token = waiter.waitTurn?.(new AbortController().signal).then(() => waiter.tryAcquire(deadlineIn(30_000)));
  await holder.release();
  expect(await token).toBeTypeOf("bigint");
  expect(lockCommands(commands)).toEqual(["findAndModify"]);
});

test("an earlier waiter of another process keeps its turn", async () => {
  const [local, remote, key] = [await locksFor(mongodb.url), await locksFor(mongodb.url), name()];
  const lock = await local.acquire(key);
  const calls: Promise<bigint>[] = [];
  for (const locks of [remote, local]) {
    calls.push(locks.withLock(key, ({ fencingToken }) => fencingToken));
    await until(async () => (await remote.inspect(key)).waiters.length === calls.length);
  }
  await lock.release();
  const [first, second = 0n] = await Promise.all(calls);
  expect(first).toBeLessThan(second);
});
