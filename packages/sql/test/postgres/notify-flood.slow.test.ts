import { monitorEventLoopDelay } from "node:perf_hooks";
import { StallMonitor, longestStall } from "@dlock/conformance";
import { createLocks, type Locks } from "@dlock/core";
import { assertFasterThan, now, sleep, until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { application, newTable, openServers, provide } from "../helpers/server.js";

const many = 5_000;

// Any database role can send any payload on any channel.
describe.each(await openServers("postgres"))("with notify on $name, a flood of", ({ database }) => {
  const locksOn = async (table: string): Promise<Locks> => {
    const locks = await createLocks(provide(database.url, { table, notify: true }), { ttl: 30_000 });
    onTestFinished(() => locks.close());
    return locks;
  };
  /** Sends each in its own transaction, spread over time, because simultaneous notifications are delivered together. */
  const flood = async (table: string, payload: string) => {
    const knex = application(database.url, { pool: { min: 0, max: 2 } });
    const notify = (index: number) =>
      `BEGIN; SELECT pg_notify('${table}', ${payload.replaceAll("#", String(index))}); COMMIT`;
    const texts = Array.from({ length: many / 20 }, (_, text) =>
      Array.from({ length: 20 }, (_, index) => notify(text * 20 + index)).join(";"),
    );
    await Promise.all(texts.map((text) => knex.raw(text)));
  };
  /** The number of scans of the tables, according to the server's statistics. */
  const scans = async (table: string) => {
    // Sessions report their statistics only after they have been idle for a while.
    await sleep(1_500);
    const rows = await database.query(
      `SELECT coalesce(seq_scan, 0) + coalesce(idx_scan, 0) AS scans FROM pg_stat_user_tables WHERE relname LIKE '${table}%'`,
    );
    return rows.reduce((sum, row) => sum + Number(row["scans"]), 0);
  };

  /** How many milliseconds the whole machine has stalled since then, which does not count as a delay. */
  const stall = async (since: number) => longestStall(await StallMonitor.get().stalls(since, now()));

  const payloads = {
    "empty, short and the largest junk":
      "CASE # % 3 WHEN 0 THEN '' WHEN 1 THEN 'junk ' || # ELSE repeat('x', 7999) END",
    "the key that is waited for, and junk": "CASE WHEN # % 2 = 0 THEN 'waited for' ELSE 'junk ' || # END",
  };

  test.each(Object.entries(payloads))(
    "%s causes few polls, and delays neither a hand-off nor the process",
    async (_, payload) => {
      const table = newTable();
      const [holding, waiting] = [await locksOn(table), await locksOn(table)];
      const keys = ["waited for", "another", "shared"];
      const held = [];
      for (const key of keys) held.push(await holding.acquire(key, key === "shared" ? { mode: "shared" } : {}));
      const got = new Map<string, number>();
      const waits = keys.map(async (key) => {
        const lock = await waiting.acquire(key, { waitTimeout: 60_000 });
        got.set(key, now());
        await lock.release();
      });
      await until(async () => (await database.sessions()).some(({ statement }) => statement === `LISTEN "${table}"`));
      // Without notifications, there are two reads every two seconds. An idle session can report the scans of the setup
      // ten seconds late, and they must not count as polls.
      await sleep(10_500);
      const before = await scans(table);
      const delays = monitorEventLoopDelay({ resolution: 5 });
      delays.enable();
      const since = now();
      await flood(table, payload);
      delays.disable();
      const stalled = await stall(since);
      const polls = (await scans(table)) - before;
      // Per second, polling costs half a read for each of the three waiters, and a writer behind a reader registers and
      // reads again. Notifications add ten, plus an initial burst of ten.
      const seconds = (now() - since) / 1_000;
      expect(polls).toBeLessThan(payload.includes("waited for") ? 40 + 30 * seconds : 20 + 14 * seconds);
      assertFasterThan(delays.max / 1e6, 500 + stalled);

      const again = flood(table, payload);
      await sleep(200);
      for (const lock of held) {
        const released = now();
        await lock.release();
        await until(() => got.has(lock.key), 20_000);
        assertFasterThan((got.get(lock.key) ?? Infinity) - released, 1_500 + (await stall(released)));
      }
      await Promise.all([...waits, again]);
    },
  );
});
