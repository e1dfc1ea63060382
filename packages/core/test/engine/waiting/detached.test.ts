import { createLocks, type Locks } from "@dlock/core";
import { acquireById, withLocks, withPermits } from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

const detached = { detached: true };

test.each<[string, (locks: Locks, options: object) => Promise<unknown>]>([
  ["withLock", (locks, options) => locks.withLock("k", options, () => {})],
  ["acquire", (locks, options) => locks.acquire("k", options)],
  ["withLocks", (locks, options) => withLocks(locks, ["j", "k"], options, () => {})],
  ["withPermits", (locks, options) => withPermits(locks, "k", { ...options, permits: 1, limit: 1 }, () => {})],
  ["acquireById", (locks, options) => acquireById(locks, "k", "id", { ...options, ttl: 1_000 })],
])("%s advises detached, and with it waits for the enclosing task", async (_, call) => {
  await using locks = await createLocks("memory:");
  const order: string[] = [];
  const { listener } = await locks.withLock("k", async () => {
    await expect(call(locks, {})).rejects.toThrow(/does not await.*detached: true/);
    const listener = call(locks, detached).then(() => order.push("listener"));
    await sleep(100);
    order.push("task");
    return { listener };
  });
  await listener;
  expect(order).toEqual(["task", "listener"]);
});

test("a detached task re-enters its own locks, but not those of its caller", async () => {
  await using locks = await createLocks("memory:", { waitTimeout: 10 });
  const enter = (key: string, task = async () => {}) => locks.withLock(key, { reentrant: true }, task);
  async function task() {
    await locks.withLock("inner", () => enter("own", () => enter("inner")));
    await expect(enter("outer")).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
  }
  await locks.withLock("outer", () => locks.withLock("own", detached, task));
  await locks.withLock("outer", () => withLocks(locks, ["own"], detached, task));
});

test.each([{ detached: true, reentrant: true }, { detached: "yes" as never }])("%j is refused", async (options) => {
  await using locks = await createLocks("memory:");
  await expect(locks.acquire("k", options)).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "detached" });
});
