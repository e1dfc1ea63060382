import { Stopwatch } from "@dlock/conformance";
import { createLocks, LockBackendError, type Locks, type ProviderNotice } from "@dlock/core";
import { sqlProvider } from "@dlock/sql";
import { assertFasterThan, sleep, until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { newKey, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))(
  "critical sections that acquire a second lock on $name",
  ({ database }) => {
    const notices: ProviderNotice[] = [];
    const locksOf = async (connections: number, strategy: "for-update" | "advisory" = "for-update"): Promise<Locks> => {
      const locks = await createLocks(sqlProvider({ url: database.url }, { strategy, connections }), {
        on: { warning: (notice) => notices.push(notice) },
      });
      onTestFinished(() => locks.close());
      return locks;
    };
    const keys = (count: number) => Array.from({ length: count }, newKey);

    test("continue after one of them is rejected, when no connection can ever become free", async () => {
      const locks = await locksOf(2);
      const nested = keys(2).map((key) =>
        locks.withLock(key, async () => {
          await sleep(100);
          return locks.withLock(newKey(), () => "done");
        }),
      );
      const watch = new Stopwatch();
      const outcomes = await Promise.allSettled(nested);
      assertFasterThan(await watch.elapsed(), 10_000);
      const [refused, ...more] = outcomes.filter(({ status }) => status === "rejected");
      expect(more).toEqual([]);
      expect(refused).toMatchObject({ reason: expect.any(LockBackendError) });
      expect(refused).toMatchObject({
        reason: { message: expect.stringContaining('"connections"'), retryable: false },
      });
    });

    test("wait for sections that are merely slow", async () => {
      const locks = await locksOf(2);
      const sections = keys(6).map((key, index) =>
        locks.withLock(key, async () => {
          await sleep(1_500);
          return index;
        }),
      );
      expect(await Promise.all(sections)).toEqual([0, 1, 2, 3, 4, 5]);
    });

    test.each([
      ["for-update", 1],
      ["for-update", 2],
      ["advisory", 2],
    ] as const)("need not wait for those who wait for them (%s, %i at a time)", async (strategy, count) => {
      const locks = await locksOf(2 * count, strategy);
      const outer = keys(count);
      let inside = 0;
      const sections = outer.map((key) =>
        locks.withLock(key, async () => {
          inside++;
          await until(() => waiting === outer.length);
          // By then, each waiter for the outer keys has a connection.
          await sleep(200);
          return locks.withLock(newKey(), () => "done");
        }),
      );
      let waiting = 0;
      await until(() => inside === outer.length);
      locks.on("contended", () => waiting++);
      const waiters = outer.map((key) => locks.withLock(key, () => "served"));
      const results = await Promise.all([...sections, ...waiters]);
      expect(results).toEqual([...outer.map(() => "done"), ...outer.map(() => "served")]);
    });

    test("fail immediately if they need more locks than there are connections", async () => {
      const locks = await locksOf(3);
      await expect(locks.acquireAll(keys(4))).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "keys" });
      await (await locks.acquireAll(keys(3))).release();
    });

    test("take turns if they are sets that each need all connections", async () => {
      const locks = await locksOf(2);
      const taking = [keys(2), keys(2)].map(async (some) => (await locks.acquireAll(some)).release());
      const outcomes = await Promise.allSettled(taking);
      expect(outcomes.map(({ status }) => status).toSorted()).toEqual(["fulfilled", "fulfilled"]);
    });

    test("learn whether the key was taken or only the pool was full", async () => {
      const locks = await locksOf(1);
      const [taken, free] = [newKey(), newKey()];
      const contended: string[] = [];
      locks.on("contended", ({ key }) => contended.push(key));
      await (await locksOf(1)).acquire(taken);
      await locks.acquire(newKey());
      await expect(locks.acquire(free, { waitTimeout: 1_000 })).rejects.toMatchObject({ code: "LOCK_BACKEND" });
      locks.acquire(taken).catch(() => {});
      await until(() => contended.length > 0);
      expect(contended).toEqual([taken]);
    });
  },
);
