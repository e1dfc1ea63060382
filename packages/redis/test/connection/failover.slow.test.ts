import { TimingError } from "@dlock/conformance";
import { createLocks, LockBackendError } from "@dlock/core";
import { type Claim, type LeaseClaim } from "@dlock/core/adapter";
import { createTicket, resumeTicket } from "@dlock/core/recipes";
import { startRedisSentinel } from "@dlock/testbed";
import { acquireClaim, allowBackendError, deadlineIn, name, sleep, until } from "@dlock/testbed/kit";
import { afterAll, afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { opener } from "../side.js";

const redis = await startRedisSentinel();
afterAll(() => redis.stop());
afterEach(() => redis.replication.heal());
const open = opener((close) => onTestFinished(close));

/** Resolves when the replica has all data of the primary. */
const caughtUp = () => until(async () => (await redis.primary.client.wait(1, 1_000)) === 1, 10_000);

/**
 * Repeats an attempt after a retryable error, as core does. Replication passes through this process, so with a short
 * `replicaTimeout`, a pause here makes even a healthy replica late.
 */
async function winWithRetries(claim: Claim): Promise<bigint> {
  for (;;) {
    try {
      return await acquireClaim(claim);
    } catch (error) {
      if (!(error instanceof LockBackendError) || !error.retryable) throw error;
      await sleep(50);
    }
  }
}

describe("a hold that replicas have to acknowledge", () => {
  beforeEach(caughtUp);

  test("costs three commands: the acquire, the WAIT and the release", async () => {
    const locks = await createLocks(open(redis.url, { replicas: 1 }).provider);
    await locks.withLock(name(), async () => {});
    const counts = await redis.primary.countCommands(() => locks.withLock(name(), async () => {}));
    const { evalsha, wait } = counts;
    expect({ evalsha, wait }).toEqual({ evalsha: 2, wait: 1 });
  });

  test("is kept when it is requested again and the replicas are unresponsive", async () => {
    const { claim } = open(redis.url, { replicas: 1, replicaTimeout: 100 });
    const key = name();
    const holder = claim(key);
    const token = await winWithRetries(holder);
    redis.replication.freeze();
    expect(await holder.tryAcquire(deadlineIn())).toBe(token);
    expect(await redis.primary.client.get(`dlock:${key}`)).toContain(String(token));
  });

  test("is not resumed from a ticket while they are unreachable", async () => {
    await using locks = await createLocks(open(redis.url, { replicas: 1, replicaTimeout: 500 }).provider);
    const first = await createTicket(await locks.acquire(name()), { ttl: 60_000 });
    const second = await createTicket((await resumeTicket(locks, first))!, { ttl: 60_000 });
    redis.replication.freeze();
    await expect(resumeTicket(locks, second)).rejects.toThrow("replicas");
  });

  test("shares one WAIT with concurrent calls", async () => {
    const { claim, provider } = open(redis.url, { replicas: 1 });
    await provider.connect();
    await acquireClaim(claim(name()));
    const claims = Array.from({ length: 20 }, () => claim(name()));
    const counts = await redis.primary.countCommands(() => Promise.all(claims.map((one) => acquireClaim(one))));
    expect(counts["evalsha"]).toBe(20);
    expect(counts["wait"]).toBeLessThanOrEqual(2);
  });

  test.each(["ioredis", "node-redis"])(
    "is retried when the server interrupts the WAIT as it does on demotion, with %s",
    async (driver) => {
      const { provider } = open(`${redis.url}?driver=${driver}`, { replicas: 1, replicaTimeout: 2_000 });
      const locks = await createLocks(provider, { backendTimeout: 30_000 });
      await locks.withLock(name(), () => {});
      redis.replication.freeze();
      const held = locks.acquire(name());
      held.catch(() => {});
      const { client } = redis.primary;
      await until(async () => {
        const [, id] = /^id=(\d+) .* cmd=wait /m.exec(String(await client.client("LIST"))) ?? [];
        return id !== undefined && (await client.call("CLIENT", "UNBLOCK", id, "ERROR")) === 1;
      });
      redis.replication.heal();
      expect(await (await held).release()).toBe(true);
    },
  );

  for (const flushed of [false, true]) {
    test(`is undone and reported when they do not${flushed ? ", also when the script had to be sent again" : ""}`, async () => {
      const { claim } = open(redis.url, { replicas: 1, replicaTimeout: 100 });
      const key = name();
      await winWithRetries(claim(name()));
      redis.replication.freeze();
      if (flushed) await redis.primary.client.script("FLUSH");
      const attempt = claim(key);
      await expect(attempt.tryAcquire(deadlineIn())).rejects.toThrow(LockBackendError);
      expect(await redis.primary.client.get(`dlock:${key}`)).toBeNull();
      redis.replication.heal();
      await caughtUp();
      expect(await winWithRetries(attempt)).toBeTypeOf("bigint");
    });
  }

  test("fails permanently and leaves nothing behind if the user may not run WAIT", async () => {
    await redis.primary.client.acl("SETUSER", "app", "reset", "on", ">secret", "~*", "&*", "+@all", "-wait");
    const { claim } = open(redis.primary.url.replace("//", "//app:secret@"), { replicas: 1 });
    const key = name();
    const refused = { code: "LOCK_BACKEND", retryable: false, message: expect.stringContaining("'wait'") };
    await expect(claim(key).tryAcquire(deadlineIn())).rejects.toMatchObject(refused);
    expect(await redis.primary.client.get(`dlock:${key}`)).toBeNull();
  });

  test("does not delay renewals or releases while it waits", async () => {
    const { claim } = open(redis.url, { replicas: 1, replicaTimeout: 2_000 });
    const [held, other] = [claim(name()) as LeaseClaim, claim(name())];
    await acquireClaim(held);
    await acquireClaim(other);
    redis.replication.freeze();
    const attempt = claim(name()).tryAcquire(deadlineIn());
    const settled = attempt.catch(() => "undone");
    await sleep(50);
    const others = Promise.all([held.renew(20_000), other.release()]);
    const first = await Promise.race([others.then(() => "others"), settled]);
    if (first !== "others") throw new TimingError("the renewal or the release was answered only after the attempt");
    expect(await settled).toBe("undone");
  });

  test("is rolled back if it arrives after its claim was released", async () => {
    const { claim } = open(redis.url, { replicas: 1, replicaTimeout: 2_000 });
    await acquireClaim(claim(name()));
    redis.replication.freeze();
    const [first, second] = [name(), name()];
    // The second one's request waits behind the first one's WAIT, and its release overtakes it.
    const early = claim(first, { join: false }).tryAcquire(deadlineIn(9_000));
    early.catch(() => {});
    await sleep(100);
    const late = claim(second, { join: false });
    const attempt = late.tryAcquire(deadlineIn(9_000));
    await sleep(100);
    const released = late.release();
    await sleep(100);
    redis.replication.heal();
    expect(await attempt.catch(allowBackendError)).toBeUndefined();
    await released;
    expect(await redis.primary.client.exists(`dlock:${second}`)).toBe(0);
    await early.catch(() => {});
  });

  test("keeps its queue position when it is rolled back", async () => {
    const peers = [1, 2, 3].map(() => open(redis.url, { replicas: 1, replicaTimeout: 100 }));
    const key = name();
    const claims = peers.map(({ claim }) => claim(key));
    const [first, second, third] = claims as [LeaseClaim, LeaseClaim, LeaseClaim];
    await winWithRetries(first);
    expect(await second.tryAcquire(deadlineIn())).toBeUndefined();
    expect(await third.tryAcquire(deadlineIn())).toBeUndefined();
    redis.replication.freeze();
    await first.release();
    for (let round = 0; round < 3; round++) {
      await expect(second.tryAcquire(deadlineIn())).rejects.toThrow("replicas");
      const { waiters } = await peers[0]!.provider.inspect(key); // there are three
      expect(waiters).toHaveLength(2);
    }
    redis.replication.heal();
    await caughtUp();
    await winWithRetries(second);
    expect(await third.tryAcquire(deadlineIn())).toBeUndefined();
    await second.release();
    await winWithRetries(third);
  });
});

describe("a promotion by Sentinel", () => {
  afterEach(async () => {
    await redis.rejoin();
    await caughtUp();
  });

  test("may lose a hold, and the resource then rejects the older holder by its token", async () => {
    const key = name();
    const [here, there] = [await createLocks(open(redis.url).provider), await createLocks(open(redis.url).provider)];
    redis.replication.freeze();
    // A lock that is renewed would be checked at the reconnect, and this holder must not know of its loss yet.
    const older = await here.acquire(key, { ttl: 30_000, autoRenew: false });
    await redis.promote("kill");
    const newer = await there.acquire(key, { ttl: 30_000 });
    // Both believe to hold it.
    older.throwIfLost();
    newer.throwIfLost();
    expect(newer.fencingToken).toBeGreaterThan(older.fencingToken);
    let largest = 0n;
    const write = (token: bigint) => token >= largest && ((largest = token), true);
    expect(write(newer.fencingToken)).toBe(true);
    expect(write(older.fencingToken)).toBe(false);
    // The first renewal that gets through finds out.
    await until(() =>
      older.extend().then(
        () => false,
        () => older.signal.aborted,
      ),
    );
    newer.throwIfLost();
    expect(await older.release()).toBe(false);
    expect(await newer.release()).toBe(true);
  });

  test("keeps a hold that the replica acknowledged, and serves the waiters in the old order", async () => {
    const key = name();
    const holder = open(redis.url, { replicas: 1 }).claim(key) as LeaseClaim;
    const token = await acquireClaim(holder);
    const claims = [1, 2, 3].map(() => open(redis.url).claim(key));
    const served: number[] = [];
    const all: Promise<unknown>[] = [];
    for (const [place, claim] of claims.entries()) {
      expect(await claim.tryAcquire(deadlineIn())).toBeUndefined();
      const serve = async () => {
        const own = await winWithRetries(claim);
        expect(own).toBeGreaterThan(token);
        served.push(place);
        await claim.release();
      };
      all.push(serve());
    }
    await caughtUp();
    await redis.promote("kill");
    await until(() => holder.renew(20_000).catch(() => false), 10_000);
    // A waiter that is not back yet would be passed over.
    await until(async () => ((await redis.primary.client.pubsub("CHANNELS", "dlock2.*")) as string[]).length === 3);
    // So would one that still pauses after the failover, because it could not confirm its grant in time.
    await sleep(2_000);
    await holder.release();
    await Promise.all(all);
    expect(served).toEqual([0, 1, 2]);
  });
});
