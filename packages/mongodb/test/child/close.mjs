// Closes its locks with a timeout when the parent says so.
import { once } from "node:events";
import { createLocks } from "@dlock/core";

const [url, state] = process.argv.slice(2);
const locks = await createLocks(url, { on: { warning() {} } });
if (state === "holding") {
  const lock = await locks.acquire(`close ${process.pid}`, { ttl: 3_000 });
  await new Promise((resolve) => locks.on("renewed", resolve));
  lock.throwIfLost();
}
process.send("ready");
await once(process, "message");
process.disconnect();
locks.tryAcquire(`pending ${process.pid}`).catch(() => {});
await locks.close({ grace: 100, timeout: 500 });
console.log("closed");
// Old drivers do not let dlock drop a pool's connections, which would keep the process alive.
setTimeout(() => process.exit(0), 1_000).unref();
