import { createLocks } from "@dlock/core";
import { lockInTransaction } from "@dlock/sql";
import { isSelected, startMariadb } from "@dlock/testbed";
import createKnex from "knex";
import { expect, onTestFinished, test } from "vitest";

test.runIf(isSelected("mariadb"))("only for-update is refused on a server that calls itself TiDB", async () => {
  // Debian has no TiDB. The name MariaDB stays in the version, so that dlock uses the syntax that this server accepts.
  const database = await startMariadb({ version: "10.11.0-MariaDB-TiDB-v8.5.6" });
  onTestFinished(() => database.stop());
  const refusal = { code: "LOCK_CONFIG", field: "strategy", message: expect.stringContaining("TiDB") };
  const url = `${database.url}?strategy=for-update`;
  await expect(createLocks(url, { connect: true })).rejects.toMatchObject(refusal);
  await using locks = await createLocks(url);
  await expect(locks.tryAcquire("k")).rejects.toMatchObject(refusal);

  const knex = createKnex({ client: "mysql2", connection: database.url });
  onTestFinished(() => knex.destroy());
  await expect(knex.transaction((trx) => lockInTransaction(trx, "k", { locks }))).rejects.toMatchObject(refusal);
  await using leases = await createLocks(database.url);
  expect(await leases.withLock("k", () => "held")).toBe("held");
});
