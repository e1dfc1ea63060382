import { createLocks, type Locks } from "@dlock/core";
import { migrate } from "@dlock/core/combinators";
import { redisProvider, redisQuorum } from "@dlock/redis";
import { type RedisLink, startRedis } from "@dlock/testbed";
import { name, paced, sleep } from "@dlock/testbed/kit";
import { afterAll, describe, expect, test, type TestContext } from "vitest";

const servers = await Promise.all([startRedis(), startRedis(), startRedis()]);
afterAll(() => Promise.all(servers.map((server) => server.stop())));

/** The round-trip time in ms, which is more than a third of the ttl. */
const roundTrip = 360;
const ttl = 1_000;
/** The round-trip time for a first lock, whose round trips add up to a large part of its ttl. */
const connectingRoundTrip = 150;
/** That time grows only this much on a busy machine, because the timeouts do not grow at all. */
const maxLinkScale = 3;

type OnFinished = TestContext["onTestFinished"];

async function linksTo(count: number, onTestFinished: OnFinished): Promise<readonly RedisLink[]> {
  const links = await Promise.all(servers.slice(0, count).map((server) => server.link()));
  onTestFinished(async () => void (await Promise.all(links.map((link) => link.close()))));
  return links;
}

const openServer = async (onTestFinished: OnFinished) => {
  const links = await linksTo(1, onTestFinished);
  return { links, provider: redisProvider({ url: links[0]!.url }) };
};
const openQuorum = async (onTestFinished: OnFinished) => {
  const links = await linksTo(3, onTestFinished);
  const hosts = links.map(({ port }) => `127.0.0.1:${port}`).join(",");
  return { links, provider: redisQuorum({ url: `redis+quorum://${hosts}` }) };
};
const openMigration = async (onTestFinished: OnFinished) => {
  const links = await linksTo(2, onTestFinished);
  const [from, to] = links.map(({ url }) => redisProvider({ url }));
  const close = async () => void (await Promise.all([from!.close(), to!.close()]));
  return { links, provider: { ...migrate({ from: from!, to: to!, names: { from: "a", to: "b" } }), close } };
};
const setUps = { "one server": openServer, "a quorum": openQuorum, "a migration": openMigration };

describe.each(Object.keys(setUps) as (keyof typeof setUps)[])("over a slow link to %s", (setUp) => {
  async function openBehindLinks(
    onTestFinished: OnFinished,
  ): Promise<{ readonly locks: Locks; readonly delay: (ms: number) => void }> {
    const { links, provider } = await setUps[setUp](onTestFinished);
    const locks = await createLocks(provider);
    onTestFinished(async () => {
      for (const link of links) link.heal();
      await locks.close();
      await provider.close?.();
    });
    return { locks, delay: (ms) => links.forEach((link) => link.delay(ms / 2)) };
  }

  test.concurrent(
    "a hold survives although no reply arrives within a third of its ttl",
    paced(async (pace, { onTestFinished }: TestContext) => {
      const { locks, delay } = await openBehindLinks(onTestFinished);
      const events: string[] = [];
      for (const event of ["renewed", "renewFailed", "lost"] as const) locks.on(event, () => events.push(event));
      await locks.withLock(name(), async () => {});
      const lock = await locks.acquire(name(), { ttl: pace * ttl });
      delay(pace * roundTrip);
      await sleep(5 * lock.ttl);
      lock.throwIfLost();
      // Five ttls have 15 renewals on a fast link, and fewer on this one.
      expect(events.filter((event) => event === "renewed").length).toBeGreaterThan(8);
      expect(events).toContain("renewFailed");
      expect(events).not.toContain("lost");
      delay(0);
      expect(await lock.release()).toBe(true);
    }),
  );

  for (const call of ["tryAcquire", "acquire"] as const) {
    test.concurrent(
      `the first lock, for which the connection is made, has most of its ttl left: ${call}`,
      paced(async (pace, { onTestFinished }: TestContext) => {
        const { locks, delay } = await openBehindLinks(onTestFinished);
        // Connecting takes several round trips, which must fit within the timeout. A quorum's timeout for its members
        // does not grow with the ttl, so a slower link would leave a busy machine less time to spare.
        const scale = setUp === "a quorum" ? 2 : Math.max(pace, 2);
        delay(Math.min(scale, maxLinkScale) * connectingRoundTrip);
        const lock = await locks[call](name(), { ttl: scale * ttl });
        expect(lock).toBeDefined();
        lock!.throwIfLost(lock!.ttl / 2);
        await sleep(2 * lock!.ttl);
        lock!.throwIfLost();
        expect(await lock!.release()).toBe(true);
      }),
    );
  }
});

test(
  "extend takes effect although its reply arrives after the timeout",
  paced(async (pace, { onTestFinished }: TestContext) => {
    const { links, provider } = await openServer(onTestFinished);
    await using locks = await createLocks(provider);
    const lock = await locks.acquire(name(), { ttl: pace * ttl, autoRenew: false });
    links[0]!.freeze("replies");
    await expect(lock.extend(5 * lock.ttl)).rejects.toMatchObject({ code: "LOCK_BACKEND" });
    links[0]!.heal();
    // Let the withheld reply arrive.
    await sleep(pace * 200);
    lock.throwIfLost(pace * 4 * ttl);
    expect(lock.ttl).toBe(pace * 5 * ttl);
    expect(await lock.release()).toBe(true);
    await locks.close();
    await provider.close();
  }),
);

// Each pair splits the same round trip differently, which the client cannot see when it measures the server's clock.
for (const [requestMs, replyMs] of [
  [180, 180],
  [60, 300],
  [300, 60],
] as const) {
  test(
    `shortening the ttl does not lose the hold, even if the server's clock was measured over the slow link: ${requestMs} and ${replyMs} ms`,
    paced(async (pace) => {
      const link = await servers[0]!.link();
      link.delay(pace * requestMs, "requests");
      link.delay(pace * replyMs, "replies");
      const provider = redisProvider({ url: link.url });
      await using locks = await createLocks(provider);
      const lock = await locks.acquire(name(), { ttl: pace * 3 * ttl });
      await lock.extend(pace * ttl).catch(() => {});
      await sleep(pace * 2 * ttl);
      lock.throwIfLost();
      link.heal();
      expect(await lock.release()).toBe(true);
      await locks.close();
      await provider.close();
      await link.close();
    }),
  );
}

test("a lock lasts as long as was requested, even after a request for a longer lease failed", async ({
  onTestFinished,
}) => {
  const { links, provider } = await openServer(onTestFinished);
  await using locks = await createLocks(provider);
  const key = name();
  const lock = await locks.acquire(key, { ttl: 60_000, autoRenew: false });
  // This loads the script, so that the reply that is cut is the script's and not NOSCRIPT.
  await lock.extend();
  const cut = links[0]!.cutAnswer(/evalsha/i);
  await expect(lock.extend(1_200_000)).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  await cut;
  expect(await servers[0]!.client.pttl(`dlock:${key}`)).toBeGreaterThan(1_000_000);
  expect(await lock.expireIn(120_000)).toBe(true);
  expect(await servers[0]!.client.pttl(`dlock:${key}`)).toBeLessThanOrEqual(120_000);
  await locks.close();
  await provider.close();
});

test("the error for a connection that ends before the reply says what to check", async ({ onTestFinished }) => {
  const { links, provider } = await openServer(onTestFinished);
  onTestFinished(() => provider.close());
  await using locks = await createLocks(provider);
  const lock = await locks.acquire(name(), { ttl: 60_000, autoRenew: false });
  await lock.extend();
  const cut = links[0]!.cutAnswer(/evalsha/i);
  await expect(lock.extend()).rejects.toThrow(/ended before the server replied .* Check the server/);
  await cut;
});

test(
  "a downgrade whose reply arrives after the timeout does not lose the hold",
  paced(async (pace, { onTestFinished }: TestContext) => {
    const { links, provider } = await openServer(onTestFinished);
    const locks = await createLocks(provider);
    const [key, others] = [name(), await createLocks(servers[0]!.url)];
    const lock = await locks.acquire(key, { ttl: pace * ttl });
    // Withhold the reply, because one that is only slightly late still counts after a stall of the event loop.
    links[0]!.freeze("replies");
    await expect(lock.downgrade()).rejects.toMatchObject({ code: "LOCK_BACKEND" });
    links[0]!.heal();
    links[0]!.delay((pace * roundTrip) / 2);
    await sleep(3 * lock.ttl);
    lock.throwIfLost();
    const reader = await others.tryAcquire(key, { mode: "shared" });
    expect(reader).toBeDefined();
    await reader!.release();
    links[0]!.heal();
    expect(await lock.release()).toBe(true);
    await Promise.all([locks.close(), others.close()]);
    await provider.close();
  }),
);
