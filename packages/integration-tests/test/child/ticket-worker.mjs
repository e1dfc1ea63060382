// Resumes each ticket that it receives. It reports the time of its critical section by the host's monotonic clock.
import { setTimeout as sleep } from "node:timers/promises";
import { createLocks } from "@dlock/core";
import { resumeTicket } from "@dlock/core/recipes";

const [url, ttl] = process.argv.slice(2);
const locks = await createLocks(url, { ttl: Number(ttl), connect: true });
const report = (message) => new Promise((resolve) => process.send(message, resolve));

async function work({ id, ticket, diesIfResumed }) {
  const lock = await resumeTicket(locks, ticket);
  if (lock) {
    await report({ id, type: "resumed", token: lock.fencingToken });
    if (diesIfResumed) process.kill(process.pid, "SIGKILL");
    await sleep(2);
    const now = process.hrtime.bigint();
    if (lock.certainFor() > 0) await report({ id, type: "held", at: now });
    await lock.release();
  }
  await report({ id, type: "done" });
}

process.on("message", (job) => void work(job));
process.on("disconnect", () => void locks.close());
await report({ type: "ready" });
