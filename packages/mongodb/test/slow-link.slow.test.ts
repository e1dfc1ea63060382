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

// `roundTrip` is a share of the ttl. Opening a connection takes further round trips, so that case gets a shorter one.
test.each([
  { renewal: "has to open a connection", minPoolSize: 2, roundTrip: 0.25, opens: true },
  { renewal: "finds an open connection", minPoolSize: 6, roundTrip: 0.4, opens: false },
])(
  "a lock survives round trips of $roundTrip ttl if its renewal $renewal",
  async ({ minPoolSize, roundTrip, opens }) => {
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
    const connectionsBefore = connections;

    link.delay(roundTrip * ttl, "replies");
    // These requests occupy their connections when the first renewal is due.
    await sleep(ttl / 5);
    const pings = Array.from({ length: opens ? connectionsBefore : 2 }, () => client.db().command({ ping: 1 }));
    await Promise.all([...pings, sleep(ttl)]);
    link.heal();
    expect(connections > connectionsBefore).toBe(opens);
    expect(lock.signal.aborted).toBe(false);
    expect(await lock.release()).toBe(true);
  },
);

test("with a URL, many locks survive round trips of 0.38 ttl while other calls occupy every connection", async () => {
  const link = await mongodb.link();
  onTestFinished(() => link.close());
  await using locks = await createLocks(link.url, { on: { warning() {} } });
  const held = [];
  const lockCount = 12;
  // The locks begin evenly spread over one renewal interval, so that they are not due together.
  for (let count = 0; count < lockCount; count++) {
    held.push(await locks.acquire(name(), { ttl }));
    await sleep(ttl / 3 / lockCount);
  }

  link.delay(0.38 * ttl, "replies");
  const others = Promise.allSettled(Array.from({ length: 30 }, () => locks.withLock(name(), () => {})));
  await sleep(ttl / 2);
  for (const lock of held.splice(0, lockCount / 2)) {
    void lock.extend().catch(() => {});
    await sleep(50);
    void lock.release();
  }
  await sleep(ttl);
  link.heal();
  await others;
  for (const lock of held) lock.throwIfLost();
});
