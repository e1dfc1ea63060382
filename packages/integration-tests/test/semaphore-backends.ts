import { randomUUID } from "node:crypto";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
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
import { onTestFinished } from "vitest";

const servers = {
  redis: openRedis,
  zookeeper: openZooKeeper,
  postgres: openPostgres,
  mariadb: openMariadb,
  mysql: openMysql,
  mongodb: openMongoDB,
};
const selected = (Object.keys(servers) as (keyof typeof servers)[]).filter(isSelected);
export const semaphoreBackends = [...selected, "sqlite", "memory"] as const;

/** Opens the backend until the end of the test. */
export async function urlOf(backend: keyof typeof servers | "sqlite" | "memory"): Promise<string> {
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
