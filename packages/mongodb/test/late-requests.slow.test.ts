import { startMongoDB } from "@dlock/testbed";
import { deadlineIn, name, requestFor } from "@dlock/testbed/kit";
import type { CommandStartedEvent } from "mongodb";
import { afterAll, expect, test } from "vitest";
import { clientFor, providerFor } from "./support.js";

const mongodb = await startMongoDB();
afterAll(() => mongodb.stop());
const minute = 60_000;

async function hold(count: number) {
  const { client, commands } = clientFor(mongodb.url);
  const provider = providerFor(client.db());
  const key = name();
  const holders = [key, name()].slice(0, count).map((each) => provider.claim(requestFor(each, { ttl: 3 * minute })));
  const tryAcquire = () => Promise.all(holders.map((holder) => holder.tryAcquire(deadlineIn(minute))));
  const renew = (ttl: number) => Promise.all(holders.map((holder) => holder.renew(ttl)));
  const remainingMs = async () => (await provider.inspect(key)).holders[0]?.expiresIn;
  await tryAcquire();
  commands.length = 0;
  return { key, tryAcquire, renew, remainingMs, takeSent: () => commands.splice(0) };
}

async function deliverAll(events: readonly CommandStartedEvent[]): Promise<void> {
  const writes = events.filter(({ command }) => "update" in command);
  expect(writes).not.toEqual([]);
  for (const { command, databaseName } of writes) {
    const fields = Object.entries(command).filter(([field]) => !["lsid", "$db"].includes(field));
    await mongodb.client.db(databaseName).command(Object.fromEntries(fields));
  }
}

test.each([
  ["shortens an extended lease", 10 * minute, 1],
  ["shortens an extended lease", 10 * minute, 2],
  ["lengthens a cooldown", minute, 1],
  ["lengthens a cooldown", minute, 2],
])("no late renewal %s of %d ms, in a batch of %d", async (_, ttl, count) => {
  const { renew, remainingMs, takeSent } = await hold(count);
  await renew(3 * minute);
  const late = takeSent();
  await renew(ttl);
  await deliverAll(late);
  expect(await remainingMs()).toBeGreaterThan(ttl - minute);
  expect(await remainingMs()).toBeLessThanOrEqual(ttl);
});

test("a late attempt does not shorten an extended lease", async () => {
  const { tryAcquire, renew, remainingMs, takeSent } = await hold(1);
  await tryAcquire();
  const late = takeSent();
  await renew(10 * minute);
  await deliverAll(late);
  expect(await remainingMs()).toBeGreaterThan(9 * minute);
});

test("a shortening that stalls in the server spares an extension from after its deadline", async () => {
  const { key, renew, remainingMs, takeSent } = await hold(1);
  await renew(minute);
  const late = takeSent();
  await renew(10 * minute);
  // To a stalled write, whose $$NOW stands still, the extension seems to come from the future.
  const $set = { "queue.0.renewedAt": new Date(Date.now() + minute) };
  await mongodb.client.db().collection("dlock").updateOne({ key }, { $set });
  await deliverAll(late);
  expect(await remainingMs()).toBeGreaterThan(9 * minute);
});
