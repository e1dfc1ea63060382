import { Stopwatch } from "@dlock/conformance";
import { createLocks, type Locks } from "@dlock/core";
import { startZooKeeper } from "@dlock/testbed";
import { assertFasterThan } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";

test("after a server lost its data, an existing client can lock again as soon as new clients can", async () => {
  const zookeeper = await startZooKeeper();
  onTestFinished(() => zookeeper.stop());
  const link = await zookeeper.link();
  const locksOf = async (): Promise<Locks> => {
    const locks = await createLocks(`${link.url}/?sessionTimeout=20000`, { backendTimeout: 60_000 });
    onTestFinished(() => locks.close());
    return locks;
  };
  const locks = await locksOf();
  for (let turn = 0; turn < 20; turn++) await locks.withLock("key", () => {});
  const held = await locks.acquire("held");
  // A starting server can accept a connection and never answer it, which would add a login timeout to the time below.
  link.cut();
  await zookeeper.server.kill();
  await zookeeper.server.restart({ keepData: false });
  link.heal();
  const watch = new Stopwatch();
  const other = await locksOf();
  await other.withLock("key", () => {});
  const others = await watch.elapsed();
  await locks.withLock("key", () => {});
  assertFasterThan(await watch.elapsed(), others + 3_000);
  expect(held.signal.aborted).toBe(true);
});
