import { lockInTransaction, mysql2Executor, type SqlExecutor, type Strategy } from "@dlock/sql";
import { isSelected, startMariadb, startMysql } from "@dlock/testbed";
import { until } from "@dlock/testbed/kit";
import { createConnection } from "mysql2/promise";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { newTable, openServers } from "../helpers/server.js";

const blockingSelect = /MAX_EXECUTION_TIME/;

/** Begins a transaction. `onStatement` runs before each of dlock's statements in it, and may return another text. */
async function begin(url: string, onStatement = async (sql: string) => sql) {
  const connection = await createConnection(url.replace("mariadb:", "mysql:"));
  onTestFinished(() => connection.destroy());
  await connection.beginTransaction();
  const inner = mysql2Executor(connection);
  const sent: string[] = [];
  const executor: SqlExecutor = {
    dialect: "mysql",
    get transaction() {
      return inner.transaction;
    },
    async run(sql, values) {
      sent.push(sql);
      return inner.run(await onStatement(sql), values);
    },
  };
  const blocked = (times = 1) => until(() => sent.filter((sql) => blockingSelect.test(sql)).length >= times, 20_000);
  return { connection, executor, sent, blocked };
}

describe.each(await openServers("mariadb", "mysql"))("a long wait in a transaction on $name", ({ database }) => {
  async function waitBehindHolder(signal?: AbortSignal) {
    const locks = openProvider(database.url, { table: newTable() });
    const [holder, waiter] = [await begin(database.url), await begin(database.url)];
    await lockInTransaction(holder.executor, "k", { locks });
    const waiting = lockInTransaction(waiter.executor, "k", { locks, signal });
    return { locks, holder, waiter, waiting };
  }

  test("outlasts a wait that times out, and sets nothing in the application's session", async () => {
    const { locks, holder, waiter, waiting } = await waitBehindHolder();
    await waiter.blocked(2);
    await holder.connection.commit();
    await waiting;
    expect(waiter.sent.filter((sql) => /^SET\b|(?<!@)@\w/.test(sql))).toEqual([]);
    const rival = lockInTransaction((await begin(database.url)).executor, "k", { locks, waitTimeout: 0 });
    await expect(rival).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
  });

  test("sends nothing more if it gets the row after an abort", async () => {
    const abort = new AbortController();
    const { holder, waiter, waiting } = await waitBehindHolder(abort.signal);
    await waiter.blocked();
    abort.abort(new Error("stop"));
    await expect(waiting).rejects.toThrow("stop");
    await holder.connection.commit();
    for (let round = 0; round < 3; round++) await waiter.connection.query("DO 0");
    expect(waiter.sent.at(-1)).toMatch(blockingSelect);
  });

  test("is not needed for a free lock with for-update", async () => {
    const locks = openProvider(database.url, { table: newTable(), strategy: "for-update" });
    const { executor, sent } = await begin(database.url);
    await lockInTransaction(executor, "k", { locks });
    expect(sent.filter((sql) => /rollback_on_timeout|_rows/.test(sql))).toEqual([expect.stringContaining("NOWAIT")]);
  });
});

const strictServers = await Promise.all(
  (["mariadb", "mysql"] as const)
    .filter((name) => isSelected(name))
    .map(async (name) => {
      const start = name === "mariadb" ? startMariadb : startMysql;
      return { name, server: await start({ "innodb-rollback-on-timeout": "ON", "innodb-lock-wait-timeout": "1" }) };
    }),
);
afterAll(() => Promise.all(strictServers.map(({ server }) => server.stop())));

describe.each(strictServers)("with innodb_rollback_on_timeout on $name", ({ name, server: { url } }) => {
  const open = (strategy: Strategy = "for-update") => openProvider(url, { table: newTable(), strategy });

  /** Begins a transaction for which a rival takes the key between dlock's probe and the transaction's statement. */
  async function beginLoser(rewrite = (sql: string) => sql) {
    const locks = open();
    const rival = await begin(url);
    let taking: Promise<void> | undefined;
    const loser = await begin(url, async (sql) => {
      if (sql.includes("NOWAIT")) taking ??= lockInTransaction(rival.executor, "k", { locks });
      await taking;
      return rewrite(sql);
    });
    // A rollback would remove the savepoint.
    await loser.connection.query("SAVEPOINT intact");
    const expectIntact = () => expect(loser.connection.query("RELEASE SAVEPOINT intact")).resolves.toBeDefined();
    return { locks, rival, loser, expectIntact };
  }

  test("a waiter that loses the race for a free key keeps its transaction, and gets its turn", async () => {
    const { locks, rival, loser, expectIntact } = await beginLoser();
    const waiting = lockInTransaction(loser.executor, "k", { locks, waitTimeout: 20_000 });
    // The third wait on MariaDB follows one that has timed out. MySQL polls after it has asked for the setting.
    const hasPolled = () => loser.sent.some((sql) => sql.includes("harmless"));
    await Promise.race([waiting, name === "mariadb" ? loser.blocked(3) : until(hasPolled)]);
    await rival.connection.commit();
    await waiting;
    await expectIntact();
  });

  test("a single attempt that loses the race times out, and keeps its transaction", async () => {
    const { locks, loser, expectIntact } = await beginLoser();
    const attempt = lockInTransaction(loser.executor, "k", { locks, waitTimeout: 0 });
    await expect(attempt).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
    await expectIntact();
  });

  test.each(["for-update", "version"] as const)("%s keeps the transaction through a long wait", async (strategy) => {
    const locks = open(strategy);
    const [holder, waiter] = [await begin(url), await begin(url)];
    // Some libraries use one object for all transactions of a connection, so dlock takes the row for their own.
    await lockInTransaction(waiter.executor, "k", { locks, waitTimeout: 0 });
    await waiter.connection.commit();
    await lockInTransaction(holder.executor, "k", { locks });
    await waiter.connection.beginTransaction();
    await waiter.connection.query("SAVEPOINT intact");
    const waiting = lockInTransaction(waiter.executor, "k", { locks, waitTimeout: 5_000 });
    await expect(waiting).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
    await waiter.connection.query("RELEASE SAVEPOINT intact");
  });

  test.runIf(name === "mariadb")("if a proxy removes comments, the error names the rollback", async () => {
    const { locks, loser } = await beginLoser((sql) => sql.replaceAll(/\/\*M!.*?\*\//gs, ""));
    await expect(lockInTransaction(loser.executor, "k", { locks, waitTimeout: 20_000 })).rejects.toMatchObject({
      code: "LOCK_BACKEND",
      retryable: false,
      message: expect.stringContaining("rolled the transaction back"),
    });
  });
});
