import { isTimingFailure, Stopwatch } from "@dlock/conformance";
import { createLocks, isLockError } from "@dlock/core";
import { pollDelay } from "@dlock/core/adapter";
import type { StartedRedis } from "@dlock/testbed";
import { acquireClaim, assertFasterThan, deadlineIn, name, paced, sleep, until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { waitedFor, locksAt, start } from "../own-server.js";
import { opener } from "../side.js";

const open = opener((close) => onTestFinished(close));

const listening = async (redis: StartedRedis) =>
  ((await redis.client.pubsub("CHANNELS", "dlock2.*")) as string[]).length;

/** Resolves with the number of scripts that clients ran during the work. */
async function scripts(redis: StartedRedis, work: () => Promise<unknown>): Promise<number> {
  const { evalsha = 0, eval: inFull = 0 } = await redis.countCommands(work);
  return evalsha + inFull;
}

/**
 * Starts a primary and its replica behind one address. `move` promotes the replica and leads the address to it; the old primary lives on with
 * its connections.
 */
async function address() {
  const [before, after] = [await start(), await start()];
  await after.client.replicaof(before.host, before.port);
  await until(async () => (await after.info("replication"))["master_link_status"] === "up");
  const link = await before.link();
  const move = async () => {
    // WAIT counts what its own connection wrote, and everything before it.
    await before.client.set("moving", "");
    await until(async () => (await before.client.wait(1, 1_000)) === 1);
    link.moveTo(after.port);
    await after.client.replicaof("NO", "ONE");
    await before.client.replicaof(after.host, after.port);
  };
  return { url: link.url, before, after, move };
}

test(
  "a caller whose timeout is shorter than the time to subscribe learns that the lock is held",
  paced(async (pace) => {
    const redis = await start();
    const link = await redis.link();
    const [holder, waiter] = [await locksAt(redis.url), await locksAt(link.url)];
    const key = name();
    const held = await holder.acquire(key);
    await (await waiter.acquire(name())).release();
    link.delay(pace * 100);
    // This allows two round trips. Subscribing needs three more.
    const outcome = await waiter.acquire(key, { waitTimeout: pace * 600 }).catch((error: unknown) => error);
    // A stall can also delay the first reply. Inside an assertion, that error would not get a repeat with more time.
    if (isLockError(outcome, "LOCK_BACKEND") && isTimingFailure(outcome)) throw outcome;
    expect(outcome).toMatchObject({ code: "LOCK_TIMEOUT" });
    await held.release();
  }),
);

describe("the release notification", () => {
  test("follows an address that leads to another server, while the old one lives on", async () => {
    const { url, before, after, move } = await address();
    const [holder, waiter] = [await locksAt(url, { ttl: 600_000 }), await locksAt(url, { ttl: 600_000 })];
    const keys = Array.from({ length: 50 }, name);
    const held = await Promise.all(keys.map((key) => holder.acquire(key)));
    const early = waiter.acquire(keys[0] ?? "");
    await until(async () => (await waitedFor(before)()) === 1);
    await move();
    const others = keys.slice(1).map((key) => waiter.acquire(key));
    // They are rejected when the test fails.
    for (const one of [early, ...others]) one.catch(() => {});
    await until(async () => (await waitedFor(after)()) === keys.length);
    await until(async () => (await listening(after)) === 1);
    expect(await listening(before)).toBe(0);
    // Each waiter polls every 2.5 to 5 s, as usual. Before that, all of them retry once, because the subscription is
    // new.
    await until(async () => (await scripts(after, () => sleep(1_000))) < keys.length);
    const watch = new Stopwatch();
    await Promise.all(held.map((lock) => lock.release()));
    await Promise.all([early, ...others]);
    assertFasterThan(await watch.elapsed(), 1_000);
  });

  test("resumes when SUBSCRIBE is permitted, and until then claims poll within the process's rate limit", async () => {
    // Earlier test files in this process may have reserved the next seconds of its rate limit.
    await until(() => pollDelay(0) < 100);
    const redis = await start();
    await redis.client.acl("SETUSER", "mute", "reset", "on", ">secret", "~*", "&*", "+@all", "-subscribe");
    const holder = open(redis.url);
    const waiter = open(redis.url.replace("//", "//mute:secret@"));
    const keys = Array.from({ length: 150 }, name);
    await Promise.all(keys.map((key) => acquireClaim(holder.claim(key, { ttl: 600_000 }))));
    // Without `inspect`, core does not look up the holders for its warnings, so every script is a poll.
    const { provider } = waiter;
    const locks = await createLocks({ guarantees: provider.guarantees, claim: (request) => provider.claim(request) });
    const served = keys.map((key) => locks.acquire(key));
    onTestFinished(() => locks.close({ grace: 0 }));
    // They are rejected when the test is over.
    for (const one of served) one.catch(() => {});
    await until(async () => (await waitedFor(redis)()) === keys.length);
    const since = performance.now();
    const ran = await scripts(redis, () => sleep(2_000));
    // One in 4 ms, and what was due before: no more than one for each claim.
    expect(ran).toBeLessThanOrEqual((performance.now() - since) / 4 + keys.length);
    expect(ran).toBeGreaterThan(keys.length);
    expect(waiter.notices).toMatchObject([{ code: "NO_CHANNEL", message: expect.stringContaining("+subscribe") }]);
    await redis.client.acl("SETUSER", "mute", "+subscribe");
    // Each waiter is back to polling every 2.5 to 5 s.
    await until(async () => (await scripts(redis, () => sleep(1_000))) < keys.length);
    expect(await listening(redis)).toBe(1);
    expect(waiter.notices).toHaveLength(1);
  });

  test("is reported as missing where the command was renamed", async () => {
    const redis = await start({ "rename-command": ["SUBSCRIBE", ""] });
    const [holder, waiter] = [open(redis.url), open(redis.url)];
    const key = name();
    const held = holder.claim(key);
    await acquireClaim(held);
    const claim = waiter.claim(key);
    expect(await claim.tryAcquire(deadlineIn())).toBeUndefined();
    await until(() => waiter.notices.length > 0);
    expect(waiter.notices).toMatchObject([{ code: "NO_CHANNEL", message: expect.stringContaining("unknown command") }]);
    const turn = acquireClaim(claim);
    await held.release();
    await turn;
  });
});
