import { openMongoDB } from "@dlock/testbed";
import { deadlineIn, name, requestFor, sleep, until } from "@dlock/testbed/kit";
import { afterAll, expect, test, vi } from "vitest";
import { clientFor, providerFor } from "./support.js";

const mongodb = await openMongoDB();
afterAll(() => mongodb.stop());

/** After `withhold`, the server still executes each write, but its reply waits until the test calls it in `replies`. */
function openProvider() {
  const database = clientFor(mongodb.url).client.db();
  const send = database.command.bind(database);
  const sentAt: number[] = [];
  const replies: (() => void)[] = [];
  const withhold = () =>
    vi.spyOn(database, "command").mockImplementation(async (command, options) => {
      if (!command["findAndModify"] && !command["updates"]) return send(command, options);
      sentAt.push(performance.now());
      const [reply] = await Promise.all([
        send(command, options),
        new Promise<void>((resolve) => replies.push(resolve)),
      ]);
      return reply;
    });
  return { provider: providerFor(database), withhold, sentAt, replies };
}

/** Counts turns of the event loop instead of time, which a stall of the process could use up. */
async function passTurns() {
  for (let turn = 0; turn < 20; turn++) await new Promise((resolve) => setImmediate(resolve));
}

test("an attempt that restarts a lease does not wait for the reply to a waiter's attempt", async () => {
  const { provider, withhold, sentAt, replies } = openProvider();
  const key = name();
  const claim = () => provider.claim(requestFor(key, { ttl: 60_000, join: false }));
  const [holder, waiter] = [claim(), claim()];
  const token = await holder.tryAcquire(deadlineIn(30_000));
  const spy = withhold();
  const refused = waiter.tryAcquire(deadlineIn(30_000));
  await until(() => sentAt.length === 1);

  const restarted = holder.tryAcquire(deadlineIn(30_000));
  await passTurns();
  const sentCount = sentAt.length;
  spy.mockRestore();
  for (const reply of replies) reply();
  expect(await Promise.all([refused, restarted])).toEqual([undefined, token]);
  expect(sentCount).toBe(2);
});

test("the first renewal of a late grant waits for only half a gap between batches", async () => {
  const { provider, withhold, sentAt, replies } = openProvider();
  const ttl = 12_000;
  const claim = (ms: number) => provider.claim(requestFor(name(), { ttl: ms }));
  const [late, first, second] = [claim(ttl), claim(60_000), claim(60_000)];
  for (const each of [first, second]) await each.tryAcquire(deadlineIn(30_000));
  const spy = withhold();
  const granted = late.tryAcquire(deadlineIn(30_000));
  await until(() => sentAt.length === 1);
  await sleep(ttl / 3 + 10);
  replies[0]?.();
  await granted;

  const renewals = [first.renew(60_000)];
  await until(() => sentAt.length === 2);
  const gapStartedAt = performance.now();
  renewals.push(second.renew(60_000));
  await until(() => sentAt.length === 3);
  renewals.push(late.renew(ttl));
  await sleep(ttl / 12 + 10);
  await passTurns();
  const sentCount = sentAt.length;
  spy.mockRestore();
  for (const reply of replies) reply();
  expect(await Promise.all(renewals)).toEqual([true, true, true]);
  expect(sentCount).toBe(4);
  expect(sentAt[3]).toBeGreaterThan(gapStartedAt + ttl / 13);
});
