import { name, until } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";
import { locksAt, start } from "../own-server.js";

const hour = 3_600_000;

test.each([
  ["redis", 1],
  ["redis+quorum", 3],
])("on %s, an extension that stalls until after expireIn does not lengthen the cooldown", async (scheme, count) => {
  const servers = await Promise.all(Array.from({ length: count }, () => start()));
  const links = await Promise.all(servers.map((server) => server.link()));
  for (const link of links) onTestFinished(() => link.close());
  const locks = await locksAt(`${scheme}://${links.map(({ port }) => `127.0.0.1:${port}`).join(",")}`);
  const key = name();
  const lock = await locks.acquire(key, { ttl: 120_000 });
  const remaining = () => Promise.all(servers.map(({ client }) => client.pttl(`dlock:${key}`)));
  await until(async () => Math.min(...(await remaining())) > 0);
  let deliver = (): void => {};
  const delivered = new Promise<void>((resolve) => (deliver = resolve));
  for (const link of links) {
    link.intercept((data) => (Buffer.from(data).includes(`\r\n${hour}\r\n`) ? delivered : undefined));
  }
  await expect(lock.extend(hour)).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  expect(await lock.expireIn(150_000)).toBe(true);
  await until(async () => Math.min(...(await remaining())) > 120_000);

  for (const { client } of servers) await client.config("RESETSTAT");
  deliver();
  for (const { client } of servers) {
    await until(async () => (await client.info("commandstats")).includes("cmdstat_eval"));
  }
  expect(Math.max(...(await remaining()))).toBeLessThanOrEqual(150_000);
});
