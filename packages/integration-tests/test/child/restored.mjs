// Imitates one of several processes that are restored from one memory snapshot. All of them have the same process ID,
// draw the same random bits for ever, and have read the same clocks until the restore. It prints its first outcome,
// and keeps its lock, or waits for it, until it is killed.
import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";

const fill = (view) => view.fill(7);
const randomUUID = () => "07070707-0707-4707-8707-070707070707";
Object.assign(crypto, { randomFillSync: fill, randomBytes: (size) => fill(Buffer.alloc(size)), randomUUID });
Object.assign(globalThis.crypto, { getRandomValues: fill, randomUUID });
Object.defineProperty(process, "pid", { value: 1 });
syncBuiltinESMExports();

let isRestored = false;
for (const clock of [performance, Date]) {
  const now = clock.now.bind(clock);
  clock.now = () => (isRestored ? now() : 1);
}

const [url, key, api] = process.argv.slice(2);
setInterval(() => {}, 60_000);
if (api === undefined) {
  const { createLocks } = await import("@dlock/core");
  // To check `uses`, createLocks makes a claim that it never sends.
  const locks = await createLocks(url, { uses: ["readers"] });
  isRestored = true;
  const lock = await locks.tryAcquire(key);
  console.log(lock === undefined ? "refused" : "held");
  if (lock === undefined) await locks.acquire(key, { waitTimeout: Infinity });
} else {
  const [{ default: Redlock }, { Redis }] = await Promise.all([import(`@dlock/redis/${api}`), import("ioredis")]);
  const redlock = new Redlock([new Redis(url)]);
  isRestored = true;
  console.log((await redlock.acquire([key], 60_000)).value);
}
