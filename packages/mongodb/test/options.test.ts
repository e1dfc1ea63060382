import { inspect } from "node:util";
import { createLocks } from "@dlock/core";
import { mongodbProvider } from "@dlock/mongodb";
import { expect, test } from "vitest";
import { replicaSetGuarantees, standaloneGuarantees } from "./harness.js";

// No test here sends a request: a provider connects on first use.

test.each([
  ["mongodb://127.0.0.1/shop", standaloneGuarantees],
  ["mongodb://127.0.0.1/shop?directConnection=true", standaloneGuarantees],
  ["mongodb://127.0.0.1/shop?replicaSet=rs0", replicaSetGuarantees],
  ["mongodb://127.0.0.1:1,127.0.0.1:2/shop", replicaSetGuarantees],
  ["mongodb+srv://cluster.example.invalid/shop", replicaSetGuarantees],
])("%s declares consensus only if it rules out a standalone server", async (url, guarantees) => {
  await using locks = await createLocks(url);
  expect(locks.guarantees).toEqual(guarantees);
});

test.each([
  [{ url: "mongodb://app:hunter2@127.0.0.1/shop?colection=a" }, /colection.*support/],
  [{ url: "mongodb://app:hunter2@127.0.0.1/shop?collection=a&collection=b" }, /each option once/],
  [{ url: "mongodb://app:hunter2@127.0.0.1/shop?collection=" }, /collection/],
  [{ url: "mongodb://app:hunter2@127.0.0.1/shop", collection: "system.locks" }, /collection name/],
  [{ url: "mongodb://app:hunter2@127.0.0.1/shop", table: "locks" }, /table/],
  [{ url: "mongodb://app:hunter2@127.0.0.1/shop", password: "hunter2" }, /set more than once/],
  [{ url: "mongodb://127.0.0.1/shop", password: "hunter2" }, /a user for the password/],
  [{ url: "mongodb://app:hunter2/hunter2@127.0.0.1/shop" }, /%2F/],
  [{ url: "mongodb://app:hunter2?hunter2@127.0.0.1/shop" }, /%3F/],
  [{ url: "mongodb://app:hunter2@hunter2@127.0.0.1/shop" }, /a single @.*%40/],
  [{ url: "mongodb://app:hunter2%@127.0.0.1/shop" }, /connection string/],
  [{ url: "mongodb://app:hunter2@127.0.0.1:port/shop" }, /connection string/],
  [{ url: "mongodb+srv://app:hunter2@cluster.example.invalid:27017/shop" }, /port number/],
])("%j is refused without showing the password", async (entry, message) => {
  const error = await createLocks(entry).catch((thrown: unknown) => thrown);
  expect(error).toMatchObject({ code: "LOCK_CONFIG", message: expect.stringMatching(message) });
  expect(inspect(error, { depth: null })).not.toContain("hunter2");
});

test.each([
  "?appName=shop?tls=true",
  "?appName=shop?collection=jobs",
  "?appName=shop;collection=jobs",
  "?appName=shop;tls=true",
  "?appName=shop#main&tls=true",
  "?appName=shop#a@b&&tls=true",
  "&tls=true",
  "&collection=jobs",
])("a URL that ends in %s is refused, with the right form", async (end) => {
  const error = await createLocks(`mongodb://app:hunter2@127.0.0.1/shop${end}`).catch((thrown: unknown) => thrown);
  const message = expect.stringMatching(/\?appName=shop&tls=true/);
  expect(error).toMatchObject({ code: "LOCK_CONFIG", message });
  expect(inspect(error, { depth: null })).not.toContain("hunter2");
});

test.each([
  "app:a&tls=b;c=d@127.0.0.1/shop",
  "127.0.0.1/shop?appName=why?",
  "127.0.0.1/shop?appName=why?not&collection=jobs",
  "127.0.0.1/shop?appName=shop%3Ftls%3Dtrue",
  "127.0.0.1/shop?appName=100%",
  "app:secret@127.0.0.1/shop?appName=@shop@&ssl=true&compressors=zlib,none",
  "127.0.0.1/shop?readPreference=nearest&readPreferenceTags=dc:a,rack:1&readPreferenceTags=dc:b",
  "127.0.0.1/shop?readPreference=nearest&readPreferenceTags=dc:a&readPreferenceTags=",
])("mongodb://%s is accepted", async (rest) => {
  await expect(createLocks(`mongodb://${rest}`).then((locks) => locks.close())).resolves.toBeUndefined();
});

test("a pool size in the URL replaces dlock's default", () => {
  expect(() => mongodbProvider({ url: "mongodb://127.0.0.1/shop?maxPoolSize=1" })).not.toThrow();
});

test("a collection that ends in an invisible character warns once, in code and in an entry", async () => {
  const codes: string[] = [];
  const emit = ({ code }: { code: string }) => codes.push(code);
  const url = "mongodb://127.0.0.1:1/shop";
  await mongodbProvider({ url }, { collection: "locks\u200b", emit }).close();
  await mongodbProvider({ url: `${url}?collection=locks%20` }, { emit }).close();
  await using _ = await createLocks({ url, collection: "locks " }, { on: { warning: emit } });
  expect(codes).toEqual(["STRAY_TEXT", "STRAY_TEXT", "STRAY_TEXT"]);
});
