import { setTimeout as sleep } from "node:timers/promises";
import { startMongoDBReplicaSet } from "@dlock/testbed";
import { deadlineIn, name, requestFor } from "@dlock/testbed/kit";
import { afterAll, afterEach, expect, onTestFinished, test } from "vitest";
import { clientFor, locksFor, providerFor } from "./support.js";

// These are MongoDB's default election settings.
const set = await startMongoDBReplicaSet({ heartbeatIntervalMs: 2_000 });
afterAll(() => set.stop());
afterEach(() => set.settle());

test("a client that prefers secondaries still reads from the primary", async () => {
  const { client, commands } = clientFor(set.url, { readPreference: "secondary" });
  const provider = providerFor(client);
  await provider.claim(requestFor(name())).tryAcquire(deadlineIn(30_000));
  await provider.inspect("any");
  expect(commands.map(({ commandName }) => commandName)).toContain("find");
  expect(new Set(commands.map(({ address }) => address)).size).toBe(1);
  expect(await provider.diagnose()).toContainEqual(
    expect.objectContaining({ message: expect.stringMatching(/^Replica set dlock/) }),
  );
});

test("the database local is refused, because its writes are not replicated", async () => {
  const locks = await locksFor(providerFor(clientFor(set.url).client.db("local")));
  await expect(locks.acquire(name())).rejects.toMatchObject({
    message: expect.stringMatching(/"local" is not replicated/),
    retryable: false,
  });
});

test("locks with the default ttl survive a silent primary, although its requests fill dlock's part of the pool", async ({
  skip,
}) => {
  const old = await set.primary();
  const locks = await locksFor(providerFor(clientFor(set.url, { maxPoolSize: 4 }).client));
  await locks.withLock(name(), () => {});
  const lock = await locks.acquire(name());
  // The worst moment is just before the first renewal, when only 20 seconds of the lease are left.
  await sleep(9_500);
  await old.server.pause();
  try {
    const outcome = new Promise((resolve) => {
      locks.on("renewed", resolve);
      locks.on("lost", resolve);
    });
    const pausedAt = performance.now();
    await set.primary(set.members.filter((member) => member !== old));
    skip(performance.now() - pausedAt > 18_000, "the election outlasted the lease");
    await outcome;
    expect(await lock.release()).toBe(true);
  } finally {
    await old.server.resume();
  }
});

test("a single try that is in flight when the primary steps down succeeds on the next one", async () => {
  const old = await set.primary();
  const admin = old.client.db("admin");
  const locks = await locksFor(providerFor(clientFor(set.url).client), { backendTimeout: 60_000 });
  await locks.withLock(name(), () => {});
  const data = { failCommands: ["findAndModify"], blockConnection: true, blockTimeMS: 5_000 };
  const { count } = await admin.command({ configureFailPoint: "failCommand", mode: { times: 1 }, data });

  const stepDown = async (): Promise<void> => {
    await admin.command({ waitForFailPoint: "failCommand", timesEntered: count + 1, maxTimeMS: 30_000 });
    await admin.command({ replSetStepDown: 11 });
  };
  const [lock] = await Promise.all([locks.tryAcquire(name()), stepDown()]);
  expect(lock).toBeDefined();
  expect(await set.primary()).not.toBe(old);
});

test("a primary that is cut off neither grants nor renews, even for a client with w: 1", async () => {
  const old = await set.primary();
  const isolated = providerFor(clientFor(`${old.url}?directConnection=true&w=1`).client);
  const [heldKey, freeKey] = [name(), name()];
  const holders = [heldKey, name()].map((key) => isolated.claim(requestFor(key, { ttl: 600_000 })));
  const [token = 0n] = await Promise.all(holders.map((holder) => holder.tryAcquire(deadlineIn(30_000))));

  const partition = set.around(old);
  partition.freeze();
  onTestFinished(() => partition.heal());
  const outcomes = await Promise.allSettled([
    isolated.claim(requestFor(freeKey)).tryAcquire(deadlineIn(2_000)),
    ...holders.map((holder) => holder.tryAcquire(deadlineIn(2_000))),
    ...holders.map((holder) => holder.renew(600_000)),
  ]);
  for (const outcome of outcomes) {
    expect(outcome).toMatchObject({ status: "rejected", reason: { retryable: true, noEffect: false } });
  }

  await set.primary(set.members.filter((member) => member !== old));
  const locks = await locksFor(set.url, { backendTimeout: 60_000 });
  expect(await locks.tryAcquire(freeKey)).toBeDefined();
  expect(await locks.tryAcquire(heldKey)).toBeUndefined();
  await locks.forceRelease(heldKey, { fencingToken: token, grace: 0 });
  expect((await locks.acquire(heldKey)).fencingToken).toBeGreaterThan(token);
  partition.heal();
});
