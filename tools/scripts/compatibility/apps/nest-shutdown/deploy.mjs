// Sends SIGTERM to service.mjs under traffic, and checks that no work fails and no lock stays behind.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { createLocks } from "@dlock/core";
import { Queue } from "bullmq";

const { REDIS_URL, POSTGRES_URL, MONGODB_URL } = process.env;

for (const place of ["first", "last"]) {
  for (const orm of ["typeorm", "sequelize", "mikroorm"]) await deploy(orm, place, POSTGRES_URL);
  await deploy("mongoose", place, MONGODB_URL);
}
console.log("no work failed");

async function deploy(orm, place, lockUrl) {
  const name = `${orm}-${place}-${process.pid}`;
  const queue = new Queue(name, { connection: { url: REDIS_URL } });
  await queue.addBulk(Array.from({ length: 500 }, () => ({ name: "ship", data: {} })));
  const options = { stdio: ["ignore", "pipe", "inherit"], timeout: 60_000, killSignal: "SIGKILL" };
  const service = spawn(process.execPath, ["service.mjs", orm, place, name], options);
  const closed = once(service, "close");
  const lines = [];
  createInterface(service.stdout).on("line", (line) => lines.push(line));
  const count = (start) => lines.filter((line) => line.startsWith(start)).length;
  async function until(condition) {
    while (!condition()) {
      assert.equal(service.exitCode ?? service.signalCode, null, "the service ended early");
      await sleep(10);
    }
  }

  await until(() => count("http:") > 0 && count("began job") > 0 && count("began tick") > 0);
  const url = lines.find((line) => line.startsWith("http:"));
  const requests = Array.from({ length: 8 }, () => fetch(url, { method: "POST" }));
  await until(() => count("accepted") === requests.length);
  service.kill("SIGTERM");
  for (const { status } of await Promise.all(requests)) assert.equal(status, 201, name);
  assert.deepEqual(await closed, [null, "SIGTERM"]);

  assert.equal(count("ended"), count("began"), `${name}: work was cut off`);
  assert.equal(count("disconnected"), 1, `${name}: the ORM did not disconnect`);
  assert.equal(lines.at(-1), "disconnected", `${name}: the ORM disconnected before the work ended`);
  const jobs = await queue.getJobCounts("completed", "failed", "active");
  assert.deepEqual(jobs, { completed: count("ended job"), failed: 0, active: 0 });
  const locks = await createLocks(lockUrl);
  for await (const { key, holders } of locks.list(`${name}:*`)) assert.deepEqual(holders, [], key);
  await Promise.all([locks.close(), queue.close()]);
  console.log(`${orm}, dlock imported ${place}: ${requests.length} requests and ${jobs.completed} jobs finished`);
}
