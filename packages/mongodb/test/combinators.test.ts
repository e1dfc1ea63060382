import { openMongoDB } from "@dlock/testbed";
import { name } from "@dlock/testbed/kit";
import { afterAll, expect, test } from "vitest";
import { locksFor } from "./support.js";

const mongodb = await openMongoDB();
const { url } = mongodb;
afterAll(() => mongodb.stop());

test("a route sends only its own keys to MongoDB", async () => {
  const backends = { local: `memory:${name()}`, mongodb: url };
  const routed = await locksFor({ backends, default: "local", routes: { "order:*": "mongodb" } });
  const direct = await locksFor(url);
  const [orderKey, otherKey] = [`order:${name()}`, name()];
  await routed.acquireAll([orderKey, otherKey]);
  expect(await direct.tryAcquire(orderKey)).toBeUndefined();
  expect(await direct.tryAcquire(otherKey)).toBeDefined();
});

test.each(["to", "from"])("a migration %s MongoDB excludes both sides, and its tokens grow", async (direction) => {
  const memory = `memory:${name()}`;
  const [from, to] = direction === "to" ? [memory, url] : [url, memory];
  const [before, during, after] = [await locksFor(from), await locksFor({ migrate: { from, to } }), await locksFor(to)];
  const key = name();
  const firstToken = await before.withLock(key, ({ fencingToken }) => fencingToken);

  const lock = await during.acquire(key);
  expect([await before.tryAcquire(key), await after.tryAcquire(key)]).toEqual([undefined, undefined]);
  await lock.release();
  expect(lock.fencingToken).toBeGreaterThan(firstToken);
  expect((await after.acquire(key)).fencingToken).toBeGreaterThan(lock.fencingToken);
});
