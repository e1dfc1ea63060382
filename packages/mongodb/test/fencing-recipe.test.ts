import { readFileSync } from "node:fs";
import { runInThisContext } from "node:vm";
import type { Lock } from "@dlock/core";
import { openMongoDB } from "@dlock/testbed";
import { name } from "@dlock/testbed/kit";
import { Mongoose } from "mongoose";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { locksFor } from "./support.js";

const mongodb = await openMongoDB();
afterAll(() => mongodb.stop());

const manual = readFileSync(new URL("../../../docs/fencing.md", import.meta.url), "utf8");
const blocks = manual.slice(manual.indexOf("## In MongoDB")).matchAll(/```ts\n(.*?)```/gs);
const [driverRecipe = "", mongooseRecipe = ""] = [...blocks].map(([, code]) => code);

/** Creates a product. `sell` runs a code block of the manual on it, as the holder of the given token. */
async function openShop(recipe: string) {
  const db = mongodb.client.db(name());
  await db.collection("products").insertOne({ sku: "42", stock: 5 });
  const mongoose = await new Mongoose({ sanitizeFilter: true }).connect(mongodb.url, { dbName: db.databaseName });
  onTestFinished(async () => {
    await mongoose.disconnect();
    await db.dropDatabase();
  });
  const run = runInThisContext(`async (locks, mongo, mongoose) => {${recipe.replaceAll(/^import .*/gm, "")}}`);
  const sell = (lock: Pick<Lock, "fencingToken">): Promise<void> => {
    mongoose.deleteModel(/Product/);
    return run({ withLock: (_: string, task: (held: unknown) => unknown) => task(lock) }, { db: () => db }, mongoose);
  };
  return { sell, read: () => db.collection("products").findOne() };
}

test.for([
  { library: "the driver", recipe: driverRecipe },
  { library: "Mongoose", recipe: mongooseRecipe },
])("the manual's recipe for $library rejects a stale holder", async ({ recipe }) => {
  const { sell, read } = await openShop(recipe);
  const [locks, key] = [await locksFor(mongodb.url), name()];
  await sell({ fencingToken: 9n });
  const stale = await locks.acquire(key);
  await stale.release();
  await locks.withLock(key, sell);
  await expect(sell(stale)).rejects.toThrow(/later holder/);
  await sell({ fencingToken: 2n ** 63n - 1n });
  await expect(sell({ fencingToken: 2n ** 63n - 2n })).rejects.toThrow(/later holder/);
  expect(JSON.stringify(await read())).toContain('"stock":2');
});

test("the recipe for Mongoose fails if the schema lacks the field", async () => {
  const { sell } = await openShop(mongooseRecipe.replace(", fence: String", ""));
  await expect(sell({ fencingToken: 1n })).rejects.toThrow(/fence.* not in schema/);
});
