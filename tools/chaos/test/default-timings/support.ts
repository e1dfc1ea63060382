// The tests in this folder check the manual's figures with the default timings of dlock and of the servers. They mostly
// wait, and Vitest runs only five at a time, so each test puts several clients through one fault.
import { createLocks, type Lock, type Locks, type LocksOptions } from "@dlock/core";
import { name, sleep, until } from "@dlock/testbed/kit";
import type { TestContext } from "vitest";

export const defaultTtlMs = 30_000;

/** The timings of ZooKeeper's sample configuration, which the testbed otherwise shortens. */
export const zooKeeperTimings = { tickTime: "2000", initLimit: "10", syncLimit: "5", maxSessionTimeout: "40000" };

/** Stops the server when the test ends. */
export async function own<Server extends { stop(): Promise<void> }>(
  context: TestContext,
  starting: Promise<Server>,
): Promise<Server> {
  const server = await starting;
  context.onTestFinished(() => server.stop());
  return server;
}

/** Opens locks and uses them once, so that connecting does not shift the renewals of the lock under test. */
export async function connect(context: TestContext, url: string, options?: LocksOptions): Promise<Locks> {
  const locks = await createLocks(url, options);
  context.onTestFinished(() => locks.close({ grace: 0 }));
  await locks.withLock(name(), () => {});
  return locks;
}

/** Resolves just before the first renewal of a new lease, which is the worst moment for a fault. */
export function untilRenewalIsDue(lock: Lock): Promise<void> {
  return sleep(lock.certainFor() - (2 / 3) * lock.ttl);
}

/** Resolves just before a heartbeat of a ZooKeeper session, which is the worst moment for a fault. */
export async function untilHeartbeatIsDue(lock: Lock): Promise<void> {
  // A new session has more time left than it ever has later.
  await sleep(lock.ttl / 3);
  // Each heartbeat moves the deadline.
  const deadline = (): number => performance.now() + lock.certainFor();
  const before = deadline();
  await until(() => deadline() > before + 500);
  await sleep(lock.ttl / 12 - 300);
}

/** Call this when a fault begins. Checks that the lock outlives the deadline that it had then, and releases it. */
export async function expectSurvival({ expect }: TestContext, lock: Lock): Promise<void> {
  await sleep(lock.certainFor() + 500);
  expect.soft(lock.signal.reason, lock.key).toBeUndefined();
  expect.soft(await lock.release(), lock.key).toBe(true);
}
