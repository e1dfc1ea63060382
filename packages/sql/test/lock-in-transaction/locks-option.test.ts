import { createLocks } from "@dlock/core";
import { observe, prefix, quorum, route } from "@dlock/core/combinators";
import { lockInTransaction, type TransactionLockOptions } from "@dlock/sql";
import { describe, expect, test } from "vitest";
import { applications } from "../helpers/application.js";
import { openProvider } from "../helpers/fresh-database.js";
import { newTable } from "../helpers/server.js";

describe.each(await applications())("lockInTransaction with a Locks on $name", (application) => {
  test("applies every prefix and route", async () => {
    const [knex, table] = [await application.knex(), newTable()];
    const routes = {
      "shop:*": prefix(
        observe(openProvider(knex, { table }), () => {}),
        "eu:",
      ),
    };
    await using root = await createLocks(route({ routes, default: openProvider(knex) }), { prefix: "shop:" });
    const locks = root.prefixed("account:");
    const lock = (options: TransactionLockOptions) =>
      knex.transaction((trx) => lockInTransaction(trx, "7", { ...options, waitTimeout: 0 }));
    const holder = await locks.acquire("7");
    await expect(lock({ locks })).rejects.toMatchObject({ code: "LOCK_TIMEOUT", key: "eu:shop:account:7" });
    await lock({ locks: openProvider(knex, { table }) });
    await holder.release();
    await lock({ locks });
  });

  test.each([undefined, { waitTimeout: 0 }])(
    "is required, and the error for %j shows how to create it",
    async (options) => {
      const advice = "createLocks(sqlProvider(db))";
      const knex = await application.knex();
      const locking = knex.transaction((trx) => lockInTransaction(trx, "7", options as never));
      await expect(locking).rejects.toMatchObject({ field: "locks", message: expect.stringContaining(advice) });
    },
  );

  test("follows their default waitTimeout, unless the call has its own", async () => {
    const knex = await application.knex();
    await using root = await createLocks(openProvider(knex, { table: newTable() }), { waitTimeout: 0 });
    const locks = root.prefixed("account:");
    await using _holder = await locks.acquire("7");
    const lock = (waitTimeout?: number) =>
      knex.transaction((trx) =>
        lockInTransaction(trx, "7", { locks, waitTimeout, signal: AbortSignal.timeout(9_000) }),
      );
    await expect(lock()).rejects.toMatchObject({ code: "LOCK_TIMEOUT", waitTimeout: 0 });
    await expect(lock(200)).rejects.toMatchObject({ code: "LOCK_TIMEOUT", waitTimeout: 200 });
  });

  test.runIf(application.database)("excludes the callers of locks from a URL", async () => {
    const knex = await application.knex();
    await using locks = await createLocks(`${application.database?.url}?table=${newTable()}`, { prefix: "shop:" });
    await knex.transaction(async (trx) => {
      await lockInTransaction(trx, "7", { locks });
      expect(await locks.tryAcquire("7")).toBeUndefined();
    });
  });

  test.runIf(application.name === "sqlite")(
    "rejects locks in another file, whose holders it would not exclude",
    async () => {
      const [knex, otherFile] = [await application.knex(), await application.knex()];
      await using locks = await createLocks(openProvider(otherFile));
      const locking = knex.transaction((trx) => lockInTransaction(trx, "7", { locks }));
      await expect(locking).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "locks" });
    },
  );

  test("rejects a key that ends like dlock's own together with its prefix", async () => {
    const knex = await application.knex();
    await using locks = await createLocks(openProvider(knex, { table: newTable() }), { prefix: "a#dlock:" });
    const locking = knex.transaction((trx) => lockInTransaction(trx, "gate", { locks }));
    await expect(locking).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "key" });
  });

  test("rejects locks that are not in one SQL database", async () => {
    const knex = await application.knex();
    for (const where of ["memory:", quorum([0, 1, 2].map(() => openProvider(knex, { table: newTable() })))]) {
      await using locks = await createLocks(where);
      const locking = knex.transaction((trx) => lockInTransaction(trx, "7", { locks }));
      await expect(locking).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "locks" });
    }
  });
});
