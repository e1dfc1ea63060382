import { setTimeout as sleep } from "node:timers/promises";
import { createLocks } from "@dlock/core";
import { isSelected, openMariadb, openPostgres, openRedis, openZooKeeper } from "@dlock/testbed";
import { afterAll, expect, onTestFinished, test } from "vitest";

const servers = await Promise.all([
  ...(isSelected("redis") ? [openRedis()] : []),
  ...(isSelected("zookeeper") ? [openZooKeeper()] : []),
  ...(isSelected("postgres") ? [openPostgres()] : []),
  ...(isSelected("mariadb") ? [openMariadb()] : []),
]);
afterAll(() => Promise.all(servers.map((server) => server.stop())));
const entries = servers.flatMap(({ url }) =>
  /^(?:postgres|mariadb):/.test(url)
    ? ["version", "for-update", "advisory"].map((strategy) => ({ url, strategy }))
    : [{ url: url.startsWith("zookeeper:") ? `${url}/locks` : url }],
);

/** Blocks the event loop like a long computation, but leaves the CPU to the servers. */
function block(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

test("a blocked event loop loses no lock that the server still holds, on any backend", async () => {
  const all = await Promise.all(entries.map((entry) => createLocks(entry)));
  onTestFinished(async () => void (await Promise.all(all.map((locks) => locks.close()))));
  const held = await Promise.all(all.map((locks, index) => locks.acquire(`k${index}`, { ttl: 12_000 })));
  for (const ms of [800, 300, 500, 800, 400, 700, 800]) {
    await sleep(Math.random() * 60);
    block(ms);
  }
  // The replies to these renewals arrive while the event loop is blocked.
  const renewed = held.map((lock) => lock.extend());
  await new Promise((resolve) => process.nextTick(resolve));
  block(3_500);
  const outcomes = await Promise.allSettled(renewed);
  expect(outcomes.filter(({ status }) => status === "rejected")).toEqual([]);
  expect(await Promise.all(held.map((lock) => lock.release()))).not.toContain(false);
});
