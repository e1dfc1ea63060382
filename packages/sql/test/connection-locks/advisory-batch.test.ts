import { Socket } from "node:net";
import { createLocks, type Locks } from "@dlock/core";
import { sqlProvider } from "@dlock/sql";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { application, newKey, newTable, openServers } from "../helpers/server.js";

const [server] = await openServers("postgres");

describe.runIf(server)("batched advisory locks", () => {
  const url = server?.database.url ?? "";
  const open = async (table: string): Promise<Locks> => {
    const locks = await createLocks(sqlProvider({ url }, { strategy: "advisory", table }));
    onTestFinished(() => locks.close());
    // This creates the tables.
    await locks.withLock(newKey(), async () => {});
    return locks;
  };

  test("callers share round trips, and each gets its own increasing token", async () => {
    const locks = await open(newTable());
    const keys = Array.from({ length: 100 }, newKey);
    const tokens = () => Promise.all(keys.map((key) => locks.withLock(key, async ({ fencingToken }) => fencingToken)));
    const before = await tokens();
    const write = vi.spyOn(Socket.prototype, "write");
    onTestFinished(() => write.mockRestore());
    const after = await tokens();
    expect(write.mock.calls.length).toBeLessThan(10);
    for (const [at, token] of after.entries()) expect(token).toBeGreaterThan(before[at] ?? token);
  });

  test("a held lock is refused without affecting the rest of the batch", async () => {
    const table = newTable();
    const [holder, locks] = [await open(table), await open(table)];
    const keys = Array.from({ length: 5 }, newKey);
    const held = await holder.acquire(keys[2] ?? "");
    const taken = await Promise.all(keys.map((key) => locks.tryAcquire(key)));
    expect(taken.map((lock) => lock !== undefined)).toEqual([true, true, false, true, true]);
    for (const lock of [held, ...taken]) expect(await lock?.release()).not.toBe(false);
  });

  test("a server error for one lock, or a locked row, does not fail the other locks", async () => {
    const table = newTable();
    const [locks, other] = [await open(table), await open(table)];
    const [refused, locked, ...free] = [newKey(), newKey(), newKey(), newKey()];
    const knex = application(url);
    await knex.raw(`ALTER TABLE ${table} ADD CHECK (key <> '${refused}')`);
    await locks.withLock(locked, async () => {});
    const busy = await knex.transaction();
    onTestFinished(async () => void (busy.isCompleted() || (await busy.rollback())));
    const takeAll = (keys: readonly string[]) => Promise.allSettled(keys.map((key) => locks.acquire(key)));
    /** Nothing may be left behind in the session. */
    const releaseAll = async (answers: Awaited<ReturnType<typeof takeAll>>) => {
      for (const one of answers) expect(one.status === "fulfilled" && (await one.value.release())).toBe(true);
      for (const key of free) await (await other.acquire(key, { waitTimeout: 5_000 })).release();
    };

    // It goes last, so that the other locks are already taken when the server rejects the statement.
    const answers = await takeAll([...free, refused]);
    expect(answers.pop()).toMatchObject({ status: "rejected", reason: { code: "LOCK_BACKEND", retryable: false } });
    await releaseAll(answers);

    await busy.raw(`SELECT 1 FROM ${table} WHERE key = '${locked}' FOR UPDATE`);
    const waiting = locks.acquire(locked);
    await releaseAll(await takeAll(free));
    await busy.rollback();
    await (await waiting).release();
    await (await other.acquire(locked, { waitTimeout: 5_000 })).release();
  });

  test("a free lock does not queue behind claims that need a dedicated connection", async () => {
    const locks = await createLocks(sqlProvider({ url }, { strategy: "advisory", table: newTable(), connections: 1 }));
    onTestFinished(() => locks.close());
    const takeMany = async () => {
      const start = performance.now();
      for (let count = 0; count < 20; count++) await locks.withLock(newKey(), async () => {});
      return performance.now() - start;
    };
    await takeMany();
    const control = await takeMany();
    const key = newKey();
    const held = await locks.acquire(key);
    const contended = new Promise<void>((resolve) => void locks.on("contended", () => resolve()));
    const waiting = locks.acquire(key);
    await contended;
    expect(await takeMany()).toBeLessThan(10 * control);
    await held.release();
    await (await waiting).release();
  });
});
