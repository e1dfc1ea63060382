import { setTimeout as sleep } from "node:timers/promises";
import { acquireById, releaseById } from "@dlock/core/recipes";
import { startMongoDB } from "@dlock/testbed";
import { deadlineIn, name, requestFor, until } from "@dlock/testbed/kit";
import type { Document } from "mongodb";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { survivesStalledRelease } from "./stalled-release.js";
import { clientFor, lockCommands, locksFor, providerFor } from "./support.js";

const mongodb = await startMongoDB();
const { url } = mongodb;
afterAll(() => mongodb.stop());

/** Lets the server fail its writes as `failure` says, until the test ends. */
async function failWrites(failure: Document): Promise<void> {
  const admin = mongodb.client.db("admin");
  const data = { failCommands: ["findAndModify", "update"], ...failure };
  await admin.command({ configureFailPoint: "failCommand", mode: "alwaysOn", data });
  onTestFinished(async () => {
    await admin.command({ configureFailPoint: "failCommand", mode: "off" });
  });
}

test("a write whose write concern fails is neither a grant nor a renewal", async () => {
  const provider = providerFor({ url });
  const [first, second] = [provider.claim(requestFor(name())), provider.claim(requestFor(name()))];
  await Promise.all([first.tryAcquire(deadlineIn()), second.tryAcquire(deadlineIn())]);
  await failWrites({ writeConcernError: { code: 64, errmsg: "waiting for replication timed out" } });

  const unknown = { status: "rejected", reason: { code: "LOCK_BACKEND", retryable: true, noEffect: false } };
  const grant = provider.claim(requestFor(name())).tryAcquire(deadlineIn());
  expect(await Promise.allSettled([grant, first.renew(20_000)])).toMatchObject([unknown, unknown]);
  expect(await Promise.allSettled([first.renew(20_000), second.renew(20_000)])).toMatchObject([unknown, unknown]);
});

test("a write that exceeds its time limit blames replication only while that is stalled", async () => {
  const provider = providerFor({ url });
  const tryAcquire = () => provider.claim(requestFor(name())).tryAcquire(deadlineIn(10_000));
  const timeLimit = { writeConcernError: { code: 50, errmsg: "operation exceeded time limit" } };
  await failWrites(timeLimit);
  await expect(tryAcquire()).rejects.toThrow("operation exceeded time limit");

  await failWrites({ writeConcernError: { code: 64, errmsg: "waiting for replication timed out" } });
  await expect(tryAcquire()).rejects.toThrow("replication is stalled");
  await failWrites(timeLimit);
  const message = expect.stringContaining("replication is stalled");
  await expect(tryAcquire()).rejects.toMatchObject({ message, retryable: true, noEffect: false });
});

test("a time limit that the server reports a little early does not end an attempt before its deadline", async () => {
  const provider = providerFor({ url });
  await provider.claim(requestFor(name())).tryAcquire(deadlineIn());
  await failWrites({ errorCode: 50 });
  const deadline = deadlineIn(45);
  await expect(provider.claim(requestFor(name())).tryAcquire(deadline)).rejects.toMatchObject({ retryable: true });
  expect(deadlineIn(0)).toBeGreaterThanOrEqual(deadline);
});

test("a batch of renewals that a later renewal overtakes does not shorten the lease", async () => {
  const provider = providerFor({ url });
  const admin = mongodb.client.db("admin");
  const key = name();
  const [first, second] = [provider.claim(requestFor(key)), provider.claim(requestFor(name()))];
  await Promise.all([first.tryAcquire(deadlineIn(10_000)), second.tryAcquire(deadlineIn(10_000))]);
  const expiry = async (): Promise<number> => {
    const document = await mongodb.client.db().collection("dlock").findOne({ key });
    return Number(document?.["queue"][0].expiresAt);
  };

  // This fail point stops a batch after the server has read its clock, and lets a single renewal pass.
  const failPoint = "hangWithLockDuringBatchUpdate";
  const { count } = await admin.command({ configureFailPoint: failPoint, mode: "alwaysOn" });
  const resume = async (): Promise<void> => {
    await admin.command({ configureFailPoint: failPoint, mode: "off" });
  };
  onTestFinished(resume);
  const batch = Promise.all([first.renew(60_000), second.renew(60_000)]);
  await admin.command({ waitForFailPoint: failPoint, timesEntered: count + 1, maxTimeMS: 10_000 });
  await sleep(10);
  expect(await first.renew(60_000)).toBe(true);
  const confirmedExpiry = await expiry();

  await resume();
  expect(await batch).toEqual([true, true]);
  expect(await expiry()).toBe(confirmedExpiry);
});

test("a release that stalls in the server does not end the id's next lock", async () => {
  expect(await survivesStalledRelease(url, mongodb)).toBe(true);
});

test("an id can release a lock that it acquired before the server's clock was set back", async () => {
  const locks = await locksFor(url);
  const key = name();
  await acquireById(locks, key, "id", { ttl: 60_000 });
  const future = { "queue.0.since": new Date(Date.now() + 3_600_000) };
  await mongodb.client.db().collection("dlock").updateOne({ key }, { $set: future });
  expect(await releaseById(locks, key, "id")).toBe(true);
});

test("a server without a journal gives one clear error", async () => {
  const locks = await locksFor(url);
  // This is the message of MongoDB 5.0 with --nojournal. Later versions no longer have that option.
  const errmsg = "cannot use 'j' option when a host does not have journaling enabled";
  await failWrites({ writeConcernError: { code: 2, errmsg } });
  await expect(locks.acquire(name())).rejects.toMatchObject({
    message: expect.stringMatching(/^This server has no journal/),
    retryable: false,
  });
});

test.each([
  ["CommandNotSupported", 115],
  ["NotImplemented, as from FerretDB 1", 238],
])("a server that lacks a feature gives one clear error (%s)", async (_, errorCode) => {
  const locks = await locksFor(url);
  await failWrites({ errorCode });
  await expect(locks.acquire(name())).rejects.toMatchObject({
    message: expect.stringMatching(/^This server is not supported/),
    retryable: false,
  });
});

test("a refusal with Atlas's error code says to name a database if the URL has none", async () => {
  await failWrites({ errorCode: 8000 });
  const attempt = (where: string) =>
    providerFor({ url: where }).claim(requestFor(name())).tryAcquire(deadlineIn(10_000));
  await expect(attempt(url.replace(/locks$/, ""))).rejects.toThrow(/Atlas refused.*Name your database in the URL/);
  await expect(attempt(url)).rejects.toThrow(/Check the user and its roles.$/);
});

test("a release whose statement fails is not confirmed", async () => {
  const collection = name();
  await mongodb.client.db().createCollection(collection, { validator: { queue: { $size: 1 } } });
  const lock = await (await locksFor({ url, collection }, { on: { warning() {} } })).acquire("k");
  expect(await lock.release()).toBe(false);
});

test("stalled attempts leave half of the pool to the application, and a connection to renewals", async () => {
  const { client, commands } = clientFor(url, { maxPoolSize: 8 });
  const providers = [providerFor(client), providerFor(client)] as const;
  const holders = [name(), name()].map((key) => providers[0].claim(requestFor(key)));
  await Promise.all([providers[1].connect(), ...holders.map((holder) => holder.tryAcquire(deadlineIn(10_000)))]);
  await failWrites({ failCommands: ["findAndModify"], blockConnection: true, blockTimeMS: 10_000 });

  commands.length = 0;
  for (const provider of providers) {
    // More attempts would share one write.
    const claims = Array.from({ length: 7 }, () => provider.claim(requestFor(name())));
    void Promise.allSettled(claims.map((claim) => claim.tryAcquire(deadlineIn(10_000))));
  }
  await expect.poll(() => lockCommands(commands).length).toBeGreaterThanOrEqual(3);
  expect(await Promise.all(holders.map((holder) => holder.renew(60_000)))).toEqual([true, true]);
  await client.db().collection("products").findOne();
  expect(lockCommands(commands)).toEqual(["findAndModify", "findAndModify", "findAndModify", "update", "find"]);
});

test("a burst borrows the rest of a small pool, and returns it when the server stalls", async () => {
  const { client } = clientFor(url, { maxPoolSize: 5, minPoolSize: 5 });
  const provider = providerFor(client);
  await provider.claim(requestFor(name())).tryAcquire(deadlineIn(10_000));
  let inUse = 0;
  client.on("connectionCheckedOut", () => (inUse += 1));
  client.on("connectionCheckedIn", () => (inUse -= 1));
  await failWrites({ blockConnection: true, blockTimeMS: 200 });
  const errors: string[] = [];
  for (let count = 0; count < 300; count++) {
    provider
      .claim(requestFor(name()))
      .tryAcquire(deadlineIn(10_000))
      .catch((error: Error) => errors.push(error.message));
    // More attempts in one turn of the event loop would share a write.
    if (count % 7 === 0) await new Promise(setImmediate);
  }
  await until(() => inUse >= 4);

  await failWrites({ blockConnection: true, blockTimeMS: 10_000 });
  const hasReturned = (): boolean => errors.some((message) => message.includes("returned the connection"));
  await until(() => hasReturned() && inUse <= 2);
});
