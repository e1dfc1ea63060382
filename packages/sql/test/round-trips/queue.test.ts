import type { Claim } from "@dlock/core/adapter";
import { acquireClaim } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { ServerDatabase } from "../../src/client/database/server-database.js";
import { sqlProvider } from "../../src/index.js";
import { newKey, openServers } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

/** Lets the claim poll exactly once. */
async function pollOnce(waiter: Claim): Promise<void> {
  const stop = new AbortController();
  const turn = waiter.waitTurn?.(stop.signal);
  stop.abort();
  await turn;
  while (waiter.silentSince !== undefined) await new Promise(setImmediate);
}

/** Counts the requests about `key` from now on. */
function countRequests(key: string): () => number {
  const query = vi.spyOn(ServerDatabase.prototype, "query");
  onTestFinished(() => query.mockRestore());
  return () => query.mock.calls.filter(([, values]) => String(values["key"] ?? values["keys"]) === key).length;
}

describe.each(await openServers("postgres", "mariadb", "mysql"))("the first waiter on $name", ({ database }) => {
  /** The provider comes from the source, so that a spy sees its statements. */
  function open(): ReturnType<typeof sqlProvider> {
    const provider = sqlProvider({ url: database.url }, { strategy: "version" });
    onTestFinished(() => provider.close());
    return provider;
  }

  /** Resolves when a claim of `provider` has been refused, because another provider holds the key. */
  async function refuse(provider = open(), key = newKey()) {
    const [holder, waiter] = [claim(open(), key, 60_000), claim(provider, key, 60_000)];
    await provider.createSchema();
    await acquireClaim(holder);
    expect(await tryAcquire(waiter)).toBeUndefined();
    return { key, holder, waiter };
  }

  /** A version is the time of its acquisition. With a raised one, the hold looks new however slowly the test runs. */
  const keepYoung = (key: string) =>
    database.query(`UPDATE dlock_leases SET version = version + 60000000 WHERE dlock_leases.key = '${key}'`);

  test("joins the queue with one request, after which a newcomer cannot overtake it", async () => {
    const { key, holder, waiter } = await refuse();
    const requests = countRequests(key);
    await pollOnce(waiter);
    expect(requests()).toBe(1);
    await holder.release();
    expect(await tryAcquire(claim(open(), key, 60_000))).toBeUndefined();
    expect(await tryAcquire(waiter)).toBeDefined();
  });

  test("tries instead of polling after a short hold, but only for 16 ms", async () => {
    const provider = open();
    const short = await refuse(provider);
    await keepYoung(short.key);
    await pollOnce(short.waiter);
    await short.holder.release();
    await short.waiter.waitTurn?.(AbortSignal.timeout(5_000));
    await acquireClaim(short.waiter);
    await short.waiter.release();

    const { key, waiter } = await refuse(provider, short.key);
    await keepYoung(key);
    const requests = countRequests(key);
    // Each request takes one millisecond, and otherwise the clock stands still.
    const start = Math.ceil(performance.now());
    using _clock = vi.spyOn(performance, "now").mockImplementation(() => start + requests());
    await waiter.waitTurn?.(AbortSignal.timeout(5_000));
    expect(requests()).toBe(1);
    expect(await tryAcquire(waiter)).toBeUndefined();
    expect(requests()).toBe(1 + 16);
  });
});
