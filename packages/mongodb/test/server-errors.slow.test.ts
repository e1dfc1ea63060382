import { startMongoDB } from "@dlock/testbed";
import { name, requestFor, soon } from "@dlock/testbed/kit";
import type { Document } from "mongodb";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { locksFor, providerFor } from "./support.js";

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

test("a write that a majority did not acknowledge is neither a grant nor a renewal", async () => {
  const provider = providerFor({ url });
  const [first, second] = [provider.claim(requestFor(name())), provider.claim(requestFor(name()))];
  await Promise.all([first.tryAcquire(soon()), second.tryAcquire(soon())]);
  await failWrites({ writeConcernError: { code: 64, errmsg: "waiting for replication timed out" } });

  const unknown = { status: "rejected", reason: { code: "LOCK_BACKEND", retryable: true, noEffect: false } };
  const grant = provider.claim(requestFor(name())).tryAcquire(soon());
  expect(await Promise.allSettled([grant, first.renew(20_000)])).toMatchObject([unknown, unknown]);
  expect(await Promise.allSettled([first.renew(20_000), second.renew(20_000)])).toMatchObject([unknown, unknown]);
});

test("a server that lacks a feature gives one clear error", async () => {
  const locks = await locksFor(url);
  const commandNotSupported = 115;
  await failWrites({ errorCode: commandNotSupported });
  await expect(locks.acquire(name())).rejects.toMatchObject({
    message: expect.stringMatching(/^This server is not supported/),
    retryable: false,
  });
});
