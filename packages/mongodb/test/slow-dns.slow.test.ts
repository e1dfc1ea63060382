import { createLocks } from "@dlock/core";
import { startMongoDB } from "@dlock/testbed";
import { name, slowDns } from "@dlock/testbed/kit";
import { afterAll, expect, test } from "vitest";

const mongodb = await startMongoDB();
afterAll(() => mongodb.stop());

// The lookup of `slow.test` outlasts the selection of a server, and two of them would outlast the call. That of
// `slower.test` also outlasts the fixed limit of a request.
test("the first try succeeds if its backendTimeout allows for one slow lookup", async () => {
  const tryAfterLookup = async (host: string, backendTimeout: number) => {
    await using locks = await createLocks(`mongodb://${host}:${mongodb.port}/locks`, { backendTimeout });
    locks.on("warning", () => {});
    return await locks.tryWithLock(name(), () => "ran");
  };
  using _slow = slowDns(["slow.test"], 5_500);
  using _slower = slowDns(["slower.test"], 10_500);
  const results = await Promise.all([tryAfterLookup("slow.test", 10_000), tryAfterLookup("slower.test", 20_000)]);
  expect(results).toEqual([{ result: "ran" }, { result: "ran" }]);
});
