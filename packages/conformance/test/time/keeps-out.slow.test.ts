import { createLocks } from "@dlock/core";
import { memoryProvider, memoryStore } from "@dlock/core/memory";
import { expect, test } from "vitest";
import { assertKeepsOut } from "../../src/context/observations.js";

test("a hold that expired during a machine stall counts as lost, even if another client has the lock", async () => {
  const store = memoryStore();
  await using holder = await createLocks(memoryProvider({ store }));
  await using others = await createLocks(memoryProvider({ store }));
  const lock = await holder.acquire("key", { ttl: 300 });
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 350);
  await expect(assertKeepsOut(lock, others)).rejects.toMatchObject({ code: "LOCK_LOST" });
  expect((await others.inspect("key")).holders).toHaveLength(1);
});

test("a client that gets the lock while another provably holds it is reported", async () => {
  await using holder = await createLocks(memoryProvider({ store: memoryStore() }));
  await using others = await createLocks(memoryProvider({ store: memoryStore() }));
  const lock = await holder.acquire("key");
  await expect(assertKeepsOut(lock, others)).rejects.toThrow("while its holder was certain of it");
});
