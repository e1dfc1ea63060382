import { ManagedReplicaSet } from "@dlock/testbed";
import { name, RolloutTraffic } from "@dlock/testbed/kit";
import { afterAll, expect, test } from "vitest";
import { clientFor, lockCommands, locksFor, providerFor } from "./support.js";

const set = await ManagedReplicaSet.start();
afterAll(() => set.stop());

/** The manual recommends these for calls and locks that have to outlast an election. */
const options = { backendTimeout: 60_000, ttl: 60_000, on: { warning() {} } };

async function startTraffic(): Promise<RolloutTraffic> {
  const traffic = new RolloutTraffic();
  await traffic.join(await locksFor(set.url, options));
  await traffic.join(await locksFor(providerFor(clientFor(set.url).client), options));
  await traffic.progress();
  return traffic;
}

test("a single try that a former primary refuses is repeated once, on the new primary", async () => {
  // This client does not notice the failover until a request fails.
  const { client, commands } = clientFor(set.url, { serverMonitoringMode: "poll", heartbeatFrequencyMS: 600_000 });
  const refusals: string[] = [];
  client.on("commandFailed", ({ commandName, failure }) => {
    if (commandName === "findAndModify") refusals.push(failure.message);
  });
  const locks = await locksFor(providerFor(client), options);
  await locks.withLock(name(), () => {});
  await set.stepDown();

  const earlier = commands.length;
  await using lock = await locks.tryAcquire(name());
  expect(lock).toBeDefined();
  expect(refusals).toEqual(["not primary"]);
  expect(lockCommands(commands.slice(earlier))).toEqual(["findAndModify", "findAndModify"]);
});

test("a rolling restart with a stepDown loses no lock and fails no wait", async () => {
  const traffic = await startTraffic();
  for await (const _ of set.rollingRestart()) await traffic.progress();
  await traffic.leave();
});

test("replacing the primary with a new member loses no lock and fails no wait", async () => {
  const traffic = await startTraffic();
  const formerUrl = set.url;
  await set.addMember();
  await traffic.progress();
  await set.removeMember(await set.stepDown());
  await traffic.join(await locksFor(formerUrl, options));
  await traffic.progress();
  await traffic.leave();
});
