import { createLocks, LockConfigError, type LockProvider } from "@dlock/core";
import { migrate, prefix, quorum, route } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { describe, expect, test } from "vitest";
import { useVirtualTime } from "../support.js";

useVirtualTime();

/** A backend on which this process can hold so many locks. */
function limited(most: number): LockProvider {
  const capacity = { most };
  return Object.assign(memoryProvider(), { capacityFor: () => capacity });
}

const refused = { code: "LOCK_CONFIG", field: "keys" };

describe("a request for more locks than the backend's capacity is rejected", () => {
  test.each<readonly [string, () => LockProvider, number]>([
    ["behind a prefix", () => prefix(limited(3), "app:"), 3],
    [
      "by the side that has fewer",
      () => migrate({ from: limited(2), to: memoryProvider(), names: { from: "a", to: "b" } }),
      2,
    ],
    ["by a majority", () => quorum([limited(1), limited(2), memoryProvider()]), 2],
  ])("%s", async (_, provider, most) => {
    const locks = await createLocks(provider());
    const keys = Array.from({ length: most + 1 }, (__, place) => `key ${place}`);
    await expect(locks.acquireAll(keys)).rejects.toMatchObject(refused);
    await (await locks.acquireAll(keys.slice(1))).release();
  });

  test("by a route, only for the keys that go there", async () => {
    const locks = await createLocks(route({ routes: { "few:*": limited(1) }, default: memoryProvider() }));
    await expect(locks.acquireAll(["few:1", "few:2", "a"])).rejects.toMatchObject(refused);
    await (await locks.acquireAll(["few:1", "a", "b", "c"])).release();
  });
});

test("a key without a route is refused, and nothing of its wait is left", async () => {
  const locks = await createLocks(route({ routes: { "a:*": memoryProvider() } }));
  await expect(locks.acquire("b", { waitTimeout: 20 })).rejects.toBeInstanceOf(LockConfigError);
  // An error that nobody catches would fail the run.
  await new Promise((resolve) => setTimeout(resolve, 60));
});
