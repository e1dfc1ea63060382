import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLocks } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import { isSelected, startMariadb, startMongoDB, startPostgres, startRedis } from "@dlock/testbed";
import { expect, onTestFinished, test } from "vitest";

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
