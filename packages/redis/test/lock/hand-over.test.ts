import { createLocks } from "@dlock/core";
import { observe, type ProviderCall } from "@dlock/core/combinators";
import type { Claim, LeaseClaim } from "@dlock/core/adapter";
import { startRedis } from "@dlock/testbed";
import { acquireClaim, assertFasterThan, deadlineIn, name, took, until } from "@dlock/testbed/kit";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { lockKeysOf } from "../../src/client/keys/lock-keys.js";
import { releaseScript } from "../../src/lock/scripts/release.js";
import { scriptsIn } from "../own-server.js";
import { opener } from "../side.js";

const redis = await startRedis();
afterAll(() => redis.stop());
await redis.client.script("LOAD", releaseScript.lua);
const open = opener((close) => onTestFinished(close));

const held = (key: string) => redis.client.get(`dlock:${key}`);
const waiting = (key: string) => redis.client.zcard(lockKeysOf(`dlock:${key}`).queue);

function handOver(from: Claim, to: Claim, deadline = deadlineIn()): Promise<bigint | undefined> {
  if (from.handOver === undefined) throw new Error("this claim cannot hand over");
  return from.handOver(to, deadline);
}

/** Sends the script of a release once in full. From then on it is sent by its digest. */
async function warmUp(claim: Claim): Promise<void> {
  await acquireClaim(claim);
  await claim.release();
}

/** Makes an attempt on a held lock, which puts the claim into the queue. */
async function queue(claim: Claim): Promise<Claim> {
  expect(await claim.tryAcquire(deadlineIn())).toBeUndefined();
  return claim;
}

test.each(["waits in the queue", "never asked"])(
  "the next claim holds the lock in the same request, also if it %s: confirmed, for its own ttl, with a larger token, and nothing is published",
  async (how) => {
    const { claim } = open(redis.url);
    await warmUp(claim(name()));
    const key = name();
    const [holder, next] = [claim(key, { ttl: 10_000 }), claim(key, { ttl: 60_000 }) as LeaseClaim];
    const first = await acquireClaim(holder);
    if (how === "waits in the queue") await queue(next);
    let token: bigint | undefined;
    const counts = await redis.countCommands(async () => (token = await handOver(holder, next)));
    expect(counts).toMatchObject({ evalsha: 1 });
    expect(counts).not.toHaveProperty("publish");
    expect(token).toBeGreaterThan(first);
    expect(await held(key)).toMatch(new RegExp(`\\|${token}$`));
    expect(await redis.client.pttl(`dlock:${key}`)).toBeGreaterThan(50_000);
    expect(await waiting(key)).toBe(0);
    await holder.release();
    expect(await next.tryAcquire(deadlineIn())).toBe(token);
    expect(await next.renew(60_000)).toBe(true);
    expect(await scriptsIn(redis, () => next.release())).toBe(1);
    expect(await held(key)).toBeNull();
  },
);

test("observed claims hand over as others do", async () => {
  const failures: ProviderCall[] = [];
  const note = (call: ProviderCall) => void (call.error !== undefined && failures.push(call));
  await using locks = await createLocks(observe(observe(open(redis.url).provider, note), () => {}));
  const key = name();
  await Promise.all(Array.from({ length: 5 }, () => locks.withLock(key, () => {})));
  expect(failures).toEqual([]);
});

test("an earlier waiter of another process gets the lock, and a later one does not", async () => {
  const [ours, others] = [open(redis.url), open(redis.url)];
  const key = name();
  const holder = ours.claim(key);
  await acquireClaim(holder);
  const before = await queue(others.claim(key));
  const next = await queue(ours.claim(key));
  const after = await queue(others.claim(key));
  const served = acquireClaim(before);
  expect(await handOver(holder, next)).toBeUndefined();
  const token = await served;
  expect(await held(key)).toContain(`|${token}`);
  // The claim keeps its queue position.
  const turn = acquireClaim(next);
  await before.release();
  await turn;
  const last = ours.claim(key);
  const later = acquireClaim(after);
  expect(await handOver(next, last)).toBeUndefined();
  await later;
});

test("a claim with a short lease that dies does not keep the next waiter longer than its lease", async () => {
  const [ours, others] = [open(redis.url), open(redis.url)];
  const key = name();
  const holder = ours.claim(key);
  await acquireClaim(holder);
  const next = await queue(ours.claim(key, { ttl: 300 }));
  const waiter = await queue(others.claim(key));
  const turn = waiter.waitTurn?.(new AbortController().signal) ?? Promise.reject(new Error("it polls"));
  expect(await handOver(holder, next)).toBeTypeOf("bigint");
  // Without a notification, it would retry after 2.5 s at the earliest.
  assertFasterThan(await took(turn), 1_500);
  await acquireClaim(waiter);
});

test("an expired hold does not affect its successor", async () => {
  const { claim } = open(redis.url);
  const key = name();
  const [holder, successor, next] = [claim(key, { ttl: 100 }), claim(key), claim(key)];
  await acquireClaim(holder);
  await until(async () => (await held(key)) === null);
  const token = await acquireClaim(successor);
  expect(await handOver(holder, next)).toBeUndefined();
  expect(await held(key)).toContain(`|${token}`);
});

test("a lost reply leaves an unknown outcome, and releasing both claims frees the lock", async () => {
  const link = await redis.link();
  onTestFinished(() => link.close());
  const { claim } = open(link.url);
  await warmUp(claim(name()));
  const key = name();
  const [holder, next] = [claim(key), claim(key)];
  const token = await acquireClaim(holder);
  await queue(next);
  const cut = link.cutAnswer(new RegExp(releaseScript.sha));
  await expect(handOver(holder, next)).rejects.toMatchObject({ retryable: true, noEffect: false });
  await cut;
  expect(await held(key)).not.toContain(`|${token}`);
  expect(await held(key)).not.toBeNull();
  for (const one of [holder, next]) {
    await until(() =>
      one.release().then(
        () => true,
        () => false,
      ),
    );
  }
  expect(await held(key)).toBeNull();
});

test("an unresponsive server times out at the deadline, and a late effect is undone", async () => {
  const link = await redis.link();
  onTestFinished(() => link.close());
  const { claim } = open(link.url);
  const key = name();
  const [holder, next] = [claim(key), claim(key)];
  await acquireClaim(holder);
  await queue(next);
  link.freeze("replies");
  const since = performance.now();
  await expect(handOver(holder, next, deadlineIn(200))).rejects.toMatchObject({ retryable: true, noEffect: false });
  assertFasterThan(performance.now() - since, 1_000);
  const released = [holder.release(), next.release()];
  link.heal();
  await Promise.all(released);
  await until(async () => (await held(key)) === null);
});

test("a next claim that gives up meanwhile does not keep the lock", async () => {
  const { claim } = open(redis.url);
  for (const queued of [true, false]) {
    const key = name();
    const [holder, next] = [claim(key), claim(key)];
    await acquireClaim(holder);
    if (queued) await queue(next);
    const handed = handOver(holder, next);
    await next.release();
    expect(await handed).toBeUndefined();
    await until(async () => (await held(key)) === null);
    expect(await waiting(key)).toBe(0);
  }
});

test("a request that arrives after its deadline is a plain release, which notifies the next claim", async () => {
  const { claim } = open(redis.url);
  const key = name();
  const [holder, next] = [claim(key), claim(key)];
  await acquireClaim(holder);
  await queue(next);
  const owner = (await held(key))?.split("|")[0] ?? "";
  const { lock, queue: members, counter, holders, tokens } = lockKeysOf(`dlock:${key}`);
  const [successor = ""] = await redis.client.zrange(members, "0", "0");
  const turn = acquireClaim(next);
  const reply = await redis.client.eval(
    releaseScript.lua,
    5,
    lock,
    members,
    counter,
    holders,
    tokens,
    owner,
    successor,
    "20000",
    "1",
  );
  expect(reply).toBe(1);
  await turn;
});

test("a holder only releases for a claim that cannot take over, and while an attempt of its own is under way", async () => {
  const { claim, provider } = open(redis.url);
  const key = name();
  const released = claim(key);
  await released.release();
  const ofAnotherKind = { tryAcquire: async () => undefined, release: async () => {} } as unknown as Claim;
  for (const next of [claim(key, { mode: "shared" }), released, ofAnotherKind, undefined]) {
    const holder = claim(key);
    await acquireClaim(holder);
    const attempt = next ?? holder.tryAcquire(deadlineIn());
    expect(await handOver(holder, next ?? claim(key))).toBeUndefined();
    await attempt;
    expect((await provider.inspect(key)).holders).toEqual([]);
  }
});

test("a hand-over that is only a release also times out at the deadline", async () => {
  const link = await redis.link();
  const { claim } = open(link.url);
  const key = name();
  const holder = claim(key);
  await acquireClaim(holder);
  link.freeze();
  await expect(handOver(holder, claim(key, { mode: "shared" }), deadlineIn(20))).rejects.toMatchObject({
    retryable: true,
  });
});

test("a hand-over works after the server has lost its scripts", async () => {
  const { claim } = open(redis.url);
  await warmUp(claim(name()));
  const key = name();
  const [holder, next] = [claim(key), claim(key)];
  await acquireClaim(holder);
  await queue(next);
  await redis.client.script("FLUSH");
  const token = await handOver(holder, next);
  expect(token).toBeTypeOf("bigint");
  expect(await held(key)).toContain(`|${token}`);
});

test("claims that share the lock, wait without a queue, or need replicas do not hand over", () => {
  const key = name();
  expect(open(redis.url).claim(key, { mode: "shared" }).handOver).toBeUndefined();
  expect(open(redis.url).claim(key, { limit: 3 }).handOver).toBeUndefined();
  expect(open(redis.url, { order: "none" }).claim(key).handOver).toBeUndefined();
  expect(open(redis.url, { replicas: 1 }).claim(key).handOver).toBeUndefined();
});
