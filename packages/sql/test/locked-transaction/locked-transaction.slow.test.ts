import { Stopwatch } from "@dlock/conformance";
import { createLocks, LockBackendError, LockConfigError, LockLostError, type Locks } from "@dlock/core";
import { lockedTransaction, lockInTransaction } from "@dlock/sql";
import { assertFasterThan, sleep } from "@dlock/testbed/kit";
import type { Knex } from "knex";
import Libsql from "libsql";
import { describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { applications, knexFor } from "../helpers/application.js";

const all = await applications();
const servers = all.filter(({ name }) => name !== "sqlite");
let tables = 0;

async function memory(): Promise<Locks> {
  const locks = await createLocks("memory:");
  onTestFinished(() => locks.close());
  return locks;
}

/** Creates a table with one note, and helpers for reading it. */
async function notes(knex: Knex) {
  const table = `note_${process.pid}_${(tables += 1)}`;
  await knex.schema.createTable(table, (columns) => columns.integer("id").primary());
  onTestFinished(() => knex.schema.dropTable(table));
  const read = async () => ((await knex(table).select("id").orderBy("id")) as { id: number }[]).map(({ id }) => id);
  return { table, read };
}

const rejection = (promise: Promise<unknown>): Promise<unknown> =>
  promise.then(
    (value) => expect.fail(`resolved with ${String(value)}`),
    (error: unknown) => error,
  );

describe.each(all)("on $name", (application) => {
  test("the task's writes are committed under the lock, and its result is returned", async () => {
    const [locks, knex] = [await memory(), await application.knex()];
    const { table, read } = await notes(knex);
    const result = await lockedTransaction(locks, knex, "key", async (trx, lock) => {
      expect((await locks.inspect("key")).holders).toHaveLength(1);
      await trx(table).insert({ id: 1 });
      return lock.key;
    });
    expect([result, await read()]).toEqual(["key", [1]]);
    expect((await locks.inspect("key")).holders).toEqual([]);
  });

  test("the task's own error takes precedence and rolls back its writes", async () => {
    const [locks, knex] = [await memory(), await application.knex()];
    const { table, read } = await notes(knex);
    const mine = new Error("mine");
    const failing = lockedTransaction(locks, knex, "key", { ttl: 1_000, autoRenew: false }, async (trx, lock) => {
      await trx(table).insert({ id: 1 });
      await expect.poll(() => lock.signal.aborted).toBe(true);
      throw mine;
    });
    await expect(failing).rejects.toBe(mine);
    expect(await read()).toEqual([]);
  });

  test("a hold that was lost, or has too little left, commits nothing and is a LockLostError", async () => {
    const [locks, knex] = [await memory(), await application.knex()];
    const { table, read } = await notes(knex);
    const write = async (trx: Knex.Transaction) => {
      await trx(table).insert({ id: 1 });
      await sleep(150);
      return "done";
    };
    const late = { ttl: 100, autoRenew: false };
    const narrow = { ttl: 2_000, autoRenew: false, margin: 1_900 };
    for (const options of [late, narrow]) {
      const error = await rejection(lockedTransaction(locks, knex, "key", options, write));
      expect(error).toBeInstanceOf(LockLostError);
      expect(error).not.toHaveProperty("result");
      expect(await read()).toEqual([]);
    }
    expect(await lockedTransaction(locks, knex, "key", { ...narrow, margin: 1_000 }, write)).toBe("done");
    expect(await read()).toEqual([1]);
  });

  test("a task whose hold was lost while it waited for a connection does not begin", async () => {
    const [locks, knex] = [await memory(), await application.knex({ pool: { min: 0, max: 1 } })];
    const busy = await knex.transaction();
    let began = false;
    const late = lockedTransaction(locks, knex, "key", { ttl: 100, autoRenew: false }, () => (began = true));
    const lost = expect(late).rejects.toBeInstanceOf(LockLostError);
    await sleep(200);
    await busy.rollback();
    await lost;
    expect(began).toBe(false);
  });

  test("a function that retries the transaction is awaited, even when the lock is lost", async () => {
    const [locks, knex] = [await memory(), await application.knex()];
    const repeating = {
      transaction: <Result>(scope: (trx: Knex.Transaction) => Promise<Result>) =>
        knex.transaction(scope).catch(() => knex.transaction(scope)),
    };
    await knex.raw("SELECT 1");
    let attempts = 0;
    const task = async () => {
      if (++attempts === 1) throw new Error("a deadlock");
      await sleep(2_700);
      attempts++;
    };
    const error = await rejection(lockedTransaction(locks, repeating, "key", { ttl: 500, autoRenew: false }, task));
    expect(error).toBeInstanceOf(LockLostError);
    expect(attempts).toBe(3);
  });

  test("through a wrapper, a task may end with knex's own commit, unless that rolls back", async () => {
    const [locks, knex] = [await memory(), await application.knex()];
    const { table, read } = await notes(knex);
    const wrapped = {
      transaction: <Result>(scope: (trx: Knex.Transaction) => Promise<Result>) => knex.transaction(scope),
    };
    const insert = (id: number) =>
      lockedTransaction(locks, wrapped, "key", async (trx) => {
        await trx(table)
          .insert({ id })
          .catch(() => {});
        await trx.commit();
        return "done";
      });
    expect(await insert(1)).toBe("done");
    await lockedTransaction(locks, wrapped, "key", (trx) =>
      trx(table)
        .insert({ id: 2 })
        .then(() => trx.commit())
        .catch(() => trx.rollback()),
    );
    expect(await read()).toEqual([1, 2]);
    if (application.name === "postgres") await expect(insert(1)).rejects.toThrow("a statement in it had failed");
  });

  test("a task that ends the transaction, a transaction passed as the knex, and an invalid option are rejected", async () => {
    const [locks, knex] = [await memory(), await application.knex()];
    const { table } = await notes(knex);
    const ending = lockedTransaction(locks, knex, "key", async (trx) => {
      await trx(table).insert({ id: 1 });
      await trx.rollback();
    });
    await expect(ending).rejects.toThrow(/The task committed or rolled back the transaction itself/);
    const wrapped = {
      transaction: <Result>(scope: (trx: Knex.Transaction) => Promise<Result>) => knex.transaction(scope),
    };
    await expect(lockedTransaction(locks, wrapped, "key", (trx) => trx.rollback())).rejects.toThrow(
      "transaction itself",
    );
    const trx = await knex.transaction();
    await expect(lockedTransaction(locks, trx, "key", () => {})).rejects.toThrow(LockConfigError);
    await trx.rollback();
    await expect(lockedTransaction(locks, knex, "key", { margin: Number.NaN }, () => {})).rejects.toThrow(
      /margin: NaN/,
    );
    await expect(lockedTransaction(locks, knex, "key", { tll: 1 } as never, () => {})).rejects.toThrow(/"tll"/);
  });
});

describe.each(servers)("on $name", (application) => {
  const killed = async (trx: Knex.Transaction) => {
    const [id] = application.name === "postgres" ? ["pg_backend_pid()"] : ["connection_id()"];
    const found: unknown = await trx.select(trx.raw(`${id} as id`)).first();
    await application.database?.terminate((found as { id: number }).id);
    await sleep(50);
  };

  test("a COMMIT on a dead connection rejects as rolled back or with an unknown outcome", async () => {
    const [locks, knex] = [await memory(), await application.knex()];
    const { table, read } = await notes(knex);
    const dying = lockedTransaction(locks, knex, "key", async (trx) => {
      await trx(table).insert({ id: 1 });
      await killed(trx);
    });
    const error = await rejection(dying);
    expect(error).toBeInstanceOf(LockBackendError);
    // On the other servers, dlock checks before the COMMIT that the transaction is still open.
    const isAsked = application.name !== "postgres";
    expect(String(error)).toMatch(isAsked ? /was rolled back/ : /the COMMIT .* got no reply: .* not known/);
    expect(error).toMatchObject({ key: "key", noEffect: isAsked, cause: expect.any(Error) as Error });
    expect(await read()).toEqual([]);
    expect((await locks.inspect("key")).holders).toHaveLength(isAsked ? 0 : 1);
  });

  test("losing the lock while COMMIT is in flight is a LockLostError that carries the result", async () => {
    const [locks, direct] = [await memory(), await application.knex()];
    const { table, read } = await notes(direct);
    const link = await application.database?.link();
    if (link === undefined || application.name === "sqlite") return;
    const knex = knexFor(application.name, link.url);
    onTestFinished(() => link.heal());
    const options = { ttl: 1_000, autoRenew: false, margin: 20 };
    const slow = lockedTransaction(locks, knex, "key", options, async (trx) => {
      await trx(table).insert({ id: 1 });
      // PostgreSQL is the only server where dlock does not check before the COMMIT that the transaction is still open.
      link.delay(application.name === "postgres" ? 600 : 300);
      return "done";
    });
    const error = await rejection(slow);
    expect(error).toBeInstanceOf(LockLostError);
    expect(error).toHaveProperty("result", "done");
    expect(await read()).toEqual([1]);
  });

  test("a COMMIT that gets no reply does not hang once the lock is lost", async () => {
    const [locks, direct] = [await memory(), await application.knex()];
    const { table } = await notes(direct);
    const link = await application.database?.link();
    if (link === undefined || application.name === "sqlite") return;
    const knex = knexFor(application.name, link.url);
    onTestFinished(() => link.heal());
    const watch = new Stopwatch();
    const silent = lockedTransaction(locks, knex, "key", { ttl: 500, autoRenew: false, margin: 20 }, async (trx) => {
      await trx(table).insert({ id: 1 });
      link.freeze();
    });
    const error = await rejection(silent);
    expect(error).toBeInstanceOf(LockLostError);
    const known =
      application.name === "postgres"
        ? "during a COMMIT that got no reply: whether it took effect is not known"
        : "before its COMMIT: nothing was committed";
    expect(String(error)).toContain(`was lost ${known}`);
    assertFasterThan(await watch.elapsed(), 4_000);
  });

  test("the transaction's own settings are passed on", async () => {
    const [locks, knex] = [await memory(), await application.knex()];
    const { table } = await notes(knex);
    const readOnly = { transaction: { readOnly: true } };
    const writing = lockedTransaction(locks, knex, "key", readOnly, (trx) => trx(table).insert({ id: 1 }));
    await expect(writing).rejects.toThrow(/read.only/i);
    const misspelt = { transaction: { isolation: "serializable" } };
    await expect(lockedTransaction(locks, knex, "key", misspelt, () => {})).rejects.toThrow(/transaction: "isolation"/);
  });
});

describe.each(all.filter(({ name }) => name === "mariadb" || name === "mysql"))("on $name", (application) => {
  test("a knex with an unknown driver works too", async () => {
    const [locks, knex] = [await memory(), await application.knex()];
    const { table, read } = await notes(knex);
    // As for Oracle or SQL Server.
    const client = Object.create(knex.client as object, { driverName: { value: "other" } }) as object;
    const other = Object.assign((...names: [string]) => knex(...names), {
      client,
      transaction: async (scope: undefined, config: object) =>
        Object.defineProperty(await knex.transaction(scope as never, config), "client", { value: client }),
    });
    const write = (trx: Knex.Transaction) => trx(table).insert({ id: 1 });
    await lockedTransaction(locks, other as unknown as Knex, "key", write);
    expect(await read()).toEqual([1]);
  });

  test("a transaction that the server has ended is reported as a failure and cannot take a lock", async () => {
    const [locks, knex] = [await memory(), await application.knex()];
    const { table } = await notes(knex);
    const ending = lockedTransaction(locks, knex, "key", async (trx) => {
      await trx(table).insert({ id: 1 });
      await trx.schema.alterTable(table, (columns) => columns.integer("more"));
      await trx(table).insert({ id: 2 });
    });
    const error = await rejection(ending);
    expect(error).toMatchObject({ code: "LOCK_BACKEND", noEffect: false });
    expect(String(error)).toMatch(/was ended by the server/);
    for (const strategy of ["version", "for-update"] as const) {
      const trx = await knex.transaction();
      await trx.schema.alterTable(table, (columns) => columns.integer(`of_${strategy.length}`));
      const options = { locks: openProvider(knex, { strategy }) };
      await expect(lockInTransaction(trx, "key", options)).rejects.toThrow("There is no open transaction");
      await trx.rollback();
    }
  });
});

describe.each(all.filter(({ name }) => name === "postgres"))("on $name", (application) => {
  test("a COMMIT that PostgreSQL turned into a rollback is reported as a failure", async () => {
    const [locks, knex] = [await memory(), await application.knex()];
    const { table, read } = await notes(knex);
    const swallowing = lockedTransaction(locks, knex, "key", async (trx) => {
      await trx(table).insert({ id: 1 });
      await trx.raw("SELECT 1 / 0").catch(() => {});
    });
    const error = await rejection(swallowing);
    expect(error).toMatchObject({ code: "LOCK_BACKEND", noEffect: true });
    expect(String(error)).toMatch(/was rolled back: a statement in it had failed/);
    expect(await read()).toEqual([]);
  });

  test("a rollback is also detected from Prisma's own error format", async () => {
    const [locks, knex] = [await memory(), await application.knex()];
    // This imitates Prisma's engine without a driver adapter, as in versions before 7.
    const prismaLike = (trx: Knex.Transaction) => ({
      $queryRawUnsafe: (sql: string) =>
        trx.raw(sql).catch(({ code, message }: { code: string; message: string }) => {
          throw Object.assign(new Error("Raw query failed"), { code: "P2010", meta: { code, message } });
        }),
    });
    const database = {
      transaction: <Result>(scope: (trx: ReturnType<typeof prismaLike>) => Promise<Result>): Promise<Result> =>
        knex.transaction((trx) => scope(prismaLike(trx))),
    };
    const swallowing = lockedTransaction(locks, database, "key", async (trx) => {
      await trx.$queryRawUnsafe("SELECT 1 / 0").catch(() => {});
    });
    await expect(swallowing).rejects.toMatchObject({ code: "LOCK_BACKEND", noEffect: true });
  });

  test("a COMMIT that the database refuses rejects with the driver's own error", async () => {
    const [locks, knex] = [await memory(), await application.knex()];
    const { table, read } = await notes(knex);
    await knex.schema.alterTable(table, (columns) => {
      columns.integer("parent").references("id").inTable(table).deferrable("deferred");
    });
    const orphan = lockedTransaction(locks, knex, "key", (trx) => trx(table).insert({ id: 1, parent: 2 }));
    await expect(orphan).rejects.toMatchObject({ code: "23503" });
    expect(await read()).toEqual([]);
  });

  test("a function that retries after a rejected COMMIT returns the result of the last attempt", async () => {
    const [locks, knex] = [await memory(), await application.knex()];
    const { table, read } = await notes(knex);
    await knex.schema.alterTable(table, (columns) => {
      columns.integer("parent").references("id").inTable(table).deferrable("deferred");
    });
    const repeating = {
      async transaction<Result>(scope: (trx: Knex.Transaction) => Promise<Result>): Promise<Result> {
        return knex.transaction(scope).catch(() => knex.transaction(scope));
      },
    };
    const orphanAtFirst = (last: () => number) => {
      let attempts = 0;
      return lockedTransaction(locks, repeating, "key", async (trx) => {
        const isFirst = attempts++ === 0;
        await trx(table).insert({ id: attempts, parent: isFirst ? 99 : null });
        return isFirst ? 1 : last();
      });
    };
    expect(await orphanAtFirst(() => 2)).toBe(2);
    expect(await read()).toEqual([2]);
    await knex(table).del();
    const soldOut = new Error("sold out");
    const failing = orphanAtFirst(() => {
      throw soldOut;
    });
    await expect(failing).rejects.toBe(soldOut);
    expect(await read()).toEqual([]);
  });
});

test.each(["refuses a promise", "refuses it behind an async function", "takes it for a result"])(
  "a synchronous driver is rejected before any work is done if it %s",
  async (how) => {
    const raw = new Libsql(":memory:");
    onTestFinished(() => void raw.close());
    raw.exec("CREATE TABLE stock (pieces INT); INSERT INTO stock VALUES (10)");
    // Drizzle does this with such a driver.
    const transaction = <Result>(scope: (trx: object) => Promise<Result>): Promise<Result> =>
      raw.transaction(() => {
        const result = scope({});
        if (how !== "takes it for a result") throw new TypeError("Transaction function cannot return a promise");
        return result;
      })() as Promise<Result>;
    const isAsync = how === "refuses it behind an async function";
    const database = {
      transaction: isAsync
        ? async <Result>(scope: (trx: object) => Promise<Result>): Promise<Result> => transaction(scope)
        : transaction,
    };
    const sell = () => void raw.exec("UPDATE stock SET pieces = pieces - 1");
    const refused = isAsync ? { name: "TypeError" } : { code: "LOCK_CONFIG", field: "database" };
    await expect(lockedTransaction(await memory(), database, "key", sell)).rejects.toMatchObject(refused);
    await sleep(20);
    expect(raw.prepare("SELECT pieces FROM stock").get()).toMatchObject({ pieces: 10 });
  },
);

test("options that a synchronous driver ignores leave no unhandled rejection", async () => {
  const unhandled: unknown[] = [];
  const record = (reason: unknown) => void unhandled.push(reason);
  process.on("unhandledRejection", record);
  onTestFinished(() => void process.off("unhandledRejection", record));
  // better-sqlite3 does this.
  const database = {
    transaction(scope: (trx: object) => Promise<unknown>): never {
      void scope({});
      throw new TypeError("Transaction function cannot return a promise");
    },
  };
  const options = { transaction: { isolationLevel: "serializable" } };
  await expect(lockedTransaction(await memory(), database, "key", options, () => {})).rejects.toThrow("promise");
  await new Promise((resolve) => setImmediate(resolve));
  expect(unhandled).toEqual([]);
});

test("if the library rejects as soon as the connection breaks, the lock is held until the task ends", async () => {
  const [locks, broken] = [await memory(), new Error("the connection has ended")];
  // postgres.js does this.
  const database = {
    transaction: <Result>(scope: (trx: object) => Promise<Result>): Promise<Result> =>
      Promise.race([scope({}), sleep(10).then(() => Promise.reject(broken))]),
  };
  let isWorking = false;
  const task = async () => {
    isWorking = true;
    await sleep(100);
    isWorking = false;
  };
  await expect(lockedTransaction(locks, database, "key", task)).rejects.toBe(broken);
  expect(isWorking).toBe(false);
});

test("a database that cannot run the pre-commit probe still commits", async () => {
  // This simulates Oracle before 23ai, which requires a table in every query.
  const trx = { query: () => Promise.reject(new Error("ORA-00923: FROM keyword not found where expected")) };
  const oracle = {
    transaction: <Result>(scope: (one: typeof trx) => Promise<Result>) => Promise.resolve(trx).then(scope),
  };
  expect(await lockedTransaction(await memory(), oracle, "key", () => "done")).toBe("done");
});
