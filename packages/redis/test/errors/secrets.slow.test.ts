import { inspect } from "node:util";
import { createLocks, LockConfigError } from "@dlock/core";
import { createProvider, redisProvider, redisQuorum } from "@dlock/redis";
import { startRedis, startRedisCluster, startRedisSentinel } from "@dlock/testbed";
import { everyView, failureOf, secrets } from "@dlock/testbed/kit";
import { afterAll, describe, expect, test } from "vitest";

const [redis, cluster, sentinel, unaware] = await Promise.all([
  startRedis(),
  startRedisCluster(),
  startRedisSentinel(),
  // Some providers of Redis remove commands. Such a server quotes the command that it does not know, with its arguments.
  startRedis({ "rename-command": ["AUTH", "", "--rename-command", "HELLO", ""] }),
]);
afterAll(() => Promise.all([redis, cluster, sentinel, unaware].map((server) => server.stop())));

describe.each(secrets)("a refusal does not show %s", (secret) => {
  test.each(
    ["redis", "rediss", "redis+sentinel", "redis+cluster", "redis+quorum"].flatMap((scheme) => [
      `${scheme}://me:${secret}`,
      `${scheme}://:${secret}`,
      `${scheme}://me:${secret}/1`,
      `${scheme}://a,b:${secret}/x/y/z`,
      `${scheme}://me:${secret}@h/a/b/c`,
      `${scheme}://me:${secret}@h:99999`,
      `${scheme}://me:${secret}%zz@h`,
      `${scheme}:me:${secret}@h`,
      `${scheme}:${secret}`,
      `${scheme}://h1,h2,h3/1?auth=${secret}`,
      `${scheme}://h1,h2,h3/1?password=${secret}`,
      `${scheme}://h1,h2,h3/1?apikey=${secret}&tls=true`,
      `${scheme}://h1,h2,h3/1?tls={"key":"${secret}"}`,
      `${scheme}://h1,h2,h3/1?tls=${encodeURIComponent(`{"key":"${secret}"`)}`,
    ]),
  )("in %s", async (url) => {
    const encoded = url.replaceAll(secret, encodeURIComponent(secret));
    for (const written of secret.includes("@") ? [encoded] : [url, encoded]) {
      for (const open of [
        () => createProvider({ url: written }, { emit: () => {} }),
        () => createProvider({ url: written, speed: 1 }, { emit: () => {} }),
        () => redisProvider({ url: written, speed: 1 } as { url: string }),
        () => redisQuorum({ url: written }, { memberTimeout: 0 }),
        () => createLocks({ quorum: ["memory:", "memory:", written] }, { require: { exclusion: "consensus" } }),
      ]) {
        const error = await failureOf(open);
        expect(error).toBeInstanceOf(LockConfigError);
        expect(everyView(error)).not.toContain("hunter2");
        expect(decodeURIComponent(String((error as LockConfigError).value))).not.toContain("hunter2");
      }
    }
  });

  test("in options of any kind", async () => {
    for (const entry of [
      { sentinelPassword: [secret] },
      { sentinelPassword: Buffer.from(secret) },
      { sentinelUsername: { secret } },
      { tls: secret },
      { password: secret, passwordFile: secret },
      { password: [secret] },
      { tls: { key: secret }, speed: 1 },
      { order: { key: secret } },
      { prefix: [secret] },
      { [secret]: 1 },
    ]) {
      const error = await failureOf(() =>
        createProvider({ url: "redis+sentinel://h/m", ...entry }, { emit: () => {} }),
      );
      expect(everyView(error)).not.toContain("hunter2");
    }
  });
});

describe("a server that refuses the credentials is quoted without them", () => {
  const wrong = (url: string) => url.replace("//", "//guest:wr0ng-hunter2@");
  const user = (url: string) => url.replace("//", "//guest@");
  const password = () => "wr0ng-hunter2";
  test.each([
    ["one server", "LOCK_CONFIG", () => ({ url: wrong(redis.url) })],
    ["one server, by a function", "LOCK_CONFIG", () => ({ url: user(redis.url), password })],
    ["a cluster", "LOCK_CONFIG", () => ({ url: wrong(cluster.url) })],
    ["a cluster, by a function", "LOCK_CONFIG", () => ({ url: user(cluster.url), password })],
    ["Sentinel's primary", "LOCK_CONFIG", () => ({ url: wrong(sentinel.url) })],
    [
      "Sentinel itself",
      "LOCK_CONFIG",
      () => ({ url: sentinel.url, sentinelUsername: "guest", sentinelPassword: "wr0ng-hunter2" }),
    ],
    ["one that knows no way to log in", "LOCK_BACKEND", () => ({ url: wrong(unaware.url) })],
    ["a quorum", "LOCK_BACKEND", () => ({ quorum: [1, 2, 3].map((db) => `${wrong(redis.url)}/${db}`) })],
  ] as const)("%s", async (_, code, entry) => {
    const events: unknown[] = [];
    const record = (event: unknown) => void events.push(event);
    const on = { warning: record, backendFailed: record, abandoned: record, releaseFailed: record };
    await using locks = await createLocks(entry(), { on, backendTimeout: 1_500 });
    const errors = [
      await failureOf(() => locks.acquire("key")),
      await failureOf(() => locks.tryAcquire("key")),
      await failureOf(() => createLocks(entry(), { connect: true, backendTimeout: 1_500 })),
    ];
    for (const error of errors) expect(error).toMatchObject({ code });
    const seen = inspect([errors, events, locks], { depth: 12, showHidden: true, maxStringLength: null });
    expect(seen).not.toContain("hunter2");
  });
});
