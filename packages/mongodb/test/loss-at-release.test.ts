import { openMongoDB } from "@dlock/testbed";
import { acquireClaim, deadlineIn, name, requestFor } from "@dlock/testbed/kit";
import { afterAll, expect, test } from "vitest";
import { clientFor, lockCommands, locksFor, providerFor } from "./support.js";

const mongodb = await openMongoDB();
afterAll(() => mongodb.stop());

test.each([
  ["erased", false],
  ["lost", true],
])("one request finds that a deleted hold was %s", async (missing, hadRival) => {
  const { client, commands } = clientFor(mongodb.url);
  const key = name();
  const holder = providerFor(client).claim(requestFor(key));
  await acquireClaim(holder);
  await client.db().collection("dlock").deleteOne({ key });
  if (hadRival) await (await locksFor(mongodb.url)).withLock(key, () => {});
  commands.length = 0;
  await holder.release();
  expect(holder.missingAtRelease).toBe(missing);
  expect(lockCommands(commands)).toEqual(["findAndModify"]);
});

test("a document that was restored from an earlier dump shows no other holder, even after a take-over", async () => {
  const { client } = clientFor(mongodb.url);
  const [key, collection] = [name(), client.db().collection("dlock")];
  await (await locksFor(mongodb.url)).withLock(key, () => {});
  const dump = await collection.findOne({ key }, { promoteLongs: false });
  const provider = providerFor(client);
  const holder = provider.claim(requestFor(key));
  await acquireClaim(holder);
  await collection.replaceOne({ key }, dump!);
  expect(await provider.claim(requestFor(key)).takeOver!(holder, deadlineIn())).toBeUndefined();
  await holder.release();
  expect(holder.missingAtRelease).toBe("erased");
});
