// Runs three instances of a service for eight seconds. The argument selects the scheduler.
import { fork } from "node:child_process";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

const schedulers = ["nest", "node-cron", "croner", "node-schedule", "toad-scheduler"];
const [scheduler = "nest"] = process.argv.slice(2);
if (!schedulers.includes(scheduler)) {
  throw new Error(`Unknown scheduler: ${scheduler}. Choose from ${schedulers.join(", ")}.`);
}

// The default backend must not clash with a configuration file of yours, which dlock would refuse to replace.
const defaultBackend = { DLOCK_URL: `sqlite:${join(tmpdir(), "dlock-examples.db")}`, DLOCK_CONFIG: "" };
const options = process.env["DLOCK_URL"] ? {} : { cwd: tmpdir(), env: { ...process.env, ...defaultBackend } };
// The decorators of NestJS need a compiler.
const program = new URL(scheduler === "nest" ? "../dist/nest.js" : `${scheduler}.ts`, import.meta.url);
const instances = [1, 2, 3].map(() => fork(program, options));
await sleep(8_000);
for (const instance of instances) instance.kill("SIGTERM");
