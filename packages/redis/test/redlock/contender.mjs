// Runs critical sections under redlock 4, redlock 5 or this package, and prints "overlap" if another process is inside
// one.
import { setTimeout as sleep } from "node:timers/promises";
import { Cluster, Redis } from "ioredis";

const [kind, deployment, ports, resource, count] = process.argv.slice(2);
const packages = { ours: "@dlock/redis/redlock", four: "redlock-4", five: "redlock-5" };
const { default: Redlock } = await import(packages[kind]);
const nodes = ports.split(",").map(Number);
/** Returns one client for each server, or one for the cluster. */
const connect = () =>
  deployment === "a cluster"
    ? [new Cluster(nodes.map((port) => ({ host: "127.0.0.1", port })))]
    : nodes.map((port) => new Redis(port));
const clients = connect();
const redlock = new Redlock(clients, { retryCount: 100_000, retryDelay: 4, retryJitter: 4 });
const [side] = connect();
const marker = `inside:${resource}`;

async function lockOf() {
  if (kind === "four") return redlock.lock(resource, 400);
  if (kind === "ours") return redlock.acquire([resource], 400);
  // Redlock 5 gives up the servers that agreed only when its tries are over: with many tries it would keep itself out.
  for (;;) {
    const lock = await redlock.acquire([resource], 400, { retryCount: 0 }).catch(() => undefined);
    if (lock !== undefined) return lock;
    await sleep(4 + Math.random() * 8);
  }
}

for (let done = 0; done < Number(count); done++) {
  const lock = await lockOf();
  // The marker of a killed process must expire before its lock. A relative expiry would start when the request arrives,
  // which can be much later on a busy machine.
  const isMarked = (await side.set(marker, kind, "PXAT", lock.expiration, "NX")) !== null;
  if (!isMarked && lock.expiration > Date.now()) console.log("overlap");
  await sleep(1);
  if (lock.expiration > Date.now()) await side.del(marker);
  // Redlock 5 would retry the release of a lost lock 100,000 times.
  await (kind === "four" ? lock.unlock() : redlock.release(lock, { retryCount: 0 })).catch(() => {});
  console.log("done");
}
process.exit();
