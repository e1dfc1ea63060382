import { randomUUID } from "node:crypto";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createLocks } from "@dlock/core";
import {
  isSelected,
  openMariadb,
  openMongoDB,
  openMysql,
  openPostgres,
  openRedis,
  openZooKeeper,
} from "@dlock/testbed";
import { removeSqliteFolder } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";

const limit = 3;
const instanceCount = 4;
const rounds = 25;

const servers = {
  redis: openRedis,
  zookeeper: openZooKeeper,
  postgres: openPostgres,
  mariadb: openMariadb,
  mysql: openMysql,
  mongodb: openMongoDB,
};
const selected = (Object.keys(servers) as (keyof typeof servers)[]).filter(isSelected);

async function urlOf(backend: keyof typeof servers | "sqlite" | "memory"): Promise<string> {
  if (backend === "memory") return `memory:${randomUUID()}`;
  if (backend === "sqlite") {
    const folder = mkdtempSync(join(tmpdir(), "dlock-limit-"));
    onTestFinished(() => removeSqliteFolder(folder));
    return `sqlite:${join(folder, "locks.db")}`;
  }
  const server = await servers[backend]();
  onTestFinished(() => server.stop());
  return backend === "zookeeper" ? `${server.url}/locks` : server.url;
}

// A busy machine never excuses a task too many, so this is not rerun.
test.each([...selected, "sqlite", "memory"] as const)(
  "on %s, instances that ask for permits while the last one is released stay within the limit",
  { retry: 0 },
  async (backend) => {
    const [url, key] = [await urlOf(backend), randomUUID()];
    const options = { limit, ttl: 120_000, backendTimeout: 60_000 };
    const instances = await Promise.all(Array.from({ length: instanceCount }, () => createLocks(url)));
    onTestFinished(async () => void (await Promise.all(instances.map((locks) => locks.close({ grace: 0 })))));
    const counts: number[] = [];
    for (let round = 0; round < rounds; round++) {
      const last = await instances[round % instanceCount]!.acquire(key, options);
      // The release arrives before, among and after the rivals' requests.
      const released = sleep(round % 5).then(() => last.release());
      const tries = instances.flatMap((locks) => Array.from({ length: limit }, () => locks.tryAcquire(key, options)));
      const permits = (await Promise.all(tries)).filter((permit) => permit !== undefined);
      await released;
      counts.push(permits.length);
      await Promise.all(permits.map((permit) => permit.release()));
    }
    expect(Math.max(...counts), `permits held at once, by round: ${counts.join()}`).toBeLessThanOrEqual(limit);
    expect(Math.max(...counts)).toBeGreaterThan(1);
  },
);
