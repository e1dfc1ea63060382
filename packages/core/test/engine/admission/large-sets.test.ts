import { createLocks } from "@dlock/core";
import { expect, test } from "vitest";
import { sleep, useVirtualTime } from "../../support.js";
import { keysOf, LimitedServer } from "./limited-server.js";

useVirtualTime();

const keys = keysOf(400).toSorted();

test("a large set of free keys does not take a round trip per key", async () => {
  const server = new LimitedServer(100_000, 15);
  await using locks = await createLocks(server.provider);
  const set = await locks.acquireAll(keys, { waitTimeout: 4_000 });
  expect(set.locks.map(({ key }) => key)).toEqual(keys);
  expect(server.attempts).toEqual(keys);
});

test("a large set holds no later key while it waits for an earlier one", async () => {
  const server = new LimitedServer(100_000);
  await using locks = await createLocks(server.provider);
  await using other = await createLocks(server.direct);
  const blocker = await other.acquire(keys[150]!);
  const waiting = locks.acquireAll(keys);
  await sleep(5_000);
  expect(server.attempts).toContain(keys[151]);
  const later = await other.acquireAll(keys.slice(151), { waitTimeout: 0 });
  await Promise.all([later.release(), blocker.release()]);
  expect((await waiting).locks).toHaveLength(keys.length);
});

test("a large set keeps its waitTimeout in a stall, and releases the keys that are granted later", async () => {
  const server = new LimitedServer(100_000);
  await using locks = await createLocks(server.provider);
  locks.on("acquired", ({ key }) => {
    if (key === keys[127]) server.freeze(6_000);
  });
  await expect(locks.acquireAll(keys, { waitTimeout: 3_000 })).rejects.toMatchObject({ key: keys[128] });
  await sleep(8_000);
  for (const key of keys) expect((await locks.inspect(key)).holders).toEqual([]);
});

test("a large set that may not wait gets its free keys after a stall", async () => {
  const server = new LimitedServer(100_000);
  await using locks = await createLocks(server.provider);
  locks.on("acquired", ({ key }) => {
    if (key === keys[127]) server.freeze(3_000);
  });
  expect((await locks.acquireAll(keys, { waitTimeout: 0 })).locks).toHaveLength(keys.length);
});

test("on a slow server, a large set asks for each free key once", async () => {
  const server = new LimitedServer(40);
  await using locks = await createLocks(server.provider, { ttl: 600_000 });
  await locks.acquireAll(keys);
  expect(server.attempts).toHaveLength(keys.length);
});
