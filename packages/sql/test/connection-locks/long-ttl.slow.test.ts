import { createLocks } from "@dlock/core";
import { until } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";
import { newKey, newTable, openServers, type Server } from "../helpers/server.js";

const servers = await openServers("postgres", "mariadb", "mysql");
const hourMs = 3_600_000;

async function holdUntilHeartbeat({ database }: Server, strategy: string): Promise<boolean> {
  const link = await database.link();
  onTestFinished(() => link.close());
  await using locks = await createLocks(`${link.url}?strategy=${strategy}&table=${newTable()}`);
  const lock = await locks.acquire(newKey(), { ttl: hourMs });
  let hasSentHeartbeat = false;
  link.intercept((request) => {
    hasSentHeartbeat ||= Buffer.from(request).includes("AS writes");
    return undefined;
  });
  await until(() => hasSentHeartbeat, 20_000);
  return lock.release();
}

test("a connection that holds a lock with a long ttl is not silent for long enough to be closed by a load balancer", async () => {
  const holds = servers.flatMap((server) => ["advisory", "for-update"].map((name) => holdUntilHeartbeat(server, name)));
  expect(await Promise.all(holds)).not.toContain(false);
});
