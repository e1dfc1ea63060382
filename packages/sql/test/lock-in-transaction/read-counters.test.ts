import { mysql2Executor, type SqlExecutor } from "@dlock/sql";
import mysql from "mysql2/promise";
import { describe, expect, onTestFinished, test } from "vitest";
import { TransactionRunner } from "../../src/executors/transaction-runner.js";
import { isStillWithoutSnapshot, observeSnapshot } from "../../src/lock-in-transaction/steps/read-counters.js";
import { openServers } from "../helpers/server.js";

const [server] = await openServers("mysql");

describe.runIf(server)("on MySQL", () => {
  test("another call's SELECT is no snapshot if its reply arrives after the counters", async () => {
    const connection = await mysql.createConnection(server!.database.url);
    onTestFinished(() => connection.end());
    await connection.beginTransaction();
    const real = mysql2Executor(connection);
    let lateReply: PromiseWithResolvers<void> | undefined;
    const executor: SqlExecutor = {
      dialect: "mysql",
      transaction: connection,
      async run(sql, values) {
        const reply = await real.run(sql, values);
        if (sql.startsWith("SELECT")) await lateReply?.promise;
        else setImmediate(() => lateReply?.resolve());
        return reply;
      },
    };
    const runner = new TransactionRunner(executor);
    expect(await observeSnapshot(runner, () => false)).toBe("none");
    await new Promise(setImmediate);

    lateReply = Promise.withResolvers();
    const select = new TransactionRunner(executor).count("SELECT 1");
    expect(await isStillWithoutSnapshot(runner, () => false)).toBe(true);
    await select;

    await connection.query("SELECT 1");
    expect(await isStillWithoutSnapshot(runner, () => false)).toBe(false);
  });
});
