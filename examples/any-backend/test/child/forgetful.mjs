// Uses locks in several ways and never calls close(). Prints the milliseconds between its last line and its exit.
import { createLocks } from "@dlock/core";

const [url, end] = process.argv.slice(2);
const locks = await createLocks(url);
const key = `${end}-${process.pid}`;

const first = await locks.acquire(key);
// This timer is unref'd, so only the wait below keeps the process alive.
setTimeout(() => void first.release(), 50).unref();
await locks.withLock(key, () => {});
{
  await using _ = await locks.acquire(key);
}
if (end === "holds") await locks.acquire(key);

const last = performance.now();
process.on("exit", () => console.log(Math.round(performance.now() - last)));
