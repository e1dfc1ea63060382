import { createLocks } from "@dlock/core";
import type { ClaimRequest, LeaseClaim } from "@dlock/core/adapter";
import { acquireClaim, deadlineIn, now, until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { ServerDatabase } from "../../src/client/database/server-database.js";
import { sqlProvider } from "../../src/index.js";
import { newKey, openServers, provide } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

const endings: Record<string, (holder: LeaseClaim) => unknown> = {
  "a release": (holder) => holder.release(),
  "a cooldown": (holder) => holder.renew(30_000),
  "a cooldown of exactly the ttl": (holder) => holder.forget?.(),
  "a downgrade": (holder) => holder.downgrade?.(),
  "a ticket": (holder) => holder.transfer?.({ toTicket: "0".repeat(32), owner: "t", ttl: 30_000 }, deadlineIn(30_000)),
};

describe.each(await openServers("postgres", "mariadb", "mysql"))("behind its own process on $name", ({ database }) => {
  /** Resolves when the waiter's first poll has been answered. */
  async function waitBehindHolder(queue = true, request: Partial<ClaimRequest> = {}, beforeWait = () => {}) {
    // The provider comes from the source, so that a spy sees its statements.
    const [provider, key] = [sqlProvider({ url: database.url }, { strategy: "version", queue }), newKey()];
    onTestFinished(() => provider.close());
    const [holder, waiter] = [claim(provider, key, 60_000, { join: false }), claim(provider, key, 60_000, request)];
    await provider.createSchema();
    await acquireClaim(holder);
    expect(await tryAcquire(waiter)).toBeUndefined();
    beforeWait();
    const since = now();
    const turn = waiter.waitTurn?.(new AbortController().signal);
    while (waiter.silentSince !== undefined) await new Promise(setImmediate);
    return { key, holder, turn, since };
  }

  test.each([
    ["a queued waiter", true, {}],
    ["a waiter without a queue", false, {}],
    ["a reader", true, { mode: "shared" }],
  ] as const)("%s polls every 250 ms, and so notices a forced release", async (_, queue, request) => {
    const { key, turn, since } = await waitBehindHolder(queue, request);
    const query = vi.spyOn(ServerDatabase.prototype, "query");
    onTestFinished(() => query.mockRestore());
    await until(() => query.mock.calls.filter(([, { keys }]) => String(keys) === key).length >= 3);
    // A poll may run 5 ms early, so that it can share a statement.
    expect(now() - since).toBeGreaterThanOrEqual(3 * 245);
    await provide(database.url).forceRelease(key);
    await turn;
  });

  test.each(Object.entries(endings))("%s wakes a queued waiter without a timer", async (_, end) => {
    onTestFinished(() => void vi.useRealTimers());
    const stopTimers = () => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const { holder, turn } = await waitBehindHolder(true, {}, stopTimers);
    await end(holder);
    await expect(turn).resolves.toBeUndefined();
    vi.useRealTimers();
  });

  test("a waiter does not overtake an earlier one of another process", async () => {
    await using local = await createLocks(database.url);
    await using remote = await createLocks(database.url);
    const key = newKey();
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
});
