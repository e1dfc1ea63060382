import { createLocks, LockConfigError } from "@dlock/core";
import type { ClaimRequest } from "@dlock/core/adapter";
import { memoryProvider } from "@dlock/core/memory";
import { expect, test } from "vitest";
import { useVirtualTime } from "../support.js";

useVirtualTime();

test("a set that fails with LOCK_CONFIG releases its earlier keys", async () => {
  const provider = memoryProvider();
  const claim = (request: ClaimRequest) => {
    if (request.key === "b") throw new LockConfigError("key", "b", "another key", "b");
    return provider.claim(request);
  };
  await using locks = await createLocks({ ...provider, claim });
  await using other = await createLocks(provider);
  const acquired: string[] = [];
  locks.on("acquired", ({ key }) => acquired.push(key));
  await expect(locks.acquireAll(["a", "b"])).rejects.toMatchObject({ code: "LOCK_CONFIG", key: "b" });
  expect(acquired).toEqual(["a"]);
  expect((await other.inspect("a")).holders).toEqual([]);
});
