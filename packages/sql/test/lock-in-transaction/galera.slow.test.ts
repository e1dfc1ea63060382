import { createLocks } from "@dlock/core";
import { lockInTransaction, mysql2Executor, sqlProvider } from "@dlock/sql";
import { galeraConfig, isSelected, startMariadb } from "@dlock/testbed";
import { assertFasterThan, now, sleep, until } from "@dlock/testbed/kit";
import { createPool } from "mysql2/promise";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { newKey } from "../helpers/server.js";

const config = isSelected("mariadb") ? await galeraConfig() : undefined;
const node = config && (await startMariadb(config));
afterAll(() => node?.stop());

// Skipped without Galera. Its library comes from a Debian package, which only root can install.
test.skipIf(node === undefined)(
  "on Galera, a lock outlasts its transaction's first seconds for other nodes, and a rollback frees it",
  async () => {
    const url = node?.url ?? "";
    await until(async () => (await node?.query("SHOW STATUS LIKE 'wsrep_ready'"))?.[0]?.["Value"] === "ON");
    const pool = createPool(url.replace("mariadb:", "mysql:"));
    const provider = sqlProvider(pool);
    const locks = await createLocks(provider);
    onTestFinished(async () => {
      await locks.close();
      await provider.close();
      await pool.end();
    });
    const key = newKey();
    const connection = await pool.getConnection();
    await connection.beginTransaction();
    await lockInTransaction(mysql2Executor(connection), key, { locks: provider });
    await sleep(2_500);
    // This is the view of another node, which does not know that the row is locked.
    expect((await locks.inspect(key)).holders).toHaveLength(1);
    expect(await locks.tryAcquire(key)).toBeUndefined();
    await connection.rollback();
    connection.release();
    const since = now();
    await (await locks.acquire(key, { waitTimeout: 5_000 })).release();
    assertFasterThan(now() - since, 1_000);
  },
);
