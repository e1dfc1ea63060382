import type { LeaseClaim } from "@dlock/core/adapter";
import { startRedis } from "@dlock/testbed";
import { name, soon, took, until, win } from "@dlock/testbed/kit";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { start } from "../own-server.js";
import { opener } from "../side.js";

const redis = await startRedis();
afterAll(() => redis.stop());
const open = opener((close) => onTestFinished(close));

const left = (key: string) => redis.client.pttl(`dlock:${key}`);

async function hold(
  count: number,
  url = redis.url,
): Promise<{ readonly keys: readonly string[]; readonly claims: LeaseClaim[] }> {
  const { claim } = open(url);
  const keys = Array.from({ length: count }, () => name());
  const claims = keys.map((key) => claim(key, { ttl: 20_000 }) as LeaseClaim);
  for (const one of claims) await win(one);
  return { keys, claims };
}

test("leases that are renewed together share a script, and each claim learns of its own hold", async () => {
  const { keys, claims } = await hold(50);
  const [gone, other] = keys;
  await redis.client.del(`dlock:${gone}`, `dlock:${other}`);
  await redis.client.rpush(`dlock:${other}`, "not a lock");
  const renewed: boolean[] = [];
  const counts = await redis.countCommands(async () => {
    renewed.push(...(await Promise.all(claims.map((claim) => claim.renew(60_000)))));
  });
  expect(renewed).toEqual(keys.map((key) => key !== gone && key !== other));
  // One for all, and one for each of the two that have to know why.
  expect((counts["eval"] ?? 0) + (counts["evalsha"] ?? 0)).toBe(3);
  expect(Math.min(...(await Promise.all(keys.slice(2).map(left))))).toBeGreaterThan(50_000);
});

test("a renewal that is asked for with others never shortens a lease", async () => {
  const link = await redis.link();
  const { keys, claims } = await hold(2, link.url);
  const [shorter = "", longer = ""] = keys;
  await Promise.all(claims.map((claim) => claim.renew(20_000)));
  // The shared script has no deadline: it may come after a later renewal with a longer ttl.
  await redis.client.pexpire(`dlock:${shorter}`, 60_000);
  // A claim that hears of the longer lease shortens it by another request.
  link.freeze("replies");
  const renewed = Promise.all(claims.map((claim, index) => claim.renew(index === 0 ? 20_000 : 120_000)));
  await until(async () => (await left(longer)) > 60_000);
  expect(await left(shorter)).toBeGreaterThan(20_000);
  link.heal();
  expect(await renewed).toEqual([true, true]);
  expect(await Promise.all(claims.map((claim) => claim.renew(60_000)))).toEqual([true, true]);
});

test("a lease can be made shorter although the server's clock was set ahead", async () => {
  const server = await start({}, { clock: true });
  const { claim } = open(server.url);
  const held = claim(name(), { ttl: 20_000 }) as LeaseClaim;
  await win(held);
  server.server.clock?.move(5_000);
  expect(await held.renew(2_000)).toBe(true);
});

test.each(["exclusive", "shared"] as const)(
  "a renewal makes a lease short again after the server's clock was set back, but not one that was made longer: %s",
  async (mode) => {
    const server = await start({}, { clock: true });
    const { claim } = open(server.url);
    const [key, other] = [name(), name()];
    const [held, longer] = [key, other].map((each) => claim(each, { mode, ttl: 2_000 })) as [LeaseClaim, LeaseClaim];
    await win(held);
    await win(longer);
    expect(await longer.renew(60_000)).toBe(true);
    server.server.clock?.move(-50_000);
    expect(await held.renew(2_000)).toBe(true);
    expect(await server.client.pttl(`dlock:${key}`)).toBeLessThanOrEqual(2_000);
    expect(await longer.renew(60_000)).toBe(true);
    expect(await server.client.pttl(`dlock:${other}`)).toBeGreaterThan(50_000);
    expect(await server.client.pttl(`dlock:${other}`)).toBeLessThanOrEqual(60_000);
  },
);

test.each(["exclusive", "shared"] as const)("who waits is told when a lease becomes shorter: %s", async (mode) => {
  const [here, there] = [open(redis.url), open(redis.url)];
  const key = name();
  const held = here.claim(key, { mode, ttl: 20_000 }) as LeaseClaim;
  await win(held);
  const waiter = there.claim(key);
  expect(await waiter.tryAcquire(soon())).toBeUndefined();
  // From now on, its process can be told.
  await waiter.waitTurn?.(new AbortController().signal);
  expect(await waiter.tryAcquire(soon())).toBeUndefined();
  const won = win(waiter);
  expect(await held.renew(300)).toBe(true);
  // By itself, it asks again after 2 500 ms at the earliest.
  expect(await took(won)).toBeLessThan(2_000);
});
