import { createLocks } from "@dlock/core";
import { mongodbProvider } from "@dlock/mongodb";
import { openMongoDB } from "@dlock/testbed";
import { name } from "@dlock/testbed/kit";
import { MongoClient } from "mongodb";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";

const mongodb = await openMongoDB();
afterAll(() => mongodb.stop());

test("a call succeeds after a NAT has forgotten the large pool of the application's client", async () => {
  const link = await mongodb.link();
  const client = new MongoClient(link.url, { minPoolSize: 10, monitorCommands: true });
  onTestFinished(async () => {
    link.heal();
    await client.close();
    await link.close();
  });
  let connections = 0;
  const commands: string[] = [];
  client.on("connectionReady", () => (connections += 1));
  client.on("commandStarted", ({ commandName }) => commands.push(commandName));
  await using locks = await createLocks(mongodbProvider(await client.connect()));
  await locks.withLock(name(), () => {});
  await expect.poll(() => connections).toBeGreaterThanOrEqual(10);
  expect(commands).not.toContain("ping");

  link.forgetConnections();
  const now = performance.now.bind(performance);
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + 30_000);
  onTestFinished(() => clock.mockRestore());
  await Promise.all([1, 2, 3].map(() => expect(locks.withLock(name(), () => "ran")).resolves.toBe("ran")));
});
