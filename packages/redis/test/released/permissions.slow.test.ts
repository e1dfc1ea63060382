import { createLocks } from "@dlock/core";
import { createTicket, resumeTicket } from "@dlock/core/recipes";
import { startRedis } from "@dlock/testbed";
import { acquireClaim, deadlineIn, name } from "@dlock/testbed/kit";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { opener } from "../side.js";

/** What the README of 0.1.0 grants. */
const legacyPermissions = [
  "~dlock:* ~{*}:dlock:* &dlock1.* -@all +hello +ping +time +eval +evalsha +subscribe +publish",
  "+get +set +del +exists +pexpire +pttl +incr +zadd +zcard +zrange +zrangebyscore +zrank +zrem +zremrangebyrank +zscore",
  "+hdel +hexists +hget +hgetall +hset +pubsub|numsub",
].flatMap((line) => line.split(" "));

const redis = await startRedis();
afterAll(() => redis.stop());
const open = opener((close) => onTestFinished(close));
const asFirst = () => open(redis.url.replace("//", "//first:secret@"));
beforeAll(
  async () => void (await redis.client.acl("SETUSER", "first", "reset", "on", ">secret", ...legacyPermissions)),
);

test.each([{}, { mode: "shared" }] as const)(
  "a user with the permissions of 0.1.0 can lock, and the warning names what to grant: %j",
  async (requestOptions) => {
    const key = name();
    const holder = asFirst();
    const held = holder.claim(key, requestOptions);
    const token = await acquireClaim(held);
    // Users with all permissions are excluded, and wait in the same order.
    const sides = [asFirst(), open(redis.url), asFirst()];
    const claims = sides.map((side) => side.claim(key));
    for (const claim of claims) expect(await claim.tryAcquire(deadlineIn())).toBeUndefined();
    await held.release();
    for (const claim of claims) {
      expect(await acquireClaim(claim, 10_000)).toBeGreaterThan(token);
      await claim.release();
    }
    const warned = [{ code: "FORMER_RIGHTS", message: expect.stringContaining("~{*}?dlock:*") }];
    expect([holder, ...sides].map(({ notices }) => notices)).toMatchObject([warned, warned, [], warned]);
  },
);

test("a ticket passes between users with the permissions of 0.1.0 and with all permissions", async () => {
  const providers = [asFirst(), open(redis.url), asFirst(), asFirst()].map(({ provider }) => provider);
  const [first, ...others] = await Promise.all(providers.map((provider) => createLocks(provider)));
  let lock = await first!.acquire(name());
  for (const locks of others) {
    const resumed = await resumeTicket(locks, await createTicket(lock, { ttl: 60_000 }));
    expect(resumed!.fencingToken).toBeGreaterThan(lock.fencingToken);
    lock = resumed!;
    await lock.extend();
  }
  expect(await lock.release()).toBe(true);
  expect(await redis.client.exists(`dlock:${lock.key}`)).toBe(0);
});

test("a user without any lock permissions is only advised of the current ones", async () => {
  await redis.client.acl("SETUSER", "nobody", "reset", "on", ">secret", "~other:*", "&*", "+@all");
  const { claim, notices } = open(redis.url.replace("//", "//nobody:secret@"));
  await expect(claim(name()).tryAcquire(deadlineIn())).rejects.toThrow("~{*}?dlock:*");
  expect(notices).toEqual([]);
});

test("a user with the permissions of 0.1.0 sees its readers, even in concurrent calls", async () => {
  const key = name();
  const token = await acquireClaim(asFirst().claim(key, { mode: "shared" }));
  const { provider } = asFirst();
  const shown = { holders: [{ mode: "shared", fencingToken: token }] };
  expect(await Promise.all([provider.inspect(key), provider.inspect(key)])).toMatchObject([shown, shown]);
  expect(await provider.forceRelease(key)).toBe(true);
});

test("an error that is not about the keys of this release does not lead to those of the first one", async () => {
  await redis.client.acl("SETUSER", "halfway", "reset", "on", ">secret", "~*", "&*", "+@all", "-hset");
  const { claim, notices } = open(redis.url.replace("//", "//halfway:secret@"));
  await expect(claim(name(), { mode: "shared" }).tryAcquire(deadlineIn())).rejects.toMatchObject({
    code: "LOCK_BACKEND",
  });
  const key = name();
  await acquireClaim(claim(key, { limit: 1 }));
  await expect(claim(key, { limit: 2 }).tryAcquire(deadlineIn())).rejects.toMatchObject({
    code: "LOCK_CONFIG",
    message: expect.stringContaining("2"),
  });
  expect(notices).toEqual([]);
});

test("a claim created before the fallback uses it too, and revoked permissions cause an error", async () => {
  await redis.client.acl("SETUSER", "shrinks", "reset", "on", ">secret", ...legacyPermissions);
  const { claim } = open(redis.url.replace("//", "//shrinks:secret@"));
  for (const one of [claim(name()), claim(name())]) await acquireClaim(one);
  await redis.client.acl("SETUSER", "shrinks", "resetkeys");
  await expect(claim(name()).tryAcquire(deadlineIn())).rejects.toThrow("NOPERM");
});
