import assert from "node:assert/strict";
import * as recipes from "@dlock/core/recipes";
import { createLocks } from "@dlock/core";

/** A page and a route both call this, so one of them gets the `Locks` of the other's bundle. */
export async function runRecipes(name) {
  globalThis.redisLocks ??= createLocks(process.env.REDIS_URL, { waitTimeout: 10_000 });
  globalThis.copies ??= new Set();
  globalThis.copies.add(createLocks);
  const locks = (await globalThis.redisLocks).prefixed(`${process.pid}:${name}:`);
  const outcomes = [];
  locks.on("tickEnded", ({ outcome }) => outcomes.push(outcome));

  await recipes.acquireById(locks, "cart", "id", { ttl: 5_000 });
  await locks.withLock("order", (lock) => recipes.createTicket(lock, { ttl: 5_000 }));
  await recipes.withLocks(locks, ["a", "b"], () => locks.withLock("a", { reentrant: true }, recipes.wantedSignal));
  await recipes.once(locks, "report", { every: 60_000 }, () => {});
  await recipes.runNow(locks, "report", () => {});
  assert.deepEqual(outcomes, ["ran", "ran"]);
  return recipes.streamWithLock(locks, "chat", () => new Response(`copies: ${globalThis.copies.size}`));
}
