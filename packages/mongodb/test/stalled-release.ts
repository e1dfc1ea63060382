import { acquireById, extendById, releaseById } from "@dlock/core/recipes";
import type { StartedMongoDB } from "@dlock/testbed";
import { name } from "@dlock/testbed/kit";
import type { Document } from "mongodb";
import { expect, onTestFinished, vi } from "vitest";
import { clientFor, locksFor, providerFor } from "./support.js";

/**
 * Stalls a release by id in `server`, which `url` leads to, until the id has acquired the lock again. Resolves with true
 * if the id still holds the lock afterwards.
 */
export async function survivesStalledRelease(url: string, server: StartedMongoDB): Promise<boolean> {
  const database = clientFor(url).client.db();
  const locks = await locksFor(providerFor(database));
  const admin = server.client.db("admin");
  const [key, lease] = [name(), { ttl: 60_000 }];
  await acquireById(locks, key, "id", lease);

  // The fail point stops `update` but not `findAndModify`, so only the first transfer is sent as an `update`. Without
  // `maxTimeMS`, it outlives its deadline as it would after a delay in the network.
  const failPoint = "hangWithLockDuringBatchUpdate";
  const send = database.command.bind(database);
  let stalled: Promise<Document> | undefined;
  vi.spyOn(database, "command").mockImplementation(async (command) => {
    const { findAndModify, query, update, updates } = command;
    if (updates) return send({ findAndModify: update, query: updates[0].q, update: updates[0].u });
    if (!findAndModify || stalled) return send(command);
    const { count } = await admin.command({ configureFailPoint: failPoint, mode: "alwaysOn" });
    stalled = send({ update: findAndModify, updates: [{ q: query, u: update }] });
    await admin.command({ waitForFailPoint: failPoint, timesEntered: count + 1, maxTimeMS: 10_000 });
    return stalled.then(() => Promise.reject(new Error("The connection was reset.")));
  });
  const resume = async (): Promise<void> => {
    await admin.command({ configureFailPoint: failPoint, mode: "off" });
  };
  onTestFinished(resume);
  expect(await releaseById(locks, key, "id")).toBe(true);
  await acquireById(locks, key, "id", lease);

  await resume();
  expect(await stalled).toMatchObject({ n: 1 });
  return extendById(locks, key, "id", lease);
}
