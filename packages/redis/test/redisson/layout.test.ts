import type { Claim, LeaseClaim } from "@dlock/core/adapter";
import { redisProvider } from "@dlock/redis";
import { startRedis } from "@dlock/testbed";
import { acquireClaim, deadlineIn, name, staysPending, until } from "@dlock/testbed/kit";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { opener } from "../side.js";
import { channelOf, heldByJava, releaseByJava, thread, waitsForMessage } from "./java.js";

// What Redisson finds in Redis, and leaves there: see LAYOUT.md. `pnpm --filter interop test:interop` runs Redisson itself.
const redis = await startRedis();
afterAll(() => redis.stop());
const { client } = redis;
const open = opener((close) => onTestFinished(close));
const [plain, fenced] = [{ layout: "redisson" }, { layout: "redisson-fenced" }] as const;
const listeners = async (key: string) => ((await client.pubsub("NUMSUB", channelOf(key))) as [string, number])[1];
const renew = (claim: Claim, ttl: number) => (claim as LeaseClaim).renew(ttl);

test("a hold is a hash with one field and a ttl, and no key of the lock stays", async () => {
  const key = name();
  const claim = open(redis.url, plain).claim(key, { ttl: 60_000 });
  const token = await acquireClaim(claim);
  expect(Object.values(await client.hgetall(key))).toEqual([String(token)]);
  expect(await client.pttl(key)).toBeGreaterThan(30_000);
  await claim.release();
  expect(await client.keys(`*${key}*`)).toEqual([]);
});

test.each([
  ["stock", "redisson_lock_token:{stock}"],
  ["{shop}:stock", "redisson_lock_token:{shop}:stock"],
])("the fenced lock %s counts in %s, as Redisson does", async (key, counter) => {
  await client.set(counter, "41");
  const claim = open(redis.url, fenced).claim(key);
  expect(await acquireClaim(claim)).toBe(42n);
  expect(await claim.raise?.(50n)).toBe(true);
  expect(await client.incr(counter)).toBe(51);
});

test("a counter that is no number grants nothing, and the error names it", async () => {
  const key = name();
  await client.set(`redisson_lock_token:{${key}}`, "many");
  await expect(open(redis.url, fenced).claim(key).tryAcquire(deadlineIn())).rejects.toThrow(
    `redisson_lock_token:{${key}}`,
  );
  expect(await client.exists(key)).toBe(0);
});

test.each(["ioredis", "node-redis"] as const)("a release by Redisson wakes a waiter, with %s", async (driver) => {
  const key = name();
  await heldByJava(client, key);
  const claim = open({ url: redis.url, driver }, plain).claim(key);
  const { woken } = await waitsForMessage(claim);
  await releaseByJava(client, key, "PUBLISH");
  await woken();
  expect(await claim.tryAcquire(deadlineIn())).toBeDefined();
  await until(async () => (await listeners(key)) === 0);
});

test("a claim retries once when it joins a channel that is already subscribed", async () => {
  const key = name();
  await heldByJava(client, key);
  const { claim } = open(redis.url, plain);
  const [first, second] = [claim(key), claim(key)];
  await waitsForMessage(first);
  await second.tryAcquire(deadlineIn());
  expect(await staysPending(Promise.resolve(second.waitTurn?.(AbortSignal.timeout(2_000))), 1_000)).toBe(false);
});

test("a new claim leaves a free lock to a JVM that waits, once, and only if it may wait itself", async () => {
  const key = name();
  const java = client.duplicate();
  onTestFinished(() => java.disconnect());
  await java.subscribe(channelOf(key));
  const { claim } = open(redis.url, plain);
  const [patient, impatient] = [claim(key), claim(key, { join: false })];
  expect(await patient.tryAcquire(deadlineIn())).toBeUndefined();
  expect(await impatient.tryAcquire(deadlineIn())).toBeDefined();
  await impatient.release();
  expect(await patient.tryAcquire(deadlineIn())).toBeDefined();
});

test("a waiter subscribes again after its connection was broken", async () => {
  const key = name();
  await heldByJava(client, key);
  const claim = open(redis.url, plain).claim(key);
  const { woken } = await waitsForMessage(claim);
  await client.call("CLIENT", "KILL", "TYPE", "pubsub");
  await woken();
  const won = acquireClaim(claim);
  await until(async () => (await listeners(key)) === 1);
  await releaseByJava(client, key, "PUBLISH");
  await won;
});

test("a release and a shorter lease publish 0, and a stale release does nothing", async () => {
  const key = name();
  const java = client.duplicate();
  onTestFinished(() => java.disconnect());
  const received: string[] = [];
  java.on("message", (_: string, text: string) => received.push(text));
  await java.subscribe(channelOf(key));
  const { claim } = open(redis.url, plain);
  const [first, stale] = [claim(key), claim(key)];
  await acquireClaim(first);
  await renew(first, 10_000);
  await first.release();
  await acquireClaim(stale);
  await client.del(key);
  await heldByJava(client, key);
  expect(await renew(stale, 20_000)).toBe(false);
  await stale.release();
  await client.publish(channelOf(key), "end");
  await expect.poll(() => received).toEqual(["0", "0", "end"]);
  expect(await client.hgetall(key)).toEqual({ [thread]: "1" });
});

test("leases that are renewed together are renewed, unless they are gone or revoked", async () => {
  const keys = [name(), name(), name(), name()] as const;
  const { claim, provider } = open(redis.url, plain);
  const claims = keys.map((key) => claim(key));
  const tokens = await Promise.all(claims.map((one) => acquireClaim(one)));
  await provider.revoke?.(keys[3], tokens[3] ?? 0n);
  await client.del(keys[2]);
  await heldByJava(client, keys[2]);
  expect(await Promise.all(claims.map((one) => renew(one, 900_000)))).toEqual([true, true, false, false]);
  expect(await Promise.all(keys.map(async (key) => (await client.pttl(key)) > 600_000))).toEqual([
    true,
    true,
    false,
    false,
  ]);
});

test("a hold of Redisson is shown and listed, and data of the application is not; force ends neither", async () => {
  const namespace = `${name()}:`;
  const { provider, claim } = open(redis.url, { ...fenced, namespace });
  await heldByJava(client, `${namespace}lock`);
  await client.set(`redisson_lock_token:{${namespace}lock}`, "7");
  await client.hset(`${namespace}endless`, "a:b", "1");
  await client.multi().hset(`${namespace}cart`, "a:b", "1", "c:d", "2").expire(`${namespace}cart`, 600).exec();
  await client.set(`${namespace}text`, "1");
  const listed = [];
  for await (const status of provider.list!("*")) listed.push(status);
  expect(listed).toMatchObject([{ key: "lock", holders: [{ owner: `Redisson ${thread}`, fencingToken: 7n }] }]);
  for (const key of ["endless", "cart", "text"]) {
    await expect(claim(key).tryAcquire(deadlineIn())).rejects.toThrow("with other data");
    await expect(provider.forceRelease(key)).rejects.toThrow("with other data");
  }
  await expect(provider.forceRelease("lock")).rejects.toThrow("forceUnlock()");
  await expect(provider.revoke?.("lock", 7n)).rejects.toThrow("forceUnlock()");
  await provider.evict?.("lock", 6n);
  expect(await client.keys(`${namespace}*`)).toHaveLength(4);
});

test("a hold that no replica has acknowledged is rolled back", async () => {
  const key = name();
  const { claim } = open(redis.url, { ...plain, replicas: 1, replicaTimeout: 20 });
  await expect(claim(key).tryAcquire(deadlineIn())).rejects.toThrow("replicas");
  expect(await client.exists(key)).toBe(0);
});

test("a user without channels polls, and the warning names the permissions to grant", async () => {
  const key = name();
  await client.acl("SETUSER", "deaf", "on", ">secret", "~*", "resetchannels", "+@all");
  await heldByJava(client, key);
  const { claim, notices } = open(redis.url.replace("//", "//deaf:secret@"), plain);
  const ours = claim(key);
  const won = acquireClaim(ours);
  const message = expect.stringContaining("&redisson_lock__channel");
  await expect.poll(() => notices).toMatchObject([{ code: "NO_CHANNEL", message }]);
  await client.del(key);
  await won;
  await ours.release();
  expect(await client.exists(key)).toBe(0);
});

test("a queue is refused", () => {
  expect(() => redisProvider({ url: redis.url }, { ...plain, order: "fifo" })).toThrow("have no queue");
});
