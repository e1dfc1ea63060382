import type { Locks } from "@dlock/core";
import { prefix, quorum } from "@dlock/core/combinators";
import type { StartedRedis } from "@dlock/testbed";
import { name, until } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";
import { locksAt, start, timeSkipper, waitedFor } from "../own-server.js";
import { opener } from "../side.js";

const open = opener((close) => onTestFinished(close));
const quiet = { on: { warning() {} } };

async function connectedTo(url: string): Promise<Locks> {
  return locksAt(url, { ...quiet, connect: true });
}

/** Reconnects, and resolves with true if an attempt that cannot outlast a pause is then held back. */
async function pauses(locks: Locks, ttl = 30_000): Promise<boolean> {
  await until(() => locks.inspect("key").then(Boolean, () => false));
  return locks.tryAcquire(name(), { ttl, backendTimeout: 1_000 }).then(
    () => false,
    (error: unknown) => {
      expect(error).toMatchObject({ code: "LOCK_BACKEND", message: expect.stringContaining("has just restarted") });
      return true;
    },
  );
}

test("after a crash, a waiter gets the lock only when its holder has been told", async () => {
  const redis = await start();
  const link = await redis.link();
  const held = await (await connectedTo(link.url)).acquire("key", { ttl: 600_000 });
  const waiter = await connectedTo(redis.url);
  const wasTold = waiter.withLock("key", { waitTimeout: 20_000 }, () => held.signal.aborted);
  await until(async () => (await waitedFor(redis)()) === 1);
  // The holder needs longer to reconnect, so the waiter would win without the pause.
  link.delay(50);
  await redis.server.restart({ keepData: false });
  expect(await wasTold).toBe(true);
});

test("a restart without appendonly pauses a process that knew the server, but not a new one", async () => {
  const redis = await start();
  const locks = await connectedTo(redis.url);
  await redis.server.restart({ keepData: false });
  expect([await pauses(locks), await pauses(await connectedTo(redis.url))]).toEqual([true, false]);
  expect(await locks.tryAcquire(name())).toBeDefined();
});

test("a promoted replica pauses although it has appendonly", async () => {
  const [primary, replica] = [await start(), await start({ appendonly: "yes" })];
  await replica.client.replicaof(primary.host, primary.port);
  await until(async () => (await replica.info("replication"))["master_link_status"] === "up");
  const link = await primary.link();
  const locks = await connectedTo(link.url);
  await replica.client.replicaof("NO", "ONE");
  link.moveTo(replica.port);
  await primary.server.kill();
  expect(await pauses(locks)).toBe(true);
});

const restart = ({ server }: StartedRedis) => server.restart({ keepData: true });
const disconnect = ({ client }: StartedRedis) => client.call("CLIENT", "KILL", "TYPE", "normal");

test.each([
  ["a reconnect to the same server", {}, disconnect],
  ["a restart with appendonly", { appendonly: "yes" }, restart],
  ["a restart that the user cannot see", { user: ["app", "on", ">secret", "~*", "&*", "+@all", "-info"] }, restart],
])("%s does not pause", async (_, config, disturb) => {
  const redis = await start(config);
  const locks = await connectedTo("user" in config ? redis.url.replace("//", "//app:secret@") : redis.url);
  await disturb(redis);
  expect(await pauses(locks)).toBe(false);
});

test("after an outage of over 30 seconds, only a call with a longer ttl pauses", async () => {
  const redis = await start();
  const skip = timeSkipper();
  const locks = await connectedTo(redis.url);
  await restart(redis);
  skip(31_000);
  expect([await pauses(locks, 60_000), await pauses(locks)]).toEqual([true, false]);
});

test("a member of a quorum does not pause, also behind a prefix", async () => {
  const redis = await start();
  const [provider, ...others] = [0, 1, 2].map((database) => open(`${redis.url}/${database}`).provider);
  quorum([prefix(provider!, "a:"), ...others]);
  const locks = await locksAt(provider!, { connect: true });
  await restart(redis);
  expect(await pauses(locks)).toBe(false);
});
