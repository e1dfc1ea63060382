import { createLocks } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { expect, test } from "vitest";
import { useVirtualTime } from "../support.js";

useVirtualTime();

test("a set that fails with LOCK_CONFIG releases its earlier keys", async () => {
  const provider = memoryProvider();
  await using locks = await createLocks(provider);
  await using other = await createLocks(provider);
  await using _ = await other.acquire("b", { limit: 2 });
  const acquired: string[] = [];
  locks.on("acquired", ({ key }) => acquired.push(key));
  await expect(locks.acquireAll(["a", "b"])).rejects.toMatchObject({ code: "LOCK_CONFIG", key: "b" });
  expect(acquired).toEqual(["a"]);
  expect((await other.inspect("a")).holders).toEqual([]);
});
