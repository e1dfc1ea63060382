// Moves money between two accounts, one unit in each transaction. It begins when its parent sends a message.
import { once } from "node:events";
import { createLocks } from "@dlock/core";
import { lockedTransaction } from "@dlock/sql";
import createKnex from "knex";

const [url, table, from, to, count] = process.argv.slice(2);
const client = url.startsWith("postgres") ? "pg" : "mysql2";
const knex = createKnex({ client, connection: url.replace(/^mariadb:/, "mysql:") });
const locks = await createLocks(url, { prefix: `${table}:`, connect: true });
process.send("ready");
await once(process, "message");

/** Without the locks, the separate read loses updates, and the opposite order of the writes deadlocks. */
async function add(trx, id, amount) {
  const { balance } = await trx(table).where({ id }).first();
  await trx(table)
    .where({ id })
    .update({ balance: balance + amount });
}

for (let done = 0; done < Number(count); done++) {
  await lockedTransaction(locks, knex, [from, to], { waitTimeout: 20_000 }, async (trx) => {
    await add(trx, from, -1);
    await add(trx, to, 1);
  });
}
await Promise.all([locks.close(), knex.destroy()]);
process.disconnect();
