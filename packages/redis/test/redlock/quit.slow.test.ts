import Redlock, { ExecutionError } from "@dlock/redis/redlock";
import { startRedis } from "@dlock/testbed";
import { name } from "@dlock/testbed/kit";
import { Redis } from "ioredis";
import { createClient } from "redis";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";

const [distant, ...near] = await Promise.all([startRedis(), startRedis(), startRedis()]);
afterAll(() => Promise.all([distant, ...near].map((server) => server.stop())));

describe.each([
  ["ioredis", async (url: string) => new Redis(url).on("error", () => {})],
  [
    "node-redis",
    (url: string) =>
      createClient({ url })
        .on("error", () => {})
        .connect(),
  ],
])("with %s and one distant server of three", (_, connect) => {
  /** The distant server has cached only the script that acquires, so a release by its hash takes two round trips. */
  async function open() {
    const link = await distant.link();
    onTestFinished(() => link.close());
    const clients = await Promise.all([link, ...near].map(({ url }) => connect(url)));
    await Promise.all(clients.map((client) => client.get("connected")));
    const redlock = new Redlock(clients, { retryCount: 0 });
    await distant.client.script("FLUSH");
    await distant.client.script("LOAD", redlock.scripts.acquireScript.value);
    link.delay(50);
    return { redlock, clients, link, key: name() };
  }

  async function failToAcquire(redlock: Redlock, key: string, retryCount = 0): Promise<void> {
    for (const { client } of near) await client.set(key, "taken");
    const attempt = redlock.acquire([key], 600_000, { retryCount, retryDelay: 0, retryJitter: 0 });
    await expect(attempt).rejects.toBeInstanceOf(ExecutionError);
  }

  test.each([0, 2])("quit leaves no key of an acquire that failed after %i retries", async (retryCount) => {
    const { redlock, key } = await open();
    await failToAcquire(redlock, key, retryCount);
    await redlock.quit();
    expect(await distant.client.exists(key)).toBe(0);
  });

  test("a failed acquire leaves no key if the application closes the clients itself", async () => {
    const { redlock, clients, key } = await open();
    await failToAcquire(redlock, key);
    await Promise.all(clients.map((client) => client.quit()));
    expect(await distant.client.exists(key)).toBe(0);
  });

  test("quit leaves no key of a released lock", async () => {
    const { redlock, key } = await open();
    await (await redlock.acquire([key], 600_000)).release();
    await redlock.quit();
    expect(await distant.client.exists(key)).toBe(0);
  });

  test("quit closes the clients although the server does not reply", async () => {
    const { redlock, clients, link, key } = await open();
    const quits = clients.map((client) => vi.spyOn(client, "quit"));
    link.freeze();
    await failToAcquire(redlock, key);
    const quitting = redlock.quit();
    await expect.poll(() => quits.map(({ mock }) => mock.calls.length)).toEqual([1, 1, 1]);
    link.heal();
    await quitting;
  });
});
