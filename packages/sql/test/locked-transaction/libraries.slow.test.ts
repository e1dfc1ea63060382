import { createLocks, type Locks } from "@dlock/core";
import { allowNestedTransactions, lockedTransaction } from "@dlock/sql";
import { sleep } from "@dlock/testbed/kit";
import { createPool as createCallbackPool } from "mariadb/callback";
import { createPool as createMariadbPool } from "mariadb";
import { createPool } from "mysql2";
import pg from "pg";
import { Sequelize } from "sequelize";
import { DataSource } from "typeorm";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { newTable, openServers, type Server } from "../helpers/server.js";
import { key, libraryCases, lucid, mikroOrm, type Run, wrapper } from "./library-cases.js";

const servers = await Promise.all(
  (await openServers("postgres", "mariadb", "mysql")).map(async (server) => ({
    ...server,
    cases: await libraryCases(server),
  })),
);
const nested = { code: "LOCK_CONFIG", message: expect.stringContaining("a savepoint commits nothing") as string };

async function memory(): Promise<Locks> {
  const locks = await createLocks("memory:");
  onTestFinished(() => locks.close());
  return locks;
}

/** A table with one account, whose balance is 100. */
async function account({ database }: Server) {
  const table = newTable();
  await database.query(`CREATE TABLE ${table} (id int PRIMARY KEY, balance int CHECK (balance >= 0))`);
  await database.query(`INSERT INTO ${table} VALUES (1, 100)`);
  const balance = async () => (await database.query(`SELECT balance FROM ${table}`))[0]?.["balance"];
  return { table, balance, withdraw: `UPDATE ${table} SET balance = balance - 10` };
}

describe.each(servers)("on $name", (server) => {
  describe.each(server.cases)("$title", (library) => {
    const wrapped = wrapper((scope) => library.transaction(scope));

    test("commits while the lock is held, directly and through a wrapper", async () => {
      const [locks, { balance, withdraw }] = [await memory(), await account(server)];
      const result = await library.locked(locks, {}, async (run) => {
        await run(withdraw);
        return [await balance(), (await locks.inspect(key)).holders.length];
      });
      expect([result, await balance()]).toEqual([[100, 1], 90]);
      await lockedTransaction(locks, wrapped, key, async (trx) => library.run(trx, withdraw));
      expect(await balance()).toBe(80);
    });

    test.runIf(server.postgres).each(["COMMIT", "ROLLBACK"])("rejects if the task has sent a %s", async (end) => {
      const [locks, { withdraw }] = [await memory(), await account(server)];
      const call = library.locked(locks, {}, async (run) => {
        for (const sql of [withdraw, end, withdraw]) await run(sql);
      });
      await expect(call).rejects.toMatchObject({ value: "ended by the task", transactionOutcome: "unknown" });
    });

    test.runIf(library.title === "pg")("rejects if the task has begun another transaction, which fails", async () => {
      const call = library.locked(await memory(), {}, async (run) => {
        for (const sql of ["COMMIT", "BEGIN"]) await run(sql);
        await Promise.allSettled([run("SELECT 1 / 0")]);
      });
      await expect(call).rejects.toMatchObject({ value: "ended by the task", transactionOutcome: "unknown" });
    });

    test.runIf(library.title === "pg")("commits after a rollback to a savepoint, and sends no probe", async () => {
      const [locks, { balance, withdraw }] = [await memory(), await account(server)];
      const query = vi.spyOn(pg.Client.prototype, "query");
      onTestFinished(() => query.mockRestore());
      await library.locked(locks, {}, async (run) => {
        await run("SAVEPOINT helper");
        await Promise.allSettled([run("SELECT 1 / 0")]);
        for (const sql of ["ROLLBACK TO helper", withdraw]) await run(sql);
      });
      expect(query.mock.calls.slice(-2).map(([sql]) => sql)).toEqual([withdraw, "COMMIT"]);
      expect(await balance()).toBe(90);
    });

    test("rolls back when the task fails", async () => {
      const [locks, { balance, withdraw }] = [await memory(), await account(server)];
      const mine = new Error("mine");
      const failing = library.locked(locks, {}, async (run) => {
        await run(withdraw);
        throw mine;
      });
      await expect(failing).rejects.toBe(mine);
      expect(await balance()).toBe(100);
    });

    test.runIf(/Drizzle|TypeORM/.test(library.title)).each(["fails", "has lost its lock"])(
      "refuses the statements of a branch that outlives a task that %s",
      async (how) => {
        const [locks, { balance, withdraw }] = [await memory(), await account(server)];
        let late: Run = async () => {};
        const call = library.locked(locks, {}, async (run) => {
          late = run;
          await run(withdraw);
          if (how === "fails") throw new Error("mine");
          await locks.forceRelease(key, { any: true, grace: 0 });
        });
        await expect(call).rejects.toThrow(/mine|by force/);
        await expect(async () => late(withdraw)).rejects.toThrow(/rolled back|released/);
        expect(await balance()).toBe(100);
      },
    );

    test.runIf(/Drizzle|TypeORM/.test(library.title))(
      "leaves no write of a branch that races the ROLLBACK",
      async () => {
        const [locks, { table, balance }] = [await memory(), await account(server)];
        let branch = Promise.resolve();
        const call = library.locked(locks, {}, async (run) => {
          const write = () => run(`UPDATE ${table} SET balance = balance + 1`);
          branch = (async () => {
            for (let count = 0; count < 20; count++) await write();
          })().catch(() => {});
          await write();
          throw new Error("mine");
        });
        await expect(call).rejects.toThrow("mine");
        await branch;
        expect(await balance()).toBe(100);
      },
    );

    test("rolls back when the lock is lost before COMMIT", async () => {
      const [locks, { balance, withdraw }] = [await memory(), await account(server)];
      const late = library.locked(locks, { ttl: 500, autoRenew: false }, async (run) => {
        await run(withdraw);
        await expect.poll(async () => (await locks.inspect(key)).holders).toEqual([]);
      });
      await expect(late).rejects.toMatchObject({ code: "LOCK_LOST" });
      expect(await balance()).toBe(100);
    });

    test("uses the isolation level", async () => {
      const [locks, { table }] = [await memory(), await account(server)];
      const isSerializable = async (run: Run) => {
        if (server.postgres) return JSON.stringify(await run("SHOW transaction_isolation")).includes('"serializable"');
        // Only at this level does a plain read lock its rows.
        await run(`SELECT * FROM ${table}`);
        return (await server.database.query(`SELECT * FROM ${table} FOR UPDATE SKIP LOCKED`)).length === 0;
      };
      expect(await library.locked(locks, { transaction: library.serializable }, isSerializable)).toBe(true);
      expect(await library.locked(locks, {}, isSerializable)).toBe(false);
    });

    test("refuses an isolation level that a wrapper drops", async () => {
      const options = { transaction: library.serializable };
      const dropping = lockedTransaction(await memory(), wrapped, key, options, () => expect.fail("the task ran"));
      await expect(dropping).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "transaction" });
    });

    test("refuses an open transaction, and names the way for test suites", async () => {
      const [locks, task] = [await memory(), vi.fn()];
      const inside = library.transaction((outer) => lockedTransaction(locks, outer as never, key, task));
      await expect(inside).rejects.toMatchObject({ code: "LOCK_CONFIG" });
      await expect(inside).rejects.toThrow("allowNestedTransactions()");
      // Only the server knows that Slonik is in a transaction, and dlock asks it after the task.
      expect(task).toHaveBeenCalledTimes(library.title === "Slonik" ? 1 : 0);
    });

    test("runs in the transaction of a test once that is allowed, and undoes only a failed task", async () => {
      const [locks, { table, balance, withdraw }] = [await memory(), await account(server)];
      onTestFinished(allowNestedTransactions());
      const [mine, endOfTest] = [new Error("mine"), new Error("the end of the test")];
      const task = async (trx: unknown) => library.run(trx as never, withdraw);
      const inside = library.transaction(async (outer) => {
        await lockedTransaction(locks, outer as never, key, { transaction: library.serializable }, task);
        const failing = lockedTransaction(locks, outer as never, key, (trx) =>
          task(trx).then(() => Promise.reject(mine)),
        );
        await expect(failing).rejects.toBe(mine);
        const joining = wrapper((scope) => scope(outer));
        await lockedTransaction(locks, joining, key, task);
        const rows = await library.run(outer as never, `SELECT balance FROM ${table}`);
        // Prisma 8 returns raw rows as text.
        expect(JSON.stringify(rows)).toContain(library.title === "Prisma 8" ? '"balance":"80"' : '"balance":80');
        throw endOfTest;
      });
      await expect(inside).rejects.toBe(endOfTest);
      expect(await balance()).toBe(100);
    });

    test("says that a wrapper which returns the scope's promise may be in an open transaction", async () => {
      const locks = await memory();
      const inside = library.transaction((outer) => {
        const joining = wrapper((scope) => scope(outer));
        return lockedTransaction(locks, joining, key, () => expect.fail("the task ran"));
      });
      await expect(inside).rejects.toThrow("an open transaction");
    });

    test.runIf("savepoint" in library)("refuses a wrapper that makes a savepoint", async () => {
      const [locks, { balance, withdraw }] = [await memory(), await account(server)];
      const inside = library.transaction((outer) => {
        const database = wrapper(async (scope) => library.savepoint?.(outer as never, scope));
        return lockedTransaction(locks, database, key, async (trx) => library.run(trx, withdraw));
      });
      await expect(inside).rejects.toMatchObject(nested);
      expect(await balance()).toBe(100);
    });

    const canTell = server.postgres || /knex|Lucid|Prisma|TypeORM|Sequelize|MikroORM/.test(library.title);
    test.runIf(canTell)("refuses a wrapper that joins an open transaction", async () => {
      const [locks, { balance, withdraw }] = [await memory(), await account(server)];
      const inside = library.transaction((outer) => {
        const database = wrapper(async (scope) => await scope(outer));
        return lockedTransaction(locks, database, key, async (trx) => library.run(trx, withdraw));
      });
      await expect(inside).rejects.toMatchObject(nested);
      expect(await balance()).toBe(100);
    });

    test.runIf(server.postgres)("lets a task set its own level and leave a savepoint open", async () => {
      const [locks, { balance, withdraw }] = [await memory(), await account(server)];
      await lockedTransaction(locks, wrapped, key, async (trx) => {
        for (const sql of ["SET TRANSACTION ISOLATION LEVEL SERIALIZABLE", "SAVEPOINT own", withdraw]) {
          await library.run(trx, sql);
        }
      });
      expect(await balance()).toBe(90);
    });

    test.runIf(server.postgres)("reports that a caught error has rolled the transaction back", async () => {
      const caught = library.locked(await memory(), {}, (run) => Promise.resolve(run("SELECT 1 / 0")).catch(() => {}));
      await expect(caught).rejects.toMatchObject({ code: "LOCK_BACKEND", noEffect: true });
    });

    test("reports through a wrapper that the server has aborted or ended the transaction", async () => {
      // A wrapper around knex may commit through DDL.
      const ending = library.title === "knex" ? "ROLLBACK" : `CREATE TABLE ${newTable()} (id int)`;
      const sql = server.postgres ? "SELECT 1 / 0" : ending;
      const ended = lockedTransaction(await memory(), wrapped, key, (trx) =>
        Promise.resolve(library.run(trx, sql)).catch(() => {}),
      );
      await expect(ended).rejects.toThrow(server.postgres ? "a statement in it had failed" : "was ended by the server");
    });

    test.runIf(server.postgres)("rejects when the server refuses the COMMIT", async () => {
      const { table, balance, withdraw } = await account(server);
      await server.database.query(`ALTER TABLE ${table} ADD parent int REFERENCES ${table} INITIALLY DEFERRED`);
      const locks = await memory();
      const orphan = library.locked(locks, {}, async (run) => run(`${withdraw}, parent = 2`));
      await expect(orphan).rejects.toThrow(/foreign.?key/i);
      expect([await balance(), (await locks.inspect(key)).holders]).toEqual([100, []]);
    });

    const refusals = ["serialization_failure", "insufficient_privilege"];
    test.runIf(server.postgres).each(refusals)("frees the key after %s in the COMMIT", async (condition) => {
      const [locks, { table, balance, withdraw }] = [await memory(), await account(server)];
      await server.database.query(`CREATE FUNCTION ${table}() RETURNS trigger LANGUAGE plpgsql
        AS 'BEGIN RAISE ${condition}; END'`);
      await server.database.query(`CREATE CONSTRAINT TRIGGER refuse AFTER UPDATE ON ${table} INITIALLY DEFERRED
        FOR EACH ROW EXECUTE FUNCTION ${table}()`);
      const refused = library.locked(locks, {}, async (run) => run(withdraw));
      await expect(refused).rejects.not.toMatchObject({ transactionOutcome: "unknown" });
      expect([await balance(), (await locks.inspect(key)).holders]).toEqual([100, []]);
    });
  });

  test("Lucid's global transaction is accepted only while nesting is allowed", async () => {
    const [locks, { balance, withdraw }, db] = [await memory(), await account(server), lucid(server)];
    onTestFinished(() => db.manager.closeAll());
    const call = () => lockedTransaction(locks, db, key, (trx) => trx.rawQuery(withdraw));
    await db.beginGlobalTransaction();
    try {
      const restore = allowNestedTransactions();
      await call().finally(restore);
      await expect(call()).rejects.toMatchObject(nested);
    } finally {
      await db.rollbackGlobalTransaction();
    }
    expect(await balance()).toBe(100);
  });

  describe.runIf(server.postgres)("a wrapper of an unknown library", () => {
    const library = server.cases.find(({ title }) => title === "pg")!;

    test.each([
      { when: "the task outlasts the allowance for drift", taskMs: 3_600_000, replyMs: 0 },
      { when: "replies are slow", taskMs: 0, replyMs: 200 },
    ])("is refused if it joins a transaction, even when $when", async ({ taskMs, replyMs }) => {
      const locks = await memory();
      // The task takes no real time. Instead, both clocks are read as if it had.
      const uptime = process.uptime.bind(process);
      const clock = vi.spyOn(process, "uptime");
      onTestFinished(() => clock.mockRestore());
      const task = () => void clock.mockImplementation(() => uptime() + taskMs / 1_000);
      const afterTask = (sql: string) => sql.replace("clock_timestamp()", `$& + interval '${taskMs} ms'`);
      const inside = library.transaction((outer) => {
        const query = (sql: string) =>
          library.run(outer as never, afterTask(sql)).then((reply) => sleep(replyMs).then(() => reply));
        const joining = wrapper(async (scope) => await scope({ query }));
        return lockedTransaction(locks, joining, key, task);
      });
      await expect(inside).rejects.toMatchObject(nested);
    });

    test("commits its own writes once if slow statements leave the transaction's age in doubt", async () => {
      const { balance, withdraw } = await account(server);
      const slow = wrapper((scope) =>
        library.transaction(async (trx) => {
          await library.run(trx as never, withdraw);
          await scope({ query: (sql: string) => sleep(100).then(() => library.run(trx as never, sql)) });
        }),
      );
      expect(await lockedTransaction(await memory(), slow, key, () => "done")).toBe("done");
      expect(await balance()).toBe(90);
    });

    test("does not roll back the next holder's writes on a connection that the lock guards", async () => {
      const [locks, { balance, withdraw }] = [await memory(), await account(server)];
      const client = new pg.Client(server.database.url);
      await client.connect();
      onTestFinished(() => client.end());
      const slow = wrapper(async (scope) => {
        await client.query("BEGIN");
        try {
          const result = await scope({ query: (sql: string) => sleep(50).then(() => client.query(sql)) });
          await client.query("COMMIT");
          return result;
        } catch (error) {
          await client.query("ROLLBACK");
          throw error;
        }
      });
      const call = () => lockedTransaction(locks, slow, key, () => client.query(withdraw));
      await Promise.all([call(), call()]);
      expect(await balance()).toBe(80);
    });

    test("is told that dlock's own statement failed if its query method takes no SQL", async () => {
      const query = () => Promise.reject(new TypeError("expected a builder"));
      const database = wrapper((scope) => library.transaction(() => scope({ query })));
      const call = lockedTransaction(await memory(), database, key, () => {});
      await expect(call).rejects.toThrow(/dlock's own statement.*expected a builder/);
    });
  });

  describe("MikroORM's unit of work", () => {
    async function open() {
      const [locks, { table, balance }] = [await memory(), await account(server)];
      const { em, entity, close } = await mikroOrm(server, table);
      onTestFinished(close);
      return { locks, table, balance, em: em.fork(), entity };
    }

    test("is not committed if the lock is lost during the flush", async () => {
      const { locks, balance, em, entity } = await open();
      const isFree = async () => (await locks.inspect(key)).holders.length === 0;
      em.getEventManager().registerSubscriber({ beforeUpdate: () => expect.poll(isFree).toBe(true) });
      const database = { transaction: em.transactional.bind(em) };
      const late = lockedTransaction(locks, database, key, { ttl: 1_000, autoRenew: false }, async (fork) => {
        (await fork.findOneOrFail(entity, 1)).balance = 1;
      });
      await expect(late).rejects.toMatchObject({ code: "LOCK_LOST" });
      expect(await balance()).toBe(100);
    });

    test("fails with the error of the flush", async () => {
      const { locks, em, entity } = await open();
      const mine = new Error("mine");
      em.getEventManager().registerSubscriber({ beforeUpdate: () => Promise.reject(mine) });
      const failing = lockedTransaction(locks, em, key, async (fork) => {
        (await fork.findOneOrFail(entity, 1)).balance = 1;
      });
      await expect(failing).rejects.toBe(mine);
    });

    test("does not begin with entities that were loaded before the lock", async () => {
      const { locks, table, balance, em, entity } = await open();
      await em.findOneOrFail(entity, 1);
      await server.database.query(`UPDATE ${table} SET balance = 50`);
      await lockedTransaction(locks, em, key, async (fork) => {
        (await fork.findOneOrFail(entity, 1)).balance -= 10;
      });
      expect(await balance()).toBe(40);
    });
  });

  describe("a hook that fails", () => {
    const mine = new Error("mine");
    const committed = { cause: mine, noEffect: false, message: expect.stringContaining("was committed") as string };
    const fail = () => Promise.reject(mine);

    test("after the COMMIT of Sequelize is reported as committed", async () => {
      const { balance, withdraw } = await account(server);
      const sequelize = new Sequelize(server.database.url.replace(/^mariadb:/, "mysql:"), { logging: false });
      onTestFinished(() => sequelize.close());
      const hooked = lockedTransaction(await memory(), sequelize, key, async (transaction) => {
        transaction.afterCommit(fail);
        await sequelize.query(withdraw, { transaction });
      });
      await expect(hooked).rejects.toMatchObject(committed);
      expect(await balance()).toBe(90);
    });

    test.runIf(server.postgres)("after a failed COMMIT of Sequelize is not", async () => {
      const { table, balance, withdraw } = await account(server);
      await server.database.query(
        `ALTER TABLE ${table} ADD parent int REFERENCES ${table} DEFERRABLE INITIALLY DEFERRED`,
      );
      const sequelize = new Sequelize(server.database.url, { logging: false });
      onTestFinished(() => sequelize.close());
      const hooked = lockedTransaction(await memory(), sequelize, key, async (transaction) => {
        transaction.afterCommit(fail);
        await sequelize.query(`${withdraw}, parent = 2`, { transaction });
      });
      await expect(hooked).rejects.toThrow("not known");
      expect(await balance()).toBe(100);
    });

    describe.each([
      { event: "beforeTransactionCommit", error: { message: "mine" }, left: 100 },
      { event: "afterTransactionCommit", error: committed, left: 90 },
    ])("in $event", ({ event, error, left }) => {
      test("of TypeORM reports whether the transaction was committed", async () => {
        const { balance, withdraw } = await account(server);
        const source = await new DataSource({ type: server.name, url: server.database.url }).initialize();
        onTestFinished(() => source.destroy());
        source.subscribers.push({ [event]: fail });
        const locks = await memory();
        const hooked = lockedTransaction(locks, source, key, (manager) => manager.query(withdraw));
        await expect(hooked).rejects.toMatchObject(error);
        expect([await balance(), (await locks.inspect(key)).holders]).toEqual([left, []]);
      });

      test("of MikroORM reports whether the transaction was committed", async () => {
        const { balance, withdraw } = await account(server);
        const { em, close } = await mikroOrm(server);
        onTestFinished(close);
        em.getEventManager().registerSubscriber({ [event]: fail });
        const hooked = lockedTransaction(await memory(), em, key, (fork) => fork.execute(withdraw));
        await expect(hooked).rejects.toMatchObject(error);
        expect(await balance()).toBe(left);
      });
    });
  });

  test.runIf(server.postgres)("a failed COMMIT of MikroORM is not mistaken for that of another fork", async () => {
    const { table, balance, withdraw } = await account(server);
    await server.database.query(
      `ALTER TABLE ${table} ADD parent int REFERENCES ${table} DEFERRABLE INITIALLY DEFERRED`,
    );
    const { em, close } = await mikroOrm(server);
    onTestFinished(close);
    // Plain forks share one event manager.
    const [fork, other] = [em.fork(), em.fork()];
    const database = wrapper(async (scope) => {
      await Promise.all([fork.begin(), other.begin()]);
      await scope(fork);
      await other.commit();
      await fork.commit();
    });
    const failing = lockedTransaction(await memory(), database, key, () => fork.execute(`${withdraw}, parent = 2`));
    await expect(failing).rejects.toMatchObject({ code: "23503" });
    expect(await balance()).toBe(100);
  });

  test("the next transaction on a query runner of TypeORM is not mistaken for an outer one", async () => {
    const { balance, withdraw } = await account(server);
    const source = await new DataSource({ type: server.name, url: server.database.url }).initialize();
    onTestFinished(() => source.destroy());
    const runner = source.createQueryRunner();
    const database = wrapper(async (scope) => {
      await runner.manager.transaction(scope);
      // The next caller does this when transactions share one connection.
      await runner.startTransaction();
    });
    await lockedTransaction(await memory(), database, key, () => runner.query(withdraw));
    expect(await balance()).toBe(90);
  });

  test.runIf(server.postgres)("only a wrapper with a parameter for it takes a string as options", async () => {
    const source = await new DataSource({ type: server.name, url: server.database.url }).initialize();
    onTestFinished(() => source.destroy());
    const [locks, options] = [await memory(), { transaction: "SERIALIZABLE" as never }];
    const call = (database: object) =>
      lockedTransaction(locks, database as DataSource, key, options, (manager) =>
        manager.query("SHOW transaction_isolation"),
      );
    const passing = { transaction: (scope: never, level: never) => source.transaction(level, scope) };
    expect(await call(passing)).toEqual([{ transaction_isolation: "serializable" }]);
    for (const database of [source, wrapper((scope) => source.transaction(scope))]) {
      await expect(call(database)).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "transaction" });
    }
  });

  test.runIf(server.postgres)("a wrapper may run queries first, and have options with a default", async () => {
    const pool = new pg.Pool({ connectionString: server.database.url });
    onTestFinished(() => pool.end());
    const database = {
      async transaction<Result>(scope: (client: pg.PoolClient) => Promise<Result>, options: object = {}) {
        const client = await pool.connect();
        await client.query(`BEGIN ISOLATION LEVEL ${(options as { isolationLevel: string }).isolationLevel}`);
        await client.query("SELECT set_config('app.tenant', '7', true); SAVEPOINT retry");
        try {
          return await scope(client);
        } finally {
          await client.query("COMMIT");
          client.release();
        }
      },
    };
    const [locks, options] = [await memory(), { transaction: { isolationLevel: "serializable", retries: 3 } }];
    // Repeat many times, because the check for an open transaction compares timestamps.
    for (let calls = 0; calls < 200; calls++) {
      const { rows } = await lockedTransaction(locks, database, key, options, (client) =>
        client.query("SHOW transaction_isolation"),
      );
      expect(rows).toEqual([{ transaction_isolation: "serializable" }]);
    }
  });

  test.runIf(server.postgres)("a wrapper works while fake timers stand still", { timeout: 30_000 }, async () => {
    const library = server.cases.find(({ title }) => title === "pg")!;
    const wrapped = wrapper((scope) => library.transaction(scope));
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const task = async (trx: never) => library.run(trx, "SELECT pg_sleep(0.02)");
    await expect(lockedTransaction(await memory(), wrapped, key, task)).resolves.toMatchObject({ rowCount: 1 });
  });

  test.runIf(server.postgres)("a pool of pg survives a connection that ends during the task", async () => {
    const pool = new pg.Pool({ connectionString: server.database.url, max: 1 });
    onTestFinished(() => pool.end());
    const locks = await memory();
    const dying = lockedTransaction(locks, pool, key, async (client) => {
      const { rows } = await client.query<{ id: number }>("SELECT pg_backend_pid() AS id");
      const ended = new Promise((resolve) => client.once("end", resolve));
      await server.database.terminate(rows[0]!.id);
      await ended;
    });
    await expect(dying).rejects.toMatchObject({ code: "LOCK_BACKEND", noEffect: true });
    const readOnly = lockedTransaction(locks, pool, key, { transaction: { readOnly: true } }, (client) =>
      client.query("CREATE TABLE never_made ()"),
    );
    await expect(readOnly).rejects.toThrow("read-only");
  });

  test.runIf(server.name === "mariadb")("a COMMIT of mariadb without a reply has an unknown outcome", async () => {
    const [{ withdraw }, link] = [await account(server), await server.database.link()];
    const pool = createMariadbPool(`${link.url.replace(/^mysql:/, "mariadb:")}?connectionLimit=1`);
    onTestFinished(() => pool.end());
    const cut = lockedTransaction(await memory(), pool, key, async (connection) => {
      await connection.query(withdraw);
      const query = connection.query.bind(connection);
      connection.query = ((sql: string) => {
        const reply = query(sql);
        if (sql === "COMMIT") link.cut();
        return reply;
      }) as typeof query;
    });
    await expect(cut).rejects.toThrow("whether it took effect is not known");
  });

  test.runIf(server.name === "mariadb")("pools with callbacks are refused", async () => {
    const { url } = server.database;
    const pools = [
      createPool(url.replace(/^mariadb:/, "mysql:")),
      createCallbackPool(url.replace(/^mysql:/, "mariadb:")),
    ];
    for (const pool of pools) {
      onTestFinished(() => new Promise<void>((resolve) => pool.end(() => resolve())));
      await expect(lockedTransaction(await memory(), pool as never, key, () => {})).rejects.toThrow("mysql2/promise");
    }
  });
});
