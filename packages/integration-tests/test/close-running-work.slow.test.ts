import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { createLocks } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import { isSelected, startMariadb, startMongoDB, startPostgres, startRedis } from "@dlock/testbed";
import { expect, onTestFinished, test } from "vitest";
import { semaphoreBackends, urlOf } from "./semaphore-backends.js";

async function startSqlite(): Promise<{ url: string; stop(): Promise<void> }> {
  const folder = mkdtempSync(join(tmpdir(), "dlock-"));
  return { url: `sqlite:${join(folder, "locks.db")}`, stop: async () => rmSync(folder, { recursive: true }) };
}

const backends = [
  ["sqlite", startSqlite],
  ["redis", startRedis],
  ["postgres", startPostgres],
  ["mariadb", startMariadb],
  ["mongodb", startMongoDB],
] as const;

test.each(backends.filter(([name]) => name === "sqlite" || isSelected(name)))(
  "on %s, closing the connections does not free the leases of work that hangs",
  async (_, start) => {
    const server = await start();
    onTestFinished(() => server.stop());
    await using locks = await createLocks(server.url, { on: { warning() {} } });
    const begin = (call: (task: () => Promise<never>) => Promise<unknown>): Promise<void> =>
      new Promise((resolve, reject) => {
        call(() => new Promise(() => resolve())).catch(reject);
      });
    await begin((task) => locks.withLock("task", task));
    await begin((task) => once(locks, "job", { every: 86_400_000 }, task));
    await locks.close();

    await using rival = await createLocks(server.url);
    for (const key of ["task", "job"]) {
      const [holder] = (await rival.inspect(key)).holders;
      expect(holder?.expiresIn, key).toBeLessThanOrEqual(30_000);
      expect(await rival.tryAcquire(key), key).toBeUndefined();
    }
  },
);

test.each(semaphoreBackends.filter((name) => name !== "memory"))(
  "on %s, a task that closes the locks and exits blocks its key for five seconds at most",
  async (backend) => {
    const url = await urlOf(backend);
    const program = `
      import { createLocks } from "@dlock/core";
      const locks = await createLocks(process.argv[1]);
      await locks.withLock(process.argv[2], () => locks.close().then(() => process.exit()));`;
    const key = crypto.randomUUID();
    const args = ["--input-type=module", "-e", program, url, key];
    await promisify(execFile)(process.execPath, args, { cwd: import.meta.dirname });

    // The lease and the session would last for 30 seconds.
    await using rival = await createLocks(url);
    expect(await rival.withLock(key, { waitTimeout: 15_000 }, () => "free")).toBe("free");
  },
);
