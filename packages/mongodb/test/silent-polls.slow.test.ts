import { createLocks } from "@dlock/core";
import { mongodbProvider } from "@dlock/mongodb";
import { openMongoDB } from "@dlock/testbed";
import { deadlineIn, name, requestFor } from "@dlock/testbed/kit";
import { afterAll, expect, onTestFinished, test } from "vitest";

const mongodb = await openMongoDB();
afterAll(() => mongodb.stop());

test("an unanswered poll counts as silence until the next attempt gets a reply", async () => {
  const link = await mongodb.link();
  const provider = mongodbProvider({ url: link.url });
  onTestFinished(() => provider.close().then(() => link.close()));
  await using other = await createLocks(mongodb.url);
  const { key } = await other.acquire(name());
  // A reader always polls with reads.
  const claim = provider.claim(requestFor(key, { mode: "shared" }));
  await provider.inspect(key);
  expect(await claim.tryAcquire(deadlineIn())).toBeUndefined();

  link.freeze();
  // The wait ends when the queue entry has to be renewed.
  await claim.waitTurn?.(new AbortController().signal);
  const { silentSince } = claim;
  link.heal();
  expect(silentSince).toBeTypeOf("number");
  expect(await claim.tryAcquire(deadlineIn())).toBeUndefined();
  expect(claim.silentSince).toBeUndefined();
});
