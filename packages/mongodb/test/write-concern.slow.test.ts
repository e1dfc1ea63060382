import { type MongoDB, startMongoDB, startMongoDBReplicaSet } from "@dlock/testbed";
import { deadlineIn, name, requestFor, until } from "@dlock/testbed/kit";
import type { MongoClient } from "mongodb";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { clientFor, locksFor, providerFor } from "./support.js";

const [standalone, replicaSet] = await Promise.all([startMongoDB(), startMongoDBReplicaSet()]);
afterAll(() => Promise.all([standalone.stop(), replicaSet.stop()]));
const primary = replicaSet.members[0]!;
const roleChange = {
  message: expect.stringContaining("joined or left a replica set"),
  retryable: true,
  noEffect: false,
};

/** Starts the only member of a replica set. `initiate` resolves when it is primary. */
async function startMember(): Promise<{ member: MongoDB; initiate: () => Promise<void> }> {
  const member = await startMongoDB(["--replSet=single"]);
  onTestFinished(() => member.stop());
  const admin = member.client.db("admin");
  const initiate = async (): Promise<void> => {
    await admin.command({ replSetInitiate: { _id: "single", members: [{ _id: 0, host: new URL(member.url).host }] } });
    await until(async () => (await admin.command({ hello: 1 }))["isWritablePrimary"]);
  };
  return { member, initiate };
}

/** Puts another server behind the link, and resolves when the client has reconnected. */
async function moveLink(
  link: Awaited<ReturnType<MongoDB["link"]>>,
  server: MongoDB,
  client: MongoClient,
): Promise<void> {
  link.moveTo(server.port);
  link.cut();
  link.heal();
  const admin = client.db("admin");
  await until(() => admin.command({ ping: 1 }).then(Boolean, () => false));
}

/** Stops the server from flushing its journal, until the test ends or calls the returned function. */
async function pauseJournal(client: MongoClient): Promise<() => Promise<void>> {
  const admin = client.db("admin");
  const failPoint = "pauseJournalFlusherBeforeFlush";
  const { count } = await admin.command({ configureFailPoint: failPoint, mode: "alwaysOn" });
  const resume = async (): Promise<void> => {
    await admin.command({ configureFailPoint: failPoint, mode: "off" });
  };
  onTestFinished(resume);
  await admin.command({ waitForFailPoint: failPoint, timesEntered: count + 1, maxTimeMS: 20_000 });
  return resume;
}

test.for([
  { deployment: "a standalone server", url: standalone.url, servers: [standalone] },
  { deployment: "a replica set", url: replicaSet.url, servers: replicaSet.members },
])("$deployment confirms no grant or renewal before it is in the journal", async ({ url, servers }) => {
  const provider = providerFor({ url });
  const [first, second] = [provider.claim(requestFor(name())), provider.claim(requestFor(name()))];
  await Promise.all([first.tryAcquire(deadlineIn(10_000)), second.tryAcquire(deadlineIn(10_000))]);
  const resumes = await Promise.all(servers.map(({ client }) => pauseJournal(client)));

  const renewals = [first.renew(20_000), second.renew(20_000)];
  const grant = provider.claim(requestFor(name())).tryAcquire(deadlineIn(1_000));
  await expect(grant).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
  expect(await Promise.race([...renewals, Promise.resolve("pending")])).toBe("pending");

  await Promise.all(resumes.map((resume) => resume()));
  expect(await Promise.all(renewals)).toEqual([true, true]);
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
  for (const { command } of writes) expect(command["writeConcern"]).toMatchObject({ w: "majority", j: true });
});

// The driver resends only writes that have a transaction number. A copy could take effect after a later request.
test("the driver resends no write, although the client has retryWrites", async () => {
  const { client, commands } = clientFor(replicaSet.url, { retryWrites: true });
  const locks = await locksFor(providerFor(client));
  await locks.withLock(name(), (lock) => lock.extend());

  const writes = commands.filter(({ commandName }) => ["findAndModify", "update"].includes(commandName));
  expect(writes.length).toBeGreaterThanOrEqual(3);
  expect(writes.filter(({ command }) => "txnNumber" in command)).toEqual([]);
});

test("a member that was reached before its replica set was initiated gets majority writes", async () => {
  const { member, initiate } = await startMember();
  const { client, commands } = clientFor(`${member.url}?directConnection=true`);
  const provider = providerFor(client);
  await expect(provider.connect()).rejects.toMatchObject({ retryable: true });

  await initiate();
  expect(await provider.claim(requestFor(name())).tryAcquire(deadlineIn())).toBeTruthy();

  const grant = commands.findLast(({ commandName }) => commandName === "findAndModify");
  expect(grant?.command["writeConcern"]).toMatchObject({ w: "majority", j: true });
});

test("without operationTime, a member's write counts unless another process took its place", async () => {
  const { member, initiate } = await startMember();
  await initiate();
  const link = await member.link();
  const { client } = clientFor(link.url);
  const database = client.db();
  const command = database.command.bind(database);
  database.command = async (...args) => {
    const { operationTime: _, ...reply } = await command(...args);
    return reply;
  };
  const provider = providerFor(database);
  const tryAcquire = () => provider.claim(requestFor(name())).tryAcquire(deadlineIn());
  expect(await tryAcquire()).toBeTruthy();

  await moveLink(link, primary, client);
  await expect(tryAcquire()).rejects.toMatchObject(roleChange);
  expect(await tryAcquire()).toBeTruthy();
});

/** Connects to `before`, replaces it with `after` at the same address, and expects the first grant there to be unknown. */
async function replaceServer(before: MongoDB, after: MongoDB, query = "") {
  const link = await before.link();
  // The URL of a link already has `directConnection=true`.
  const { client, commands } = clientFor(link.url + query);
  const provider = providerFor(client);
  await provider.connect();

  await moveLink(link, after, client);
  const claim = provider.claim(requestFor(name()));
  await expect(claim.tryAcquire(deadlineIn())).rejects.toMatchObject(roleChange);
  return { claim, commands };
}

test.for([
  { change: "joins a replica set", before: standalone, after: primary, w: "majority" },
  { change: "leaves its replica set", before: primary, after: standalone, w: 1 },
])("after a server $change, a grant needs the new write concern", async ({ before, after, w }) => {
  const { claim, commands } = await replaceServer(before, after);
  expect(await claim.tryAcquire(deadlineIn())).toBeTruthy();

  const grant = commands.findLast(({ commandName }) => commandName === "findAndModify");
  expect(grant?.command["writeConcern"]).toMatchObject({ w, j: true });
});

test("a server that leaves the replica set of a direct connection grants no more locks", async () => {
  const { setName } = await primary.client.db("admin").command({ hello: 1 });
  const { claim } = await replaceServer(primary, standalone, `&replicaSet=${setName}`);
  await expect(claim.tryAcquire(deadlineIn())).rejects.toThrow("Expected a replica set");
});

test("while replication stalls, calls name it as the cause, even those that get no connection", async () => {
  const { client } = clientFor(replicaSet.url, { maxPoolSize: 2 });
  const locks = await locksFor(providerFor(client));
  await locks.withLock(name(), () => {});
  const resumes = await Promise.all(replicaSet.members.slice(1).map((member) => pauseJournal(member.client)));

  await expect(locks.acquire(name(), { waitTimeout: 3_000 })).rejects.toThrow(/replication is stalled/);
  // The release of the first call now occupies dlock's only connection.
  await expect(locks.acquire(name(), { waitTimeout: 2_000 })).rejects.toThrow(/replication is stalled/);

  await Promise.all(resumes.map((resume) => resume()));
  await locks.withLock(name(), () => {});
});
