import { Stopwatch } from "@dlock/conformance";
import { createLocks, LockBackendError } from "@dlock/core";
import { type ClaimRequest, isRetryable, type LeaseClaim } from "@dlock/core/adapter";
import { type RedisLink, startRedis } from "@dlock/testbed";
import { acquireClaim, assertFasterThan, deadlineIn, name, sleep, took, until } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { opener } from "../side.js";

const redis = await startRedis();
afterAll(() => redis.stop());
const open = opener((close) => onTestFinished(close));

async function linked() {
  const link = await redis.link();
  onTestFinished(() => link.close());
  return { link, ...open(link.url) };
}

const valueOf = (key: string) => redis.client.get(`dlock:${key}`);
const queuesOf = async (key: string) => redis.client.keys(`{*}?dlock:queue:2:dlock:${key}`);

/** Held, not held, or outcome unknown. */
type Outcome = "held" | "not held" | "unknown";

async function outcomeOf(attempt: Promise<bigint | undefined>): Promise<Outcome> {
  try {
    return (await attempt) === undefined ? "not held" : "held";
  } catch (error) {
    expect(error).toBeInstanceOf(LockBackendError);
    expect(isRetryable(error)).toBe(true);
    return "unknown";
  }
}

const faults = {
  freeze: (link: RedisLink) => link.freeze(),
  "freeze requests": (link: RedisLink) => link.freeze("requests"),
  "freeze replies": (link: RedisLink) => link.freeze("replies"),
  cut: (link: RedisLink) => link.cut(),
  delay: (link: RedisLink) => link.delay(60),
  dropReplies: (link: RedisLink) => link.dropReplies(),
  truncate: (link: RedisLink) => link.truncate(),
};

/** Before the call, and while it is on its way: a script takes a fraction of a millisecond. */
const moments = ["before", "during", "connecting"] as const;

test("a call right after a process stall gets the lock, although the server closed the connection meanwhile", async () => {
  const locks = await createLocks(redis.url);
  onTestFinished(() => locks.close());
  for (let round = 0; round < 5; round++) {
    expect(await locks.tryWithLock(name(), () => "held")).toEqual({ result: "held" });
    // After a timer, the event loop reads what has arrived, and comes to `setImmediate` then.
    await sleep(5);
    const killed = redis.client.call("CLIENT", "KILL", "TYPE", "normal");
    for (const end = performance.now() + 50; performance.now() < end;);
    // The driver has seen the end of the connection then, and has not closed it.
    await new Promise(setImmediate);
    expect(await locks.tryWithLock(name(), () => "held")).toEqual({ result: "held" });
    await killed;
  }
});

describe.each(Object.keys(faults) as (keyof typeof faults)[])("a link that breaks by: %s", (fault) => {
  const broken: Outcome[] = ["held", "unknown"];

  for (const moment of moments) {
    test(`acquire (${moment}): reports a grant only if the lock is held, and the release leaves nothing behind`, async () => {
      const { link, claim } = await linked();
      const key = name();
      if (moment !== "connecting") await acquireClaim(claim(name()));
      if (moment === "before") faults[fault](link);
      const ours = claim(key);
      const since = performance.now();
      const attempt = outcomeOf(ours.tryAcquire(deadlineIn(400)));
      if (moment !== "before") faults[fault](link);
      const outcome = await attempt;
      assertFasterThan(performance.now() - since, 650);
      expect(broken).toContain(outcome);
      if (outcome === "held") expect(await valueOf(key)).toMatch(/^dlock2\./);
      const releasing = ours.release().catch(() => {});
      link.heal();
      await releasing;
      await sleep(Math.max(0, 450 - (performance.now() - since)));
      await ours.release();
      await sleep(60);
      expect(await valueOf(key)).toBeNull();
      expect(await queuesOf(key)).toEqual([]);
      const next = open(redis.url).claim(key);
      expect(await next.tryAcquire(deadlineIn())).toBeTypeOf("bigint");
    });
  }

  test("wait: the waiter is served when the link recovers, and the queue keeps moving", async () => {
    const { link, claim } = await linked();
    const key = name();
    const held = open(redis.url).claim(key);
    await acquireClaim(held);
    const [waiter, behind] = [claim(key, { ttl: 1_000 }), open(redis.url).claim(key, { ttl: 1_000 })];
    expect(await waiter.tryAcquire(deadlineIn())).toBeUndefined();
    expect(await behind.tryAcquire(deadlineIn())).toBeUndefined();
    const turns = Promise.all([served(waiter), served(behind)]);
    faults[fault](link);
    await sleep(30);
    await held.release();
    await sleep(200);
    link.heal();
    assertFasterThan(await took(turns), 4_000);
    expect(await queuesOf(key)).toEqual([]);
  });

  test("renew: returns true only if the lease was renewed, and false only if it is gone", async () => {
    const { link, claim } = await linked();
    const key = name();
    const ours = claim(key, { ttl: 900 }) as LeaseClaim;
    await acquireClaim(ours);
    const silence = sleep(1_000).then(() => "unknown");
    const renewing = ours.renew(900).then(
      (alive) => alive,
      (error: unknown) => {
        expect(isRetryable(error)).toBe(true);
        return "unknown";
      },
    );
    faults[fault](link);
    const answer = await Promise.race([renewing, silence]);
    expect([true, "unknown"]).toContain(answer);
    link.heal();
    await sleep(1_000);
    if (fault !== "delay") await until(async () => (await valueOf(key)) === null, 1_000);
    await until(async () => (await ours.renew(900).catch(() => "unknown")) === false, 2_000);
    expect(await valueOf(key)).toBeNull();
  });

  test("release: the lock is free within its ttl, and a later holder is not affected", async () => {
    const { link, claim } = await linked();
    const key = name();
    const ours = claim(key, { ttl: 700 });
    await acquireClaim(ours);
    const releasing = ours.release().then(
      () => "confirmed",
      (error: unknown) => {
        expect(isRetryable(error)).toBe(true);
        return "unknown";
      },
    );
    faults[fault](link);
    const next = open(redis.url).claim(key);
    const watch = new Stopwatch();
    await acquireClaim(next);
    assertFasterThan(await watch.elapsed(), 900);
    const value = await valueOf(key);
    link.heal();
    await releasing;
    await ours.release().catch(() => {});
    await sleep(30);
    expect(await valueOf(key)).toBe(value);
  });
});

async function served(claim: ReturnType<ReturnType<typeof open>["claim"]>): Promise<void> {
  const over = new AbortController();
  for (;;) {
    const token = await claim.tryAcquire(deadlineIn(500)).catch(() => "unknown");
    if (typeof token === "bigint") return claim.release();
    await (token === "unknown" ? sleep(20) : claim.waitTurn?.(over.signal));
  }
}

describe("a delayed request", () => {
  test("acquires nothing when a paused server resumes after the caller has disconnected", async () => {
    const { claim, provider } = open(redis.url);
    await provider.connect();
    const key = name();
    const attempt = claim(key);
    await redis.server?.pause();
    expect(await outcomeOf(attempt.tryAcquire(deadlineIn(200)))).toBe("unknown");
    await provider.close();
    await redis.server?.resume();
    await sleep(100);
    expect(await valueOf(key)).toBeNull();
  });

  test("does not join the queue either", async () => {
    const key = name();
    await acquireClaim(open(redis.url).claim(key));
    const { link, claim, provider } = await linked();
    const first = claim(key);
    expect(await first.tryAcquire(deadlineIn())).toBeUndefined();
    await first.release();
    link.freeze();
    expect(await outcomeOf(claim(key).tryAcquire(deadlineIn(100)))).toBe("unknown");
    link.heal();
    await sleep(100);
    expect(await queuesOf(key)).toEqual([]);
    await provider.close();
  });
});

test("after SCRIPT FLUSH, each script costs one extra command, and only once", async () => {
  // The counters cover all clients, and a delayed request of an earlier test may still reach the shared server.
  const server = await startRedis();
  onTestFinished(() => server.stop());
  const locks = await createLocks(open(server.url).provider);
  const countScriptCalls = async () => {
    const counts = await server.countCommands(async () => (await locks.acquire(name())).release());
    return { evalsha: counts["evalsha"] ?? 0, eval: counts["eval"] ?? 0 };
  };
  await locks.withLock(name(), () => {});
  await server.client.script("FLUSH");
  // The acquire and the release each get NOSCRIPT, and then send their source.
  expect(await countScriptCalls()).toEqual({ evalsha: 2, eval: 2 });
  expect(await countScriptCalls()).toEqual({ evalsha: 2, eval: 0 });
});

test("concurrent calls succeed while SCRIPT FLUSH runs repeatedly", async () => {
  const locks = await createLocks(open(redis.url).provider);
  for (let round = 0; round < 3; round++) {
    await redis.client.script("FLUSH");
    await Promise.all(Array.from({ length: 5 }, () => locks.withLock(name(), () => redis.client.script("FLUSH"))));
  }
});

test("when memory is full, new claims fail, holders keep their locks and can release, and the queue keeps moving", async () => {
  const full = await startRedis({ appendonly: "no" });
  onTestFinished(() => full.stop());
  const { claim, notices } = open(full.url);
  const [held, wanted] = [claim(name()) as LeaseClaim, name()];
  await acquireClaim(held);
  const blocker = claim(wanted);
  await acquireClaim(blocker);
  const waiter = open(full.url).claim(wanted);
  expect(await waiter.tryAcquire(deadlineIn())).toBeUndefined();
  await full.client.acl("SETUSER", "mute", "reset", "on", ">secret", "~*", "resetchannels", "+@all");
  const poller = open(full.url.replace("//", "//mute:secret@")).claim(wanted);
  expect(await poller.tryAcquire(deadlineIn())).toBeUndefined();
  const together = [{ mode: "shared" }, { limit: 2 }].map((kind) =>
    claim(name(), kind as Partial<ClaimRequest>),
  ) as LeaseClaim[];
  const tokens = await Promise.all(together.map((one) => acquireClaim(one)));
  const writer = claim(name()) as LeaseClaim;
  await acquireClaim(writer);
  await full.client.config("SET", "maxmemory", "1");
  expect(await outcomeOf(claim(name()).tryAcquire(deadlineIn()))).toBe("unknown");
  expect(await writer.downgrade?.()).toBe(true);
  for (const one of [held, writer, ...together]) expect(await one.renew(20_000)).toBe(true);
  expect(await poller.tryAcquire(deadlineIn())).toBeUndefined();
  await poller.release();
  // A claim that got no reply retries.
  expect(await Promise.all(together.map((one) => one.tryAcquire(deadlineIn())))).toEqual(tokens);
  for (const one of [held, writer, ...together]) await one.release();
  await blocker.release();
  expect(await waiter.tryAcquire(deadlineIn())).toBeTypeOf("bigint");
  await waiter.release();
  expect(await full.client.keys(`dlock:*`)).toEqual([]);
  await full.client.config("SET", "maxmemory", "0");
  await acquireClaim(claim(name()));
  expect(notices).toEqual([]);
});

test("while a server cannot save and rejects writes, waiters keep waiting and a release is retried", async () => {
  const own = await startRedis({ "enable-protected-configs": "yes" });
  onTestFinished(() => own.stop());
  const locks = await createLocks(open(own.url).provider);
  const lock = await locks.acquire("held");
  const waiting = locks.acquire("held");
  await until(async () => (await locks.inspect("held")).waiters.length === 1);
  await own.client.config("SET", "save", "3600 1");
  // Saving to this location fails.
  await own.client.config("SET", "dir", "/proc");
  await own.client.bgsave();
  const failed = async () => /rdb_last_bgsave_status:err/.test(await own.client.info("persistence"));
  await until(failed);
  await expect(locks.tryAcquire("new")).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
  const released = lock.release();
  await own.client.config("SET", "stop-writes-on-bgsave-error", "no");
  expect(await released).toBe(true);
  expect(await (await waiting).release()).toBe(true);
});

test("a server that can evict locks is accepted if the user may not run INFO", async () => {
  const server = await startRedis({ maxmemory: "100mb", "maxmemory-policy": "allkeys-lru" });
  onTestFinished(() => server.stop());
  await server.client.acl("SETUSER", "blind", "reset", "on", ">secret", "~*", "&*", "+@all", "-info", "-config");
  const blind = open(server.url.replace("//", "//blind:secret@"));
  await acquireClaim(blind.claim(name()));
  expect(blind.notices).toEqual([]);
});

test("every release after an attempt without a reply is sent, because the attempt may still arrive", async () => {
  const { link, claim, provider } = await linked();
  await provider.connect();
  const attempt = claim(name(), { join: false });
  // A release that ends the hold of the attempt shows that it has come.
  link.freeze();
  await expect(attempt.tryAcquire(deadlineIn(300))).rejects.toBeInstanceOf(LockBackendError);
  link.cut();
  await sleep(50);
  link.heal();
  await attempt.release();
  expect((await redis.countCommands(() => attempt.release()))["evalsha"]).toBe(1);
});

test("a downgrade whose reply was lost continues as a shared hold, and a retry confirms it", async () => {
  const [{ link, claim }, other] = [await linked(), open(redis.url)];
  const key = name();
  const [holder, first] = [claim(key), other.claim(name())];
  // The script is now cached, so the reply that gets lost is the script's own.
  await acquireClaim(first);
  await first.downgrade?.();
  await first.release();
  const token = await acquireClaim(holder);
  link.dropReplies();
  const lost = expect(holder.downgrade?.()).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
  await sleep(100);
  link.cut();
  await lost;
  link.heal();
  expect(await holder.renew?.(20_000)).toBe(true);
  const reader = other.claim(key, { mode: "shared", join: false });
  expect(await reader.tryAcquire(deadlineIn())).toBeTypeOf("bigint");
  expect(await holder.downgrade?.()).toBe(true);
  expect(await holder.tryAcquire(deadlineIn())).toBe(token);
  await Promise.all([holder.release(), reader.release()]);
  expect(await valueOf(key)).toBeNull();
});

test("tokens keep increasing after FLUSHALL, and beyond 2^53 if the counter is ahead of the clock", async () => {
  const { claim } = open(redis.url);
  const key = name();
  let last = 0n;
  const next = async () => {
    const one = claim(key);
    const token = await acquireClaim(one);
    expect(token).toBeGreaterThan(last);
    last = token;
    await one.release();
  };
  await next();
  await redis.client.flushall();
  await next();
  const [fence = ""] = await redis.client.keys("{*}?dlock:fence");
  for (const seed of [2n ** 52n, 2n ** 53n - 2n, 2n ** 53n + 11n, 2n ** 60n]) {
    await redis.client.set(fence, String(seed));
    for (let round = 0; round < 3; round++) await next();
    expect(last).toBe(seed + 3n);
  }
  await redis.client.flushall();
});
