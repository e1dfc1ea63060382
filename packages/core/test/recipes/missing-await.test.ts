import { createLocks, type Locks, type LockStatus } from "@dlock/core";
import * as recipes from "@dlock/core/recipes";
import { expect, test } from "vitest";

const task = () => {};
const ticket = "dlock-ticket1.aw.00";
const calls: Readonly<Record<string, (locks: Locks) => unknown>> = {
  acquireById: (locks) => recipes.acquireById(locks, "k", "id", { ttl: 1_000 }),
  acquirePermits: (locks) => recipes.acquirePermits(locks, "k", { limit: 2, permits: 2 }),
  extendById: (locks) => recipes.extendById(locks, "k", "id", { ttl: 1_000 }),
  extendTicket: (locks) => recipes.extendTicket(locks, ticket, { ttl: 1_000 }),
  inspectById: (locks) => recipes.inspectById(locks, "k", "id"),
  isFinished: (locks) => recipes.isFinished(locks, { key: "k", holders: [] } as unknown as LockStatus),
  leader: (locks) => recipes.leader(locks, "k"),
  once: (locks) => recipes.once(locks, "k", { every: 60_000 }, task),
  releaseById: (locks) => recipes.releaseById(locks, "k", "id"),
  releaseTicket: (locks) => recipes.releaseTicket(locks, ticket),
  resumeTicket: (locks) => recipes.resumeTicket(locks, ticket),
  runNow: (locks) => recipes.runNow(locks, "k", task),
  streamWithLock: (locks) => recipes.streamWithLock(locks, "k", () => new Response("text")),
  striped: (locks) => recipes.striped(locks, "k", 2),
  withLocks: (locks) => recipes.withLocks(locks, ["k"], task),
  withPermits: (locks) => recipes.withPermits(locks, "k", { limit: 2, permits: 2 }, task),
  withTicket: (locks) => recipes.withTicket(locks, ticket, { retryTtl: 1_000 }, task),
};

test.each(Object.entries(calls))("%s says that the promise of createLocks has to be awaited", async (_, call) => {
  const promise = createLocks("memory:");
  await using _locks = await promise;
  await expect(async () => call(promise as unknown as Locks)).rejects.toMatchObject({
    code: "LOCK_CONFIG",
    field: "locks",
    message: "locks is a promise. Await createLocks() before you pass its result.",
  });
});
