import { openMongoDB } from "@dlock/testbed";
import { deadlineIn, name, requestFor, sleep, until } from "@dlock/testbed/kit";
import { MongoClient } from "mongodb";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { clientFor, lockCommands, providerFor } from "./support.js";

const mongodb = await openMongoDB();
afterAll(() => mongodb.stop());

/** Renews two locks in one write, which does not reach the server until `deliver` is called. */
async function stallBatch() {
  const { client, commands } = clientFor(mongodb.url);
  const database = client.db();
  const provider = providerFor(database);
  const claim = (key: string) => provider.claim(requestFor(key, { ttl: 60_000 }));
  const key = name();
  const [leaving, successor, staying] = [claim(key), claim(key), claim(name())];
  for (const each of [leaving, staying]) await each.tryAcquire(deadlineIn(30_000));

  const send = database.command.bind(database);
  let hasStalled = false;
  const stalled = new Promise<() => void>((onStalled) => {
    vi.spyOn(database, "command").mockImplementation(async (command, options) => {
      if (command["updates"] && !hasStalled) {
        hasStalled = true;
        await new Promise<void>((resolve) => onStalled(resolve));
      }
      return send(command, options);
    });
  });
  const renewed = Promise.all([leaving.renew(60_000), staying.renew(60_000)]);
  const deliver = await stalled;
  commands.length = 0;
  return { leaving, successor, renewed, deliver, sent: () => lockCommands(commands) };
}

test("a release does not overtake the batch that renews its lock", async () => {
  const { leaving, renewed, deliver, sent } = await stallBatch();
  const sentEarly = sleep(50).then(sent).finally(deliver);
  await Promise.all([leaving.release(), renewed]);
  expect(await sentEarly).toEqual([]);
});

test("a release overtakes a batch that is stuck, whose other locks then need a second write", async () => {
  const { leaving, renewed, deliver, sent } = await stallBatch();
  await leaving.release();
  deliver();
  expect(await renewed).toEqual([false, true]);
  expect(sent().slice(2)).toEqual(["findAndModify", "findAndModify"]);
});

test("a later attempt does not overtake a release that waits for a batch", async () => {
  const { leaving, successor, renewed, deliver } = await stallBatch();
  const [, token] = await Promise.all([leaving.release(), successor.tryAcquire(deadlineIn(30_000))]);
  deliver();
  await renewed;
  expect(token).toBeTypeOf("bigint");
});

test("a renewal that has waited for a shortening does not wait for another gap between batches", async () => {
  const database = clientFor(mongodb.url).client.db();
  const provider = providerFor(database);
  const claim = () => provider.claim(requestFor(name(), { ttl: 120_000 }));
  const [shortened, first, second] = [claim(), claim(), claim()];
  for (const each of [shortened, first, second]) await each.tryAcquire(deadlineIn(30_000));
  const send = database.command.bind(database);
  const replies: (() => void)[] = [];
  let sentCount = 0;
  vi.spyOn(database, "command").mockImplementation(async (command, options) => {
    if (!command["findAndModify"]) return send(command, options);
    sentCount += 1;
    const isWithheld = sentCount <= 3;
    const reply = await send(command, options);
    if (isWithheld) await new Promise<void>((resolve) => replies.push(resolve));
    return reply;
  });

  const renewals = [shortened.renew(60_000), shortened.renew(120_000)];
  await until(() => replies.length === 1);
  renewals.push(first.renew(120_000));
  await until(() => replies.length === 2);
  // The third batch follows after a gap of two seconds, and starts the next gap.
  renewals.push(second.renew(120_000));
  await until(() => replies.length === 3);
  replies[0]?.();
  await renewals[0];
  // Several turns of the event loop, so that a stall of the process cannot use up the time.
  for (let turn = 0; turn < 20; turn++) await sleep(10);
  const sentDuringGap = sentCount - 3;
  for (const reply of replies) reply();
  await Promise.all(renewals);
  expect(sentDuringGap).toBe(1);
});

/** Opens a provider for a URL, and records the events of its clients for renewals. */
async function watchRenewalClients() {
  const link = await mongodb.link();
  onTestFinished(() => link.close());
  const emit = vi.spyOn(MongoClient.prototype, "emit");
  onTestFinished(() => emit.mockRestore());
  // Only the clients for renewals have a `minPoolSize`.
  const count = (type: string) =>
    (emit.mock.contexts as MongoClient[]).filter(
      ({ options }, index) => options.minPoolSize > 0 && emit.mock.calls[index]?.[0] === type,
    ).length;
  const provider = providerFor({ url: link.url });
  const hold = async () => {
    const claim = provider.claim(requestFor(name(), { ttl: 60_000 }));
    await claim.tryAcquire(deadlineIn(30_000));
    return claim;
  };
  // dlock begins to use a client once its pings have returned. The driver fills the pool at the same time, and that race
  // can open one connection more.
  const untilOpen = (connections: number) =>
    until(() => {
      const returned = count("connectionCheckedIn");
      const isIdle = returned >= connections && returned === count("connectionCheckOutStarted");
      const open = count("connectionReady") - count("connectionClosed");
      return (
        isIdle &&
        open === count("connectionCreated") - count("connectionClosed") &&
        open >= connections &&
        open <= connections + 1
      );
    });
  return { link, emit, count, hold, untilOpen };
}

test("with a URL, the connections for renewals grow with the held locks", async () => {
  const { count, hold, untilOpen } = await watchRenewalClients();
  await (await hold()).release();
  await hold();
  await untilOpen(2);
  await sleep(500);
  expect(count("connectionCreated")).toBeLessThanOrEqual(3);
  await hold();
  await untilOpen(4);
});

test("with a URL, six renewals that cannot share a write need no handshake", async () => {
  const { link, emit, count, hold, untilOpen } = await watchRenewalClients();
  const claims = await Promise.all(Array.from({ length: 6 }, hold));
  await until(
    () => count("connectionReady") >= 6 && count("connectionPoolCreated") === count("connectionPoolClosed") + 1,
  );
  await untilOpen(6);

  emit.mockClear();
  link.freeze("replies");
  const renewals = claims.map((claim, index) => claim.renew(60_000 + index));
  await until(() => count("connectionCheckOutStarted") === 6).finally(() => link.heal());
  expect(await Promise.all(renewals)).not.toContain(false);
  expect(count("connectionCreated")).toBe(0);
});
