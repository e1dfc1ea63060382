import { openMongoDB } from "@dlock/testbed";
import { deadlineIn, name, requestFor } from "@dlock/testbed/kit";
import { Binary } from "mongodb";
import { afterAll, expect, test } from "vitest";
import { fastTtlMonitor } from "./harness.js";
import { clientFor, lockCommands, locksFor, providerFor } from "./support.js";

const mongodb = await openMongoDB(fastTtlMonitor);
const { url } = mongodb;
const database = mongodb.client.db();
afterAll(() => mongodb.stop());

test("a lock is stored as LAYOUT.md describes it", async () => {
  const collection = name();
  const provider = providerFor({ url }, { collection });
  const holder = provider.claim(requestFor("order:é", { id: "a", owner: "web-1", ttl: 60_000 }));
  const token = Number(await holder.tryAcquire(deadlineIn(10_000)));
  await provider.claim(requestFor("order:é", { id: "b", owner: "web-2", join: true })).tryAcquire(deadlineIn(10_000));

  const since = new Date(token / 1_000);
  const expiresAt = new Date(since.getTime() + 60_000);
  expect(await database.collection(collection).find().toArray()).toEqual([
    {
      _id: new Binary(Buffer.from("order:é")),
      key: "order:é",
      limit: 1,
      token,
      queue: [
        { id: "a", owner: "web-1", mode: "exclusive", token, since, renewedAt: since, expiresAt },
        { id: "b", owner: "web-2", mode: "exclusive", expiresAt: expect.any(Date) },
      ],
      version: 2,
      idleAt: expiresAt,
    },
  ]);
  await expect
    .poll(() => database.collection(collection).indexes())
    .toContainEqual(expect.objectContaining({ key: { idleAt: 1 }, expireAfterSeconds: 600 }));
});

test("the update for a free lock stores the same document, and is not tried again after contention", async () => {
  const { client, commands } = clientFor(url);
  const collection = name();
  const [holder, rival] = [providerFor(client, { collection }), providerFor(client, { collection })];
  await Promise.all([holder.connect(), rival.connect()]);
  const join = (id: string, provider = rival) =>
    provider.claim(requestFor("k", { id, owner: id, ttl: 60_000, join: true })).tryAcquire(deadlineIn(10_000));
  const token = Number(await join("$a", holder));
  const since = new Date(token / 1_000);
  const expiresAt = new Date(since.getTime() + 60_000);
  expect(await database.collection(collection).findOne()).toEqual({
    _id: new Binary(Buffer.from("k")),
    key: "k",
    limit: 1,
    token,
    queue: [{ id: "$a", owner: "$a", mode: "exclusive", token, since, renewedAt: since, expiresAt }],
    version: 1,
    idleAt: expiresAt,
  });

  expect([await join("b"), await join("c")]).toEqual([undefined, undefined]);
  const stageCounts = commands.flatMap(({ command }) => command["update"]?.length ?? []);
  expect(stageCounts).toEqual([1, 1, 3, 3]);
});

test("keys that the collection's collation treats as equal are different locks", async () => {
  const collection = name();
  await database.createCollection(collection, { collation: { locale: "en", strength: 1, numericOrdering: true } });
  const locks = await locksFor({ url, collection });
  const keys = ["a1", "A1", "á1", "a01"];
  for (const key of keys) await locks.acquire(key, { waitTimeout: 0 });

  const listed: string[] = [];
  for await (const { key } of locks.list("*")) listed.push(key);
  expect(listed.toSorted()).toEqual(keys.toSorted());
});

test.each(["$queue", "$$NOW", "$$REMOVE", "a.b", '{"$gt":""}'])("%s stays text as key, owner and id", async (text) => {
  const provider = providerFor({ url }, { collection: name() });
  const claim = provider.claim(requestFor(text, { id: text, owner: text }));
  await claim.tryAcquire(deadlineIn(10_000));
  expect(await claim.renew(60_000)).toBe(true);
  expect(await provider.inspect(text)).toMatchObject({ holders: [{ owner: text }] });
  await claim.release();
  expect(await provider.inspect(text)).toMatchObject({ holders: [] });
});

test.runIf(mongodb.server)("the TTL index removes only idle documents, and tokens grow afterwards", async () => {
  const documents = database.collection(name());
  await documents.createIndex({ idleAt: 1 }, { expireAfterSeconds: 0 });
  const notices: unknown[] = [];
  const provider = providerFor({ url }, { collection: documents.collectionName, emit: (one) => notices.push(one) });
  const claims = ["held", "raised", "idle"].map((key) => provider.claim(requestFor(key)));
  const [, , idleToken = 0n] = await Promise.all(claims.map((claim) => claim.tryAcquire(deadlineIn(10_000))));
  expect(await claims[1]?.raise?.(2n ** 62n)).toBe(true);
  await claims[1]?.release();
  await claims[2]?.release();

  await expect.poll(() => documents.distinct("key")).toEqual(["held", "raised"]);
  expect(await provider.claim(requestFor("idle")).tryAcquire(deadlineIn(10_000))).toBeGreaterThan(idleToken);
  expect(await provider.claim(requestFor("raised")).tryAcquire(deadlineIn(10_000))).toBe(2n ** 62n + 1n);
  expect(notices).toEqual([]);
});

test("the TTL index returns after the collection is dropped", async () => {
  const documents = database.collection(name());
  const locks = await locksFor({ url, collection: documents.collectionName });
  const hasIndex = (): Promise<boolean> => locks.withLock("k", () => documents.indexExists("idleAt_1"));
  await expect.poll(hasIndex).toBe(true);
  await documents.drop();
  await expect.poll(hasIndex).toBe(true);
});

test("the collection may be named in the URL, and each collection has its own locks", async () => {
  const [collection, key] = [name(), name()];
  const inUrl = await locksFor(`${url}${url.includes("?") ? "&" : "?"}collection=${collection}&appName=shop`);
  await inUrl.acquire(key);
  expect(await (await locksFor({ url, collection })).tryAcquire(key)).toBeUndefined();
  expect(await (await locksFor(url)).tryAcquire(key)).toBeDefined();
});

test("an uncontended acquire, its release and a refused try take one request each", async () => {
  const { client, commands } = clientFor(url);
  const [locks, other] = [await locksFor(providerFor(client)), await locksFor(url)];
  const [free, taken] = [name(), name()];
  await other.acquire(taken);
  await locks.withLock(free, () => {});
  await expect.poll(() => commands.map(({ commandName }) => commandName)).toContain("createIndexes");

  commands.length = 0;
  await (await locks.acquire(free)).release();
  await locks.tryAcquire(taken);
  expect(lockCommands(commands)).toEqual(["findAndModify", "findAndModify", "findAndModify"]);
});

test("renewals that are due together share requests, and listing pages through all keys", async () => {
  const { client, commands } = clientFor(url);
  const provider = providerFor(client, { collection: name() });
  const claims = Array.from({ length: 300 }, (_, index) =>
    provider.claim(requestFor(`key-${index}`, { ttl: 300_000 })),
  );
  for (let start = 0; start < claims.length; start += 10) {
    await Promise.all(claims.slice(start, start + 10).map((claim) => claim.tryAcquire(deadlineIn(10_000))));
  }

  commands.length = 0;
  expect(await Promise.all(claims.map((claim) => claim.renew(600_000)))).not.toContain(false);
  expect(lockCommands(commands)).toEqual(["update", "update"]);

  const renewed = new Set<string>();
  for await (const { key, holders } of provider.list("*")) {
    if (holders.every(({ expiresIn = 0 }) => expiresIn > 300_000)) renewed.add(key);
  }
  expect(renewed.size).toBe(300);
});

test("in a batch of renewals, each hold of a key gets its own outcome and ttl", async () => {
  const provider = providerFor({ url }, { collection: name() });
  const claims = ["a", "a", "a", "b", "c"].map((key) => provider.claim(requestFor(key, { mode: "shared" })));
  const tokens: bigint[] = [];
  for (const claim of claims) tokens.push((await claim.tryAcquire(deadlineIn(10_000))) ?? 0n);
  await provider.evict("a", tokens[0] ?? 0n);
  await provider.revoke("a", tokens[1] ?? 0n);

  const outcomes = await Promise.all(claims.map((claim, index) => claim.renew(index === 4 ? 30_000 : 600_000)));
  expect(outcomes).toEqual([false, false, true, true, true]);
  expect(claims.map(({ revoked }) => revoked)).toEqual([false, true, false, false, false]);
  expect((await provider.inspect("c")).holders[0]?.expiresIn).toBeLessThanOrEqual(30_000);
});

test("in a batch of renewals, an id that holds two keys does not stand in for a hold that has ended", async () => {
  const provider = providerFor({ url }, { collection: name() });
  const evicted = provider.claim(requestFor("a", { id: "evicted" }));
  await provider.evict("a", (await evicted.tryAcquire(deadlineIn(10_000))) ?? 0n);
  // A migration between two prefixes of one provider uses one id for two keys.
  const [onA, onB] = [provider.claim(requestFor("a", { id: "both" })), provider.claim(requestFor("b", { id: "both" }))];
  await Promise.all([onA.tryAcquire(deadlineIn(10_000)), onB.tryAcquire(deadlineIn(10_000))]);

  expect(await Promise.all([evicted.renew(60_000), onB.renew(60_000)])).toEqual([false, true]);
});

test("doctor reports a missing TTL index and one that deletes held locks", async () => {
  const collection = name();
  const provider = providerFor({ url }, { collection });
  const indexLevel = async () => (await provider.diagnose()).find(({ check }) => check === "ttl-index")?.level;
  expect(await indexLevel()).toBe("ok");
  expect(await database.listCollections({ name: collection }).toArray()).toEqual([]);
  await database.createCollection(collection);
  expect(await indexLevel()).toBe("warn");
  await database.collection(collection).createIndex({ idleAt: 1 }, { expireAfterSeconds: 600 });
  expect(await indexLevel()).toBe("ok");
  await database.collection(collection).createIndex({ "queue.since": 1 }, { expireAfterSeconds: 600 });
  expect(await indexLevel()).toBe("fail");
});

test("a view is refused with a clear error", async () => {
  const collection = name();
  await database.createCollection(collection, { viewOn: "orders", pipeline: [] });
  const locks = await locksFor({ url, collection });
  await expect(locks.acquire("k")).rejects.toThrow(/cannot store locks .* Choose another collection/);
});
