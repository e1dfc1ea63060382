import { inspect } from "node:util";
import { createLocks } from "@dlock/core";
import { expect, onTestFinished, test } from "vitest";

test("a lock and locks print readably, even in a failed assertion, which calls none of their methods", async () => {
  const locks = await createLocks("memory:");
  onTestFinished(() => locks.close());
  const lock = await locks.acquire("stock");
  expect(inspect(lock)).toBe(`{ key: 'stock', fencingToken: ${lock.fencingToken}n, ttl: 30000 }`);
  expect(inspect(locks)).toBe("Locks {}");
  // The rejection of a call would end this test run.
  for (const shown of [lock, locks]) expect(() => expect(shown).toBeUndefined()).toThrow(/stock|Locks \{\}/);
});
