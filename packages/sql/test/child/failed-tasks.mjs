// Lets tasks fail as a suite under pg-transactional-tests would, with the given version of pg.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createRequire } from "node:module";
import { createLocks } from "@dlock/core";
import { lockedTransaction } from "@dlock/sql";

const [url, table, driver] = process.argv.slice(2);
const require = createRequire(import.meta.url);
const { Pool } = require(driver);
require.cache[require.resolve("pg")] = require.cache[require.resolve(driver)];
const { testTransaction } = require("pg-transactional-tests");

const [pool, locks] = [new Pool({ connectionString: url }), await createLocks("memory:")];
const declined = new Error("declined");
const insert = (client) => client.query(`INSERT INTO ${table} VALUES (2)`);
const tasks = [
  (client) => Promise.all([insert(client).then(() => client.query("SELECT 1")), Promise.reject(declined)]),
  (client, lock) => Promise.all([insert(client), once(lock.signal, "abort")]).then(() => Promise.reject(declined)),
];

testTransaction.start();
await pool.query(`CREATE TABLE ${table} AS SELECT 1 AS id`);
for (const task of tasks) {
  await assert.rejects(lockedTransaction(locks, pool, "key", { ttl: 1_000, autoRenew: false }, task), declined);
  assert.deepEqual((await pool.query(`SELECT id FROM ${table}`)).rows, [{ id: 1 }]);
}
await testTransaction.close();
process.stdout.write("passed", () => process.exit());
