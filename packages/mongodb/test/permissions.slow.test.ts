import { inspect } from "node:util";
import type { ProviderNotice } from "@dlock/core";
import { startMongoDB } from "@dlock/testbed";
import { deadlineIn, name, requestFor } from "@dlock/testbed/kit";
import { MongoClient } from "mongodb";
import { afterAll, expect, test } from "vitest";
import { clientFor, locksFor, providerFor } from "./support.js";

const password = "hunter2/@:$&";
const mongodb = await startMongoDB(["--auth"]);
const urlOf = (login: string): string => mongodb.url.replace("//", () => `//${login}@`);
const urlAs = (user: string, secret = password): string => urlOf(`${user}:${encodeURIComponent(secret)}`);

await mongodb.client.db("admin").command({ createUser: "root", pwd: password, roles: ["root"] });
const root = new MongoClient(`${urlAs("root")}?authSource=admin`);
await root.db().collection("dlock").createIndex({ idleAt: 1 }, { expireAfterSeconds: 600 });
afterAll(async () => {
  await root.close();
  await mongodb.stop();
});

async function createUser(actions: readonly string[], collection = "dlock"): Promise<string> {
  const user = name();
  const privileges = [{ resource: { db: "locks", collection }, actions }];
  await root.db().command({ createRole: user, privileges, roles: [] });
  await root.db().command({ createUser: user, pwd: password, roles: [user] });
  return user;
}

async function expectRefusal(url: string, message: RegExp): Promise<void> {
  const locks = await locksFor(url);
  const error = await locks.acquire("k").catch((thrown: unknown) => thrown);
  expect(error).toMatchObject({ code: "LOCK_BACKEND", retryable: false, noEffect: true });
  expect(String(error)).toMatch(message);
  expect(inspect(error, { depth: null })).not.toContain("hunter");
}

test("a wrong password, a missing login and a missing action each give one clear error", async () => {
  await expectRefusal(urlAs(await createUser(["find"]), "hunter3"), /login to MongoDB failed/);
  await expectRefusal(mongodb.url, /denied access to locks\.dlock/);
  await expectRefusal(urlAs(await createUser(["find", "update"])), /denied access to locks\.dlock.*insert/);
  await expect(providerFor({ url: mongodb.url }).connect()).rejects.toThrow(/denied access/);
});

test("a user who is denied the driver's default database is told to name one", async () => {
  const url = urlAs(await createUser(["find", "insert", "update"])).replace(/locks$/, "?authSource=locks");
  await expectRefusal(url, /denied access to test\.dlock.*Name your database in the URL/);
});

test("a wrong password is not reported as a missing TTL index, and leaves nothing to undo", async () => {
  const url = urlAs(await createUser(["find"]), "hunter3");
  for (const where of [{ url }, clientFor(url).client]) {
    const provider = providerFor(where);
    for (const key of ["first", "second"]) {
      const attempt = provider.claim(requestFor(key)).tryAcquire(deadlineIn(10_000));
      await expect(attempt).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: false, noEffect: true });
    }
  }
});

/** Returns a new collection, and a provider that has only the minimum actions on it. */
async function withMinimumRole() {
  const documents = root.db().collection(name());
  const collection = documents.collectionName;
  const url = urlAs(await createUser(["find", "insert", "update"], collection));
  const command = `db.getCollection("${collection}").createIndex({ idleAt: 1 }, { expireAfterSeconds: 600 })`;
  const refusal = { code: "LOCK_CONFIG", message: expect.stringContaining(command) };
  return { documents, provider: providerFor({ url }, { collection }), refusal };
}

test.each([1, -1])("find, insert and update are enough with the index { idleAt: %d }", async (idleAt) => {
  const { documents, provider } = await withMinimumRole();
  await documents.createIndex({ idleAt }, { expireAfterSeconds: 60 });
  const notices: ProviderNotice[] = [];
  const locks = await locksFor(provider, { connect: true, on: { warning: (notice) => void notices.push(notice) } });
  await locks.withLock("a", (lock) => lock.extend());
  await locks.withLock("b", () => locks.inspect("b"));
  expect(notices).toEqual([]);
  expect(await provider.diagnose()).toMatchObject([{ level: "ok" }, { check: "ttl-index", level: "warn" }]);
});

test.each(["does not exist", "is empty", "has a document"])(
  "connect rejects without the TTL index if the collection %s",
  async (state) => {
    const { documents, provider, refusal } = await withMinimumRole();
    if (state === "is empty") await root.db().createCollection(documents.collectionName);
    if (state === "has a document") await documents.insertOne({});
    await expect(provider.connect()).rejects.toMatchObject(refusal);
  },
);

test("without the TTL index a held lock goes on, and new locks are refused until the index exists", async () => {
  const { documents, provider, refusal } = await withMinimumRole();
  const locks = await locksFor(provider);
  const held = await locks.acquire("held");
  await expect.poll(() => locks.withLock("held too", () => {}).catch((error: unknown) => error)).toMatchObject(refusal);
  const count = await documents.countDocuments();
  await expect(locks.acquire("new")).rejects.toMatchObject(refusal);
  expect(await documents.countDocuments()).toBe(count);
  await held.extend();
  expect(await held.release()).toBe(true);

  await documents.createIndex({ idleAt: 1 }, { expireAfterSeconds: 600 });
  expect(await locks.withLock("new", () => "done")).toBe("done");
});

test("a user who may not read is not told that the index is missing", async () => {
  const provider = providerFor({ url: urlAs(await createUser(["insert", "update"])) });
  const locks = await locksFor(provider);
  for (const key of ["first", "second"]) await expect(locks.acquire(key)).rejects.toThrow(/denied access/);
});

test("a password function is called again after a rejected login, and no call fails", async () => {
  const user = await createUser(["find", "insert", "update"]);
  let current = password;
  const link = await mongodb.link();
  const locks = await locksFor({ url: link.url.replace("//", `//${user}@`), password: () => current });
  await locks.withLock("k", () => {});

  current = "rotated";
  await root.db().command({ updateUser: user, pwd: current });
  link.cut();
  link.heal();
  expect(await locks.withLock("k", () => "done")).toBe("done");
});

test("a waiter retries while the new password has not reached the process yet", async () => {
  const user = await createUser(["find", "insert", "update"]);
  let current = password;
  const link = await mongodb.link();
  const entry = { url: link.url.replace("//", `//${user}@`), password: () => current };
  const locks = await locksFor(entry, { backendTimeout: 30_000 });
  await locks.withLock("k", () => {});

  await root.db().command({ updateUser: user, pwd: "rotated" });
  link.cut();
  link.heal();
  let rejections = 0;
  locks.on("backendFailed", ({ error }) => {
    if (String(error).includes("login to MongoDB failed")) rejections += 1;
    if (rejections === 3) current = "rotated";
  });
  expect(await locks.withLock("k", () => "done")).toBe("done");
});

test("single attempts that need new connections succeed after a rotation", async () => {
  const user = await createUser(["find", "insert", "update"]);
  let current = password;
  const locks = await locksFor({ url: mongodb.url.replace("//", `//${user}@`), password: () => current });
  await locks.withLock("k", () => {});

  await root.db().command({ updateUser: user, pwd: "rotated" });
  current = "rotated";
  const keys = Array.from({ length: 20 }, (_, index) => `rotated:${index}`);
  const results = await Promise.all(keys.map((key) => locks.tryWithLock(key, () => key)));
  expect(results).toEqual(keys.map((result) => ({ result })));
});
