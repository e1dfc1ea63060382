import { createLocks } from "@dlock/core";
import {
  conditionalUpdate,
  fencedUpdate,
  lockedTransaction,
  lockInTransaction,
  optimisticUpdate,
  prismaExecutor,
  RowMissingError,
  sqlFragment,
  StaleTokenError,
} from "@dlock/sql";
import { describe, expect, expectTypeOf, onTestFinished, test } from "vitest";
import { freshDatabase } from "../helpers/fresh-database.js";
import { openServers } from "../helpers/server.js";
import { prisma8Client } from "./prisma-8-client.js";

describe.each(await openServers("postgres"))("Prisma 8 on $name", (server) => {
  const place = { table: "account", key: { id: 7 } };

  async function setUp() {
    const { url, query } = await freshDatabase(server);
    await query(
      "CREATE TABLE account (id int PRIMARY KEY, balance int, fence bigint, due timestamptz)",
      "INSERT INTO account VALUES (7, 100)",
    );
    const db = prisma8Client(url);
    onTestFinished(() => db.close());
    const locks = await createLocks(url, { connect: true });
    onTestFinished(() => locks.close());
    const balance = async () => (await db.orm.public.Account.first())?.balance;
    return { db, locks, balance };
  }

  test("lockedTransaction commits the writes of models, and keeps their types", async () => {
    const { db, locks, balance } = await setUp();
    const before = await lockedTransaction(locks, db, ["account:7", "account:9"], async (tx) => {
      const account = await tx.orm.public.Account.first();
      await tx.orm.public.Account.where({ id: 7 }).updateAll({ balance: 90 });
      return account?.balance;
    });
    expectTypeOf(before).toEqualTypeOf<number | undefined>();
    expect([before, await balance()]).toEqual([100, 90]);
  });

  test("lockedTransaction refuses an option of Prisma 7 before it takes the lock", async () => {
    const { db, locks } = await setUp();
    const call = lockedTransaction(locks, db, "key", { transaction: { maxWait: 1 } }, () => {});
    await expect(call).rejects.toMatchObject({ code: "LOCK_CONFIG" });
  });

  test.for(["ReadCommitted", "RepeatableRead", "Serializable"] as const)(
    "a waiter of lockInTransaction at %s reads what the holder wrote",
    async (isolationLevel) => {
      const { db, locks, balance } = await setUp();
      const withdraw = () =>
        db.transaction(
          async (tx) => {
            await lockInTransaction(prismaExecutor(tx, "postgres"), "it's $1", { locks, waitTimeout: 20_000 });
            const account = await tx.orm.public.Account.first();
            await tx.orm.public.Account.where({ id: 7 }).updateAll({ balance: Number(account?.balance) - 10 });
          },
          { isolationLevel },
        );
      await Promise.all([withdraw(), withdraw(), withdraw()]);
      expect(await balance()).toBe(70);
    },
  );

  test("a savepoint's own executor finds the lock that its transaction holds", async () => {
    const { db, locks } = await setUp();
    await db.transaction(async (tx) => {
      await lockInTransaction(prismaExecutor(tx, "postgres"), "key", { locks });
      await tx.transaction((inner) =>
        lockInTransaction(prismaExecutor(inner, "postgres"), "key", { locks, waitTimeout: 0 }),
      );
      expect(await locks.tryAcquire("key")).toBeUndefined();
    });
  });

  test("conditionalUpdate and fencedUpdate write nulls, dates and large tokens", async () => {
    const { db, balance } = await setUp();
    const [executor, due, token] = [prismaExecutor(db, "postgres"), new Date("2026-07-01T10:00:00Z"), 2n ** 60n];
    const when = sqlFragment`due = ${due} AND '$1' <> ${"it's"}`;
    const clear = () =>
      conditionalUpdate(executor, { ...place, when }, { due: null, balance: sqlFragment`balance - ${10}` });
    expect(await conditionalUpdate(executor, { ...place, when: { due: null } }, { due })).toBe(true);
    expect([await clear(), await clear(), await balance()]).toEqual([true, false, 90]);
    const missing = conditionalUpdate(executor, { ...place, key: { id: 8 }, when }, { balance: 0 });
    await expect(missing).rejects.toBeInstanceOf(RowMissingError);
    const write = (fencingToken: bigint, value: number) =>
      fencedUpdate(executor, { ...place, fence: "fence" }, { key: "key", fencingToken }, { balance: value });
    await write(token + 1n, 5);
    await expect(write(token, 6)).rejects.toMatchObject({
      name: StaleTokenError.prototype.name,
      newerToken: token + 1n,
    });
    expect(await balance()).toBe(5);
  });

  test("an apostrophe in a comment or a string does not shift the values", async () => {
    const { db, balance } = await setUp();
    const expressions = [
      sqlFragment`balance /* the customer's */ - ${10} /* the bank's fee */`,
      sqlFragment`balance -- the customer's\n - ${10} - length('')`,
      sqlFragment`balance + length(E'\\'') - ${10} - length(E'\\'')`,
      sqlFragment`balance + length($a$'$a$) - ${10} - length($$'$$)`,
    ];
    for (const expression of expressions) {
      await conditionalUpdate(
        prismaExecutor(db, "postgres"),
        { ...place, when: { due: null } },
        { balance: expression },
      );
    }
    expect(await balance()).toBe(60);
  });

  test("optimisticUpdate and the dialect mysql are refused", async () => {
    const { db } = await setUp();
    const update = optimisticUpdate(prismaExecutor(db, "postgres"), { ...place, version: "balance" }, () => ({}));
    await expect(update).rejects.toThrow(/Prisma 8.*conditionalUpdate/);
    expect(() => prismaExecutor(db, "mysql")).toThrow(/Prisma 8.*lockedTransaction/);
  });
});
