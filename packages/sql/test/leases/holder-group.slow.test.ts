import { randomUUID } from "node:crypto";
import { createLocks, LockTimeoutError } from "@dlock/core";
import { lockInTransaction, schema, sqlProvider, type VersionProvider } from "@dlock/sql";
import { acquireClaim, sleep } from "@dlock/testbed/kit";
import type { Knex } from "knex";
import { describe, expect, onTestFinished, test } from "vitest";
import { type Application, applications } from "../helpers/application.js";
import { holdings } from "../helpers/holdings.js";
import { claim, tryAcquire } from "../helpers/store.js";

const shared = { mode: "shared" } as const;
const newTable = () => `t_${randomUUID().slice(0, 8)}`;

function provide(knex: Knex, table: string): VersionProvider {
  const provider = sqlProvider(knex, { table });
  onTestFinished(() => provider.close());
  return provider;
}

async function openTwoProviders(place: Application, settings?: Partial<Knex.Config>) {
  const [application, table] = [await place.knex(settings), newTable()];
  return { application, table, here: provide(application, table), there: provide(application, table) };
}

describe.each(await applications())("on $name", (place) => {
  const { name } = place;

  // A stalled machine never excuses two holders, so the next two tests are not retried.
  test(
    "readers, writers and permits never hold conflicting locks while they randomly acquire, renew, downgrade, crash and release",
    { retry: 0 },
    async () => {
      const { here, there } = await openTwoProviders(place);
      expect(await holdings([here, there], { ttl: 80, ms: 1_500 })).toEqual({ overlaps: [], shared: true });
    },
  );

  test.runIf(name !== "sqlite")(
    "holds never conflict in a SERIALIZABLE database either, and no error surfaces",
    { retry: 0 },
    async () => {
      const sql =
        name === "postgres"
          ? "SET default_transaction_isolation TO serializable"
          : "SET SESSION TRANSACTION ISOLATION LEVEL SERIALIZABLE";
      type Raw = { query(sql: string, done: (error: unknown) => void): void };
      const afterCreate = (raw: Raw, done: (error: unknown, raw: Raw) => void) =>
        raw.query(sql, (error) => done(error, raw));
      const { here, there } = await openTwoProviders(place, { pool: { min: 0, max: 4, afterCreate } });
      expect(await holdings([here, there], { ttl: 80, ms: 1_000 })).toEqual({ overlaps: [], shared: true });
    },
  );

  // A waiter's attempt does not wait for another reader's commit, so a waiter may need a second attempt.
  test.each([
    { who: "try", join: false, acquire: tryAcquire },
    { who: "wait", join: true, acquire: acquireClaim },
  ])("concurrent readers all get the lock if they $who", async ({ join, acquire }) => {
    const { here, there } = await openTwoProviders(place);
    const readers = Array.from({ length: 24 }, (_, index) =>
      claim(index % 2 ? here : there, "key", 60_000, { ...shared, join }),
    );
    const tokens = await Promise.all(readers.map((reader) => acquire(reader)));
    expect(new Set(tokens).size).toBe(24);
    expect(tokens).not.toContain(undefined);
    await Promise.all(readers.map((reader) => reader.release()));
    expect(await tryAcquire(claim(here, "key"))).toBeTypeOf("bigint");
  });

  test("the last permits are not oversubscribed, however many claims compete for them", async () => {
    const { here, there } = await openTwoProviders(place);
    const contenders = Array.from({ length: 24 }, (_, index) =>
      claim(index % 2 ? here : there, "key", 60_000, { limit: 5 }),
    );
    const tokens = await Promise.all(contenders.map((comer) => tryAcquire(comer)));
    expect(tokens.filter((token) => token !== undefined)).toHaveLength(5);
  });

  test("a lock in a transaction waits for readers, and keeps them out until it ends", async () => {
    const { application, here, there } = await openTwoProviders(place);
    const reader = claim(here, "key", 60_000, shared);
    await tryAcquire(reader);
    const trx = await application.transaction();
    await expect(lockInTransaction(trx, "key", { locks: there, waitTimeout: 0 })).rejects.toThrow(LockTimeoutError);
    await reader.release();
    await lockInTransaction(trx, "key", { locks: there, waitTimeout: 5_000 });
    const late = claim(there, "key", 60_000, { ...shared, join: false });
    if (name === "sqlite") {
      // The transaction has the file's only write lock, so the attempt cannot even be made.
      await expect(tryAcquire(late, 300)).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
    } else {
      expect(await tryAcquire(late)).toBeUndefined();
    }
    await trx.commit();
    expect(await tryAcquire(claim(there, "key", 60_000, shared))).toBeTypeOf("bigint");
  });

  test("a stream of readers does not starve a writer, nor a stream of writers the readers", async () => {
    const { application, table, here, there } = await openTwoProviders(place);
    const [one, other] = await Promise.all([here, there].map((provider) => createLocks(provider)));
    if (!one || !other) throw new Error();
    const writerWaits = async () =>
      (await application(`${table}_holders`).where({ holder_group: "writer" })).length > 0;
    for (const [many, few] of [
      ["shared", "exclusive"],
      ["exclusive", "shared"],
    ] as const) {
      let isRunning = true;
      let entered = 0;
      const stream = [0, 1, 2, 3].map(async (place) => {
        await sleep(place * 20);
        while (isRunning) {
          await (place % 2 ? one : other).withLock("key", { mode: many }, async () => {
            entered += 1;
            await sleep(80);
          });
        }
      });
      while (entered < stream.length) await sleep(5);
      let waiting = true;
      const turn = one.acquire("key", { mode: few, waitTimeout: 30_000 }).finally(() => (waiting = false));
      if (few === "exclusive") {
        while (waiting && !(await writerWaits())) await sleep(5);
        const before = entered;
        await turn;
        // Each member of the stream may have been admitted before the writer announced its wait.
        expect(entered - before).toBeLessThanOrEqual(2 * stream.length);
      }
      await (await turn).release();
      isRunning = false;
      await Promise.all(stream);
    }
  });

  test("a reader that arrives after the last one has left yields to the waiting writer", async () => {
    const { here, there } = await openTwoProviders(place);
    const reader = claim(here, "key", 60_000, shared);
    await tryAcquire(reader);
    const writer = claim(there, "key");
    expect(await tryAcquire(writer)).toBeUndefined();
    const over = new AbortController();
    const waiting = writer.waitTurn?.(over.signal);
    await sleep(100);
    await reader.release();
    expect(await tryAcquire(claim(here, "key", 60_000, { ...shared, join: false }))).toBeUndefined();
    over.abort();
    await waiting;
    expect(await tryAcquire(writer)).toBeTypeOf("bigint");
    await writer.release();
  });

  test("a repeated attempt on a shared lease returns the same token and a full ttl", async () => {
    const { here } = await openTwoProviders(place);
    for (const [key, terms] of Object.entries({ readers: shared, permits: { limit: 2 } })) {
      const claims = [1, 2].map(() => claim(here, key, 60_000, terms));
      const tokens = [];
      for (const each of claims) tokens.push(await tryAcquire(each));
      await sleep(400);
      const repeatedAt = performance.now();
      for (const [index, each] of claims.entries()) expect(await tryAcquire(each)).toBe(tokens[index]);
      const { holders } = await here.inspect(key);
      const elapsedMs = performance.now() - repeatedAt;
      for (const { expiresIn } of holders) expect(expiresIn).toBeGreaterThan(60_000 - elapsedMs - 5);
      for (const each of claims) await each.release();
    }
  });

  test("a writer that stops waiting behind readers no longer blocks new readers", async () => {
    const { application, table, here, there } = await openTwoProviders(place);
    const reader = claim(here, "key", 60_000, shared);
    await tryAcquire(reader);
    const writer = claim(there, "key");
    expect(await tryAcquire(writer)).toBeUndefined();
    const over = new AbortController();
    const waiting = writer.waitTurn?.(over.signal);
    await sleep(100);
    expect(await tryAcquire(claim(there, "key", 60_000, { ...shared, join: false }))).toBeUndefined();
    expect(await tryAcquire(reader)).toBeTypeOf("bigint");
    over.abort();
    await waiting;
    await writer.release();
    const second = claim(there, "key", 60_000, shared);
    expect(await tryAcquire(second)).toBeTypeOf("bigint");
    await Promise.all([reader.release(), second.release()]);
    expect(await application(`${table}_holders`)).toEqual([]);
  });

  test("a waiting-writer row with an implausible expiry is ignored by attempts and waits, and deleted on the first read", async () => {
    const { application, table, here, there } = await openTwoProviders(place);
    const perMs = name === "sqlite" ? 1 : 1_000;
    const holders = `${table}_holders`;
    const waits = (key: string, ms: number) =>
      application(holders).insert({
        key,
        claim: randomUUID(),
        holder_group: "writer",
        owner: "",
        token: 0,
        expires: Math.round((Date.now() + ms) * perMs),
      });
    for (const [index, ms] of [5_000, 60_000, 3_600_000].entries()) {
      const key = `key ${index}`;
      const reader = claim(here, key, 60_000, shared);
      await tryAcquire(reader);
      await reader.release();
      await waits(key, ms);
      const second = claim(there, key, 60_000, { ...shared, join: false });
      // A wait finds that its turn has come.
      expect(await second.waitTurn?.(AbortSignal.timeout(5_000))).toBeUndefined();
      expect(await application(holders).where({ key })).toEqual([]);
      await waits(key, ms);
      expect(await tryAcquire(second)).toBeTypeOf("bigint");
      expect(await application(holders).where({ key, holder_group: "writer" })).toEqual([]);
      await second.release();
      await waits(key, 1_500);
      expect(await tryAcquire(claim(here, key, 60_000, shared))).toBeUndefined();
      expect(await application(holders).where({ key, holder_group: "writer" })).toHaveLength(1);
    }
  });

  test("a lease table from before shared locks still serves exclusive locks, and gets its holders table when needed", async () => {
    const { application, table, here } = await openTwoProviders(place);
    const [before = ""] = schema(name, table).split(/\n\nCREATE TABLE IF NOT EXISTS \S+_holders/);
    for (const statement of before.split(";\n")) if (statement.trim() !== "") await application.raw(statement);
    const holder = claim(here, "key");
    expect(await tryAcquire(holder)).toBeTypeOf("bigint");
    expect(await tryAcquire(claim(here, "key"))).toBeUndefined();
    await holder.release();
    expect(await application.schema.hasTable(`${table}_holders`)).toBe(false);
    expect(await tryAcquire(claim(here, "key", 60_000, shared))).toBeTypeOf("bigint");
    expect(await application.schema.hasTable(`${table}_holders`)).toBe(true);
  });
});
