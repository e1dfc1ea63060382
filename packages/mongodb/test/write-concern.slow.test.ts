import { startMongoDB, startMongoDBReplicaSet } from "@dlock/testbed";
import { name, requestFor, soon, until } from "@dlock/testbed/kit";
import type { MongoClient } from "mongodb";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { clientFor, locksFor, providerFor } from "./support.js";

const [standalone, replicaSet] = await Promise.all([startMongoDB(), startMongoDBReplicaSet()]);
afterAll(() => Promise.all([standalone.stop(), replicaSet.stop()]));
const primary = replicaSet.members[0]!;

/** Stops the server from flushing its journal, until the test ends. */
async function pauseJournal(client: MongoClient): Promise<void> {
  const admin = client.db("admin");
  const failPoint = "pauseJournalFlusherBeforeFlush";
  const { count } = await admin.command({ configureFailPoint: failPoint, mode: "alwaysOn" });
  onTestFinished(async () => {
    await admin.command({ configureFailPoint: failPoint, mode: "off" });
  });
  await admin.command({ waitForFailPoint: failPoint, timesEntered: count + 1, maxTimeMS: 20_000 });
}

test.for([
  { deployment: "a standalone server", url: standalone.url, servers: [standalone] },
  { deployment: "a replica set", url: replicaSet.url, servers: replicaSet.members },
])("$deployment confirms no grant or renewal before it is in the journal", async ({ url, servers }) => {
  const provider = providerFor({ url });
  const [first, second] = [provider.claim(requestFor(name())), provider.claim(requestFor(name()))];
  await Promise.all([first.tryAcquire(soon(10_000)), second.tryAcquire(soon(10_000))]);
  await Promise.all(servers.map(({ client }) => pauseJournal(client)));

  let isRenewed = false;
  const recordRenewal = (): void => {
    isRenewed = true;
  };
  for (const claim of [first, second]) claim.renew(20_000).then(recordRenewal, () => {});
  const grant = provider.claim(requestFor(name())).tryAcquire(soon(1_000));
  await expect(grant).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
  expect(isRenewed).toBe(false);
});

test.for([
  { url: replicaSet.url, form: "its name" },
  { url: `${primary.url}?directConnection=true`, form: "one host" },
])("a replica set that is addressed by $form gets majority writes", async ({ url }) => {
  const { client, commands } = clientFor(url, { writeConcern: { w: 1 } });
  const locks = await locksFor(providerFor(client));
  const held = [await locks.acquire(name()), await locks.acquire(name())];
  await Promise.all(held.map((lock) => lock.extend()));

  const writes = commands.filter(({ commandName }) => ["findAndModify", "update"].includes(commandName));
  expect(new Set(writes.map(({ commandName }) => commandName)).size).toBe(2);
  for (const { command } of writes) expect(command["writeConcern"]).toEqual({ w: "majority", j: true });
});

test.for([
  { change: "joins a replica set", before: standalone, after: primary, w: "majority" },
  { change: "leaves its replica set", before: primary, after: standalone, w: 1 },
])("after a server $change, a grant needs the new write concern", async ({ before, after, w }) => {
  const link = await before.link();
  const { client, commands } = clientFor(link.url);
  const provider = providerFor(client);
  await provider.connect();

  link.moveTo(after.port);
  link.cut();
  link.heal();
  const claim = provider.claim(requestFor(name()));
  await until(() => claim.tryAcquire(soon()).then(Boolean, () => false));

  const grant = commands.findLast(({ commandName }) => commandName === "findAndModify");
  expect(grant?.command["writeConcern"]).toEqual({ w, j: true });
});
