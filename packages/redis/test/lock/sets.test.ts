import { observe } from "@dlock/core/combinators";
import { withPermits } from "@dlock/core/recipes";
import { redisProvider } from "@dlock/redis";
import { startRedis } from "@dlock/testbed";
import { acquireClaim, deadlineIn, name, until } from "@dlock/testbed/kit";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { locksAt, start } from "../own-server.js";
import { startShardingProxy } from "../sharding-proxy.js";
import { opener } from "../side.js";

const redis = await startRedis();
afterAll(() => redis.stop());
const open = opener((close) => onTestFinished(close));

const keysOf = (count: number, prefix = name()) => Array.from({ length: count }, (_, index) => `${prefix}:${index}`);

/** Opens locks that log each completed call, and whether it gave a token. */
async function loggedLocks(url: string) {
  const [provider, log] = [redisProvider({ url }, { emit() {} }), [] as string[]];
  onTestFinished(() => provider.close());
  const locks = await locksAt(observe(provider, ({ call, result }) => log.push(result ? `${call} token` : call)));
  return { locks, log };
}

test.each([{}, { mode: "shared" as const }, { limit: 3 }])(
  "with the options %j, a set takes all its free keys before it has any reply",
  async (options) => {
    const link = await redis.link();
    onTestFinished(() => link.close());
    const [locks, keys] = [await locksAt(link.url), keysOf(8)];
    await locks.withLock(name(), () => {});
    link.dropReplies();
    const stop = new AbortController();
    const call = locks.acquireAll(keys, { ...options, signal: stop.signal }).catch((error) => error);
    const heldCount = () => redis.client.exists(...keys.map((key) => `dlock:${key}`));
    await until(async () => (await heldCount()) === keys.length);
    stop.abort();
    link.cut();
    link.heal();
    expect(await call).toBe(stop.signal.reason);
    await until(async () => (await heldCount()) === 0);
  },
);

test("a follower's repeated request returns its token, although the previous key is free by then", async () => {
  const { claim } = open(redis.url);
  const [previous, follower] = [claim(name()), claim(name(), { join: false })];
  await acquireClaim(previous);
  const token = await follower.tryAfter?.(previous, deadlineIn());
  await previous.release();
  expect(token).toBeTypeOf("bigint");
  expect(await follower.tryAfter?.(previous, deadlineIn())).toBe(token);
});

test("behind a proxy that spreads the keys over two servers, each key of a set is on its own server", async () => {
  const servers = [await start(), await start()] as const;
  const locks = await locksAt(await startShardingProxy(servers), { on: { warning() {} } });
  await using _ = await locks.acquireAll(keysOf(4, "item"));
  const stored = await Promise.all(servers.map(async ({ client }) => (await client.keys("dlock:item:?")).toSorted()));
  expect(stored).toEqual([
    ["dlock:item:0", "dlock:item:2"],
    ["dlock:item:1", "dlock:item:3"],
  ]);
});

test.each(["CROSSSLOT", "ERR CROSSSLOT"])("a server that answers %s gets no further chain", async (code) => {
  // A cluster behind one address rejects a script that names two locks.
  const message = `${code} Keys in request don't hash to the same slot`;
  const errorFor = (keys: string[]) =>
    keys.filter((key) => /^dlock:item:\d$/.test(key)).length > 1 ? message : undefined;
  const server = await start();
  const { locks, log } = await loggedLocks(await startShardingProxy([server, server], errorFor));
  await using _ = await locks.acquireAll(keysOf(3, "item"));
  // The set goes on after the first rejection, so the second may arrive after later grants.
  await until(() => log.length >= 5);
  expect(log.toSorted()).toEqual(["tryAcquire token", "tryAcquire token", "tryAcquire token", "tryAfter", "tryAfter"]);
});

test("a task with several permits starts before its gate's release is confirmed", async () => {
  const link = await redis.link();
  onTestFinished(() => link.close());
  link.delay(100);
  const { locks, log } = await loggedLocks(link.url);
  await withPermits(locks, name(), { permits: 2, limit: 4 }, () => expect(log).not.toContain("release"));
});
