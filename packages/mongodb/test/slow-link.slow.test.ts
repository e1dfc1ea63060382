import { setTimeout as sleep } from "node:timers/promises";
import { createLocks } from "@dlock/core";
import { mongodbProvider } from "@dlock/mongodb";
import { openMongoDB } from "@dlock/testbed";
import { name } from "@dlock/testbed/kit";
import { MongoClient } from "mongodb";
import { afterAll, expect, onTestFinished, test } from "vitest";

const mongodb = await openMongoDB();
afterAll(() => mongodb.stop());

const ttl = 9_000;

test.each([
  { renewal: "has to open a connection", minPoolSize: 2, roundTrip: 0.25 },
  { renewal: "finds an open connection", minPoolSize: 6, roundTrip: 0.4 },
])("a lock survives round trips of $roundTrip ttl if its renewal $renewal", async ({ minPoolSize, roundTrip }) => {
  const link = await mongodb.link();
  const client = new MongoClient(link.url, { minPoolSize });
  onTestFinished(async () => {
    await client.close();
    await link.close();
  });
  let connections = 0;
  client.on("connectionReady", () => (connections += 1));
  await using locks = await createLocks(mongodbProvider(await client.connect()));
  await expect.poll(() => connections).toBeGreaterThanOrEqual(minPoolSize);
  const lock = await locks.acquire(name(), { ttl });

  link.delay(roundTrip * ttl, "replies");
  // These requests occupy two connections when the first renewal is due.
  await sleep(ttl / 6);
  await Promise.all([client.db().command({ ping: 1 }), client.db().command({ ping: 1 }), sleep(ttl)]);
  link.heal();
  expect(lock.signal.aborted).toBe(false);
  expect(await lock.release()).toBe(true);
});
