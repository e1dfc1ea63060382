// Takes locks as a suite under pg-transactional-tests would, with the given version of pg.
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { createLocks } from "@dlock/core";
import { sqlProvider } from "@dlock/sql";

const [url, table, driver] = process.argv.slice(2);
const require = createRequire(import.meta.url);
const { Pool } = require(driver);
require.cache[require.resolve("pg")] = require.cache[require.resolve(driver)];
const { testTransaction } = require("pg-transactional-tests");

const pool = new Pool({ connectionString: url });
const withHook = new Pool({
  connectionString: url,
  onConnect: (client) => client.query("SET application_name = hook"),
});
const open = (strategy, connect) => createLocks(sqlProvider(withHook, { strategy, table }), { connect });
const all = [await open("version", true), await open("advisory", false), await open("for-update", false)];
testTransaction.start();
for (let test = 0; test < 2; test++) {
  testTransaction.start();
  // The second test could not create this table if the first had been committed.
  await pool.query(`CREATE TABLE ${table}_app (id integer)`);
  const held = await Promise.all(all.map((locks, index) => locks.acquire(`key ${index}`)));
  await testTransaction.rollback();
  for (const [index, lock] of held.entries()) {
    assert.equal((await all[index].inspect(lock.key)).holders.length, 1);
    assert.equal(await all[index].tryAcquire(lock.key), undefined);
    await lock.release();
  }
}
await testTransaction.close();
process.stdout.write("passed", () => process.exit());
