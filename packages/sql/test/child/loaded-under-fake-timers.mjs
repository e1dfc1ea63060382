// Loads dlock under fake timers, as a test file does that enables them before it imports the code under test.
import { mock } from "node:test";

const realSetImmediate = setImmediate;
mock.timers.enable();
const { createLocks } = await import("@dlock/core");
const { lockedTransaction } = await import("@dlock/sql");
if (process.argv[2] === "reset") mock.timers.reset();

let onRollback;
// Only a wait that lasts a turn of the event loop sees this late statement.
void new Promise((resolve) => (onRollback = resolve)).then(() => realSetImmediate(() => void client.query("SELECT 1")));

let isClosed;
const client = {
  async query(sql) {
    if (sql === "ROLLBACK") onRollback();
    return {};
  },
  on() {},
  off() {},
  release(destroy) {
    isClosed = destroy;
  },
};
const pool = { totalCount: 0, connect: async () => client };
const call = lockedTransaction(await createLocks("memory:"), pool, "key", () => Promise.reject(new Error("sold out")));
const { message } = await call.catch((error) => error);
process.stdout.write(JSON.stringify({ message, isClosed }));
