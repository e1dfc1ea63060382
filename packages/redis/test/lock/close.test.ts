import { createLocks } from "@dlock/core";
import { assertFasterThan, name, sleep, took } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";
import { start } from "../own-server.js";

const topologies = {
  "a server": "redis://127.0.0.1:1",
  "a cluster": "redis+cluster://127.0.0.1:1",
  Sentinel: "redis+sentinel://127.0.0.1:1/m",
  "a quorum": "redis+quorum://127.0.0.1:1,127.0.0.1:2,127.0.0.1:3",
};
const drivers = ["ioredis", "node-redis"];
const ways = Object.entries(topologies).flatMap(([place, url]) =>
  drivers.map((driver) => [place, driver, `${url}?driver=${driver}`] as const),
);

test.each(ways)("%s that was never reached, with %s: close() has nothing to wait for", async (_, __, url) => {
  const locks = await createLocks(url);
  await locks.tryAcquire(name()).catch(() => {});
  const abort = new AbortController();
  const aborted = locks.acquire(name(), { signal: abort.signal }).catch(() => {});
  const waiting = locks.acquire(name(), { waitTimeout: 60_000 }).catch(() => {});
  await sleep(50);
  abort.abort();
  await aborted;
  assertFasterThan(await took(locks.close()), 1_000);
  await waiting;
});

test.each(drivers)("with %s: what may have reached the server is still undone by close()", async (driver) => {
  const redis = await start();
  const link = await redis.link();
  const locks = await createLocks(`${link.url}?driver=${driver}`, { backendTimeout: 1_000 });
  await locks.withLock(name(), () => {});
  const key = name();
  link.freeze();
  await locks.tryAcquire(key).catch(() => {});
  const closed = locks.close();
  await sleep(100);
  link.heal();
  await closed;
  expect(await redis.client.exists(`dlock:${key}`)).toBe(0);
  await link.close();
});

test.each(drivers)(
  "with %s: close() with a timeout gives up on a silent server, and throws nothing",
  async (driver) => {
    const link = await (await start()).link();
    onTestFinished(() => link.close());
    const codes: string[] = [];
    const locks = await createLocks(`${link.url}?driver=${driver}`, {
      on: { warning: ({ code }) => codes.push(code) },
    });
    await locks.acquire(name());
    link.freeze();
    await locks.close({ grace: 0, timeout: 200 });
    expect(codes).toContain("NOT_RELEASED");
  },
);
