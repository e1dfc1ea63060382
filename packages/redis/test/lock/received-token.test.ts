import { setTimeout as sleep } from "node:timers/promises";
import { createLocks } from "@dlock/core";
import type { Claim } from "@dlock/core/adapter";
import { observe, prefix, route } from "@dlock/core/combinators";
import { startRedis } from "@dlock/testbed";
import { acquireClaim, deadlineIn, name, until } from "@dlock/testbed/kit";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { lockKeysOf } from "../../src/client/keys/lock-keys.js";
import { opener } from "../side.js";

const redis = await startRedis();
afterAll(() => redis.stop());
const open = opener((close) => onTestFinished(close));

const ttl = 60_000;
const valueOf = (key: string) => redis.client.get(`dlock:${key}`);
const hashOf = (key: string) => lockKeysOf(`dlock:${key}`).tokens;
const turnOf = (claim: Claim) => claim.waitTurn!(AbortSignal.timeout(20_000));

/** Makes the waiter ask, and keeps the server's record of that, which a busy machine would often let expire. */
async function makeReady(waiter: Claim, key: string): Promise<{ claimName: string; secret: string }> {
  await until(async () => {
    expect(await waiter.tryAcquire(deadlineIn())).toBeUndefined();
    return (await redis.client.persist(hashOf(key))) === 1;
  });
  const [claimName = "", , secret = ""] = (await redis.client.hget(hashOf(key), "ready"))!.split(" ");
  return { claimName, secret };
}

async function contend(waiterUrl = redis.url) {
  const [key, ours, theirs] = [name(), open(waiterUrl), open(redis.url)];
  const [holder, waiter] = [theirs.claim(key, { ttl }), ours.claim(key, { ttl })];
  const token = await acquireClaim(holder);
  return { key, holder, waiter, token, ours, theirs };
}

const publish = (claimName: string, rest: string) =>
  redis.client.publish(claimName.split(":")[0]!, `0 ${claimName} ${rest}`);

test("a waiter that has just asked starts its task without another request, also behind combinators", async () => {
  let attempts = 0;
  const counted = observe(open(redis.url).provider, ({ call }) => (attempts += Number(call === "tryAcquire")));
  await using locks = await createLocks(route({ default: prefix(counted, "shop:"), routes: {} }), { ttl });
  const theirs = open(redis.url);
  await until(async () => {
    const key = name();
    const holder = theirs.claim(`shop:${key}`);
    await acquireClaim(holder);
    attempts = 0;
    const off = locks.on("contended", () => void holder.release());
    const seen = await locks.withLock(key, async (lock) => ({
      attempts,
      value: await valueOf(`shop:${key}`),
      leaseMs: await redis.client.pttl(`dlock:shop:${key}`),
      token: lock.fencingToken,
    }));
    off();
    expect([seen.value?.split("|").slice(1), seen.leaseMs > ttl / 2]).toEqual([[`${seen.token}`], true]);
    return seen.attempts === 1;
  });
});

test("a waiter that has been silent gets only a short grant", async () => {
  const { key, holder, waiter } = await contend();
  await waiter.tryAcquire(deadlineIn());
  await sleep(60);
  await holder.release();
  expect(await redis.client.pttl(`dlock:${key}`)).toBeLessThanOrEqual(1_500);
  await turnOf(waiter);
  expect(waiter.received).toBeUndefined();
});

test("a waiter whose connections have closed gets only a short grant", async () => {
  const { key, holder, waiter, ours } = await contend();
  const { claimName } = await makeReady(waiter, key);
  await ours.provider.close();
  await until(async () => (await redis.client.publish(claimName.split(":")[0]!, "")) === 0);
  await holder.release();
  expect(await redis.client.pttl(`dlock:${key}`)).toBeLessThanOrEqual(500);
});

test("no token is published for a waiter that has no subscription, although another client would receive it", async () => {
  const { key, holder, waiter, ours } = await contend();
  const { claimName, secret } = await makeReady(waiter, key);
  await ours.provider.close();
  await until(async () => (await redis.client.publish(claimName.split(":")[0]!, "")) === 0);
  // In a cluster, the waiter itself could still receive the message through another node.
  const monitor = redis.client.duplicate();
  onTestFinished(() => monitor.disconnect());
  const message = new Promise((resolve) => monitor.once("pmessage", (_pattern, _channel, text) => resolve(text)));
  await monitor.psubscribe("*");
  await holder.release();
  expect(await message).not.toContain(secret);
  expect(await redis.client.pttl(`dlock:${key}`)).toBeLessThanOrEqual(1_500);
});

test("a claim whose tryAcquire a wrapper has replaced in place reports no token", async () => {
  const { key, holder, waiter } = await contend();
  await until(async () => {
    const { claimName, secret } = await makeReady(waiter, key);
    await publish(claimName, `${secret} 1`);
    await turnOf(waiter);
    return waiter.received !== undefined;
  });
  waiter.tryAcquire = waiter.tryAcquire.bind(waiter);
  expect(waiter.received).toBeUndefined();
  await holder.release();
});

test("the next waiter asks again as soon as it has become first", async () => {
  const { key, holder, waiter, theirs } = await contend();
  await waiter.tryAcquire(deadlineIn());
  const second = theirs.claim(key, { ttl });
  await second.tryAcquire(deadlineIn());
  await makeReady(waiter, key);
  await holder.release();
  // A timer of one process cannot overtake an earlier one. Without the wake-up, the claim would wait for 1,500 ms.
  await until(async () => (await theirs.provider.inspect(key)).waiters.length === 1);
  expect(await Promise.race([turnOf(second).then(() => "woken"), sleep(1_200, "asleep")])).toBe("woken");
});

test.each([
  ["a reader", { mode: "shared" }, {}],
  ["a permit", { limit: 2 }, {}],
  ["a claim that needs replicas", {}, { replicas: 1 }],
] as const)("%s leaves no secret", async (_, request, options) => {
  const { key } = await contend();
  const waiter = open(redis.url, options).claim(key, request);
  await waiter.tryAcquire(deadlineIn());
  expect(await redis.countCommands(() => waiter.tryAcquire(deadlineIn()))).not.toHaveProperty("hset");
});

test("a token counts only beside the secret of the latest request, and only for a second", async () => {
  const { key, waiter, token } = await contend();
  const former = await makeReady(waiter, key);
  await redis.client.del(hashOf(key));
  for (const secretOf of [() => former.secret, () => "undefined", (latest: string) => `${latest}0`]) {
    const { claimName, secret } = await makeReady(waiter, key);
    await publish(claimName, `${secretOf(secret)} ${token + 1n}`);
    await turnOf(waiter);
    expect(waiter.received).toBeUndefined();
  }
  await until(async () => {
    const { claimName, secret } = await makeReady(waiter, key);
    await publish(claimName, `${secret} ${token + 1n}`);
    await turnOf(waiter);
    return waiter.received?.token === token + 1n;
  });
  await sleep(1_010);
  expect(waiter.received).toBeUndefined();
});

test("a waiter that gives up without having seen its message passes the lock on", async () => {
  const link = await redis.link();
  const { key, holder, waiter, theirs } = await contend(link.url);
  await makeReady(waiter, key);
  link.freeze();
  await holder.release();
  expect(await redis.client.pttl(`dlock:${key}`)).toBeGreaterThan(ttl / 2);
  const released = waiter.release();
  link.heal();
  await released;
  expect(await theirs.claim(key).tryAcquire(deadlineIn())).toBeTypeOf("bigint");
});

test("a downgrade inherits neither the secret nor its expiry", async () => {
  const { key, holder, waiter } = await contend();
  await makeReady(waiter, key);
  await redis.client.pexpire(hashOf(key), 20_000);
  expect(await holder.downgrade!()).toBe(true);
  expect(await redis.client.hget(hashOf(key), "ready")).toBeNull();
  expect(await redis.client.pttl(hashOf(key))).toBeGreaterThan(20_000);
});
