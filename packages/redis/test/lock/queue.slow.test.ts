import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import { promisify } from "node:util";
import { type Holder, spawnHolder } from "@dlock/conformance";
import { createLocks } from "@dlock/core";
import { type Claim, type LeaseClaim } from "@dlock/core/adapter";
import { startRedis } from "@dlock/testbed";
import {
  acquireClaim,
  assertFasterThan,
  assertNoOverlap,
  deadlineIn,
  name,
  paced,
  sleep,
  took,
  until,
} from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { lockKeysOf } from "../../src/client/keys/lock-keys.js";
import { opener } from "../side.js";

const redis = await startRedis();
afterAll(() => redis.stop());
const open = opener((close) => onTestFinished(close));

async function spawn(): Promise<Holder> {
  const holder = await spawnHolder(new URL("../child/peer.mjs", import.meta.url), redis.url);
  onTestFinished(() => holder.kill());
  return holder;
}

const queueLength = (key: string) => async () => redis.client.zcard(await queueOf(key));
const queueOf = async (key: string) => (await redis.client.keys(`{*}?dlock:queue:2:dlock:${key}`))[0] ?? "";

/** Returns the number of connections that the server still has open for messages. */
async function listeners(): Promise<number> {
  const clients = String(await redis.client.client("LIST", "TYPE", "PUBSUB"));
  return clients.split("\n").filter((line) => line !== "").length;
}

/** Ends a provider as its process would end: its claims stay. Resolves when the server knows. */
async function die(provider: { close(): Promise<void> }): Promise<void> {
  const before = await listeners();
  await provider.close();
  await until(async () => (await listeners()) < before);
}

/** Starts processes that wait in the queue, in the order of the list. */
async function queuedProcesses(key: string, count: number): Promise<Holder[]> {
  const holders = await Promise.all(Array.from({ length: count }, spawn));
  for (const [place, holder] of holders.entries()) {
    holder.acquire(key, { ttl: 20_000 }).catch(() => {});
    await until(async () => (await queueLength(key)()) === place + 1);
  }
  return holders;
}

/** Commands that clients sent, without those that scripts ran. */
async function sent(work: () => Promise<unknown>): Promise<Record<string, number>> {
  const inside = [
    "get",
    "set",
    "del",
    "exists",
    "zrange",
    "zadd",
    "zrem",
    "zscore",
    "zrank",
    "zremrangebyrank",
    "hget",
    "pexpire",
    "pttl",
    "time",
    "incr",
    "publish",
    "pubsub|numsub",
  ];
  const counts = await redis.countCommands(work);
  return Object.fromEntries(Object.entries(counts).filter(([command]) => !inside.includes(command)));
}

describe("commands", () => {
  test("an uncontended acquire and release are two commands", async () => {
    const locks = await createLocks(open(redis.url).provider);
    await locks.withLock(name(), async () => {});
    const counts = await sent(async () => {
      for (let round = 0; round < 10; round++) await locks.withLock(name(), async () => {});
    });
    expect(counts).toEqual({ evalsha: 20 });
  });

  test("a waiter sends nothing before its fallback timer", async () => {
    const [holder, waiter] = [open(redis.url), open(redis.url)];
    const key = name();
    await acquireClaim(holder.claim(key));
    const claim = waiter.claim(key);
    expect(await claim.tryAcquire(deadlineIn())).toBeUndefined();
    const over = new AbortController();
    const turn = claim.waitTurn?.(over.signal);
    expect(await sent(() => sleep(1_500))).toEqual({});
    over.abort();
    await turn;
  });

  test("a hand-over costs as many commands with 500 waiting claims as with 10", async () => {
    // A PING comes by time, not with a hand-over.
    const { ping: _, ...few } = await handOvers(10);
    const { ping: __, ...many } = await handOvers(500);
    expect(many).toEqual(few);
    const { eval: whole = 0, evalsha = 0, ...others } = few;
    // A process sends a script in full the first time.
    expect({ scripts: whole + evalsha, ...others }).toEqual({ scripts: 16 });
  });

  /** Resolves with the number of commands of eight hand-overs while that many claims of that many processes wait. */
  async function handOvers(count: number) {
    const key = name();
    const peers = Array.from({ length: 10 }, () => open(redis.url));
    const holder = open(redis.url).claim(key);
    await acquireClaim(holder);
    const claims = Array.from({ length: count }, (_, place) => peers[place % peers.length]!.claim(key)); // the index is in range
    for (const claim of claims) expect(await claim.tryAcquire(deadlineIn())).toBeUndefined();
    const over = new AbortController();
    const counts = await sent(async () => {
      let current = holder;
      for (const next of claims.slice(0, 8)) {
        const turn = next.waitTurn?.(over.signal);
        await current.release();
        await turn;
        expect(await next.tryAcquire(deadlineIn())).toBeTypeOf("bigint");
        current = next;
      }
    });
    over.abort();
    await Promise.all(claims.map((claim) => claim.release()));
    return counts;
  }
});

describe("the queue", () => {
  test("500 waiters of ten processes are served in the order in which they came", async () => {
    const key = name();
    const holder = open(redis.url).claim(key);
    await acquireClaim(holder);
    const peers = Array.from({ length: 10 }, () => open(redis.url));
    const served: number[] = [];
    const all: Promise<void>[] = [];
    for (let place = 0; place < 500; place++) {
      const claim = peers[place % peers.length]!.claim(key); // the index is in range
      expect(await claim.tryAcquire(deadlineIn())).toBeUndefined();
      const serve = async () => {
        await acquireClaim(claim, 50_000);
        served.push(place);
        await claim.release();
      };
      all.push(serve());
    }
    await holder.release();
    await Promise.all(all);
    expect(served).toEqual(Array.from({ length: 500 }, (_, place) => place));
  });

  test("five killed waiters cause no delay: the release itself grants the lock to the next waiter", async () => {
    const key = name();
    const holder = open(redis.url).claim(key);
    await acquireClaim(holder);
    const dead = await queuedProcesses(key, 5);
    const next = open(redis.url).claim(key);
    expect(await next.tryAcquire(deadlineIn())).toBeUndefined();
    await Promise.all(dead.map((one) => one.kill()));
    await until(async () => (await listeners()) === 1);
    await holder.release();
    expect(await queueLength(key)()).toBe(0);
    expect(await next.tryAcquire(deadlineIn())).toBeTypeOf("bigint");
  });

  test("a stopped process that has been silent and is granted the lock at ttl 20 s costs one claim window", async () => {
    const { waited } = await behindStopped(1);
    assertFasterThan(waited, 1_500 + 250);
  });

  test("eight stopped processes in a row cost less than ten seconds", async () => {
    const { waited } = await behindStopped(8);
    assertFasterThan(waited, 10_000);
  });

  async function behindStopped(count: number) {
    const key = name();
    const holder = open(redis.url).claim(key);
    await acquireClaim(holder);
    const stopped = await queuedProcesses(key, count);
    const turn = acquireClaim(open(redis.url).claim(key));
    await until(async () => (await queueLength(key)()) === count + 1);
    for (const one of stopped) one.stop();
    // A waiter that freezes within 50 ms of its request blocks the key for its whole ttl.
    await until(async () => (await redis.client.exists(lockKeysOf(`dlock:${key}`).tokens)) === 0);
    const waited = await took(Promise.all([holder.release(), turn]));
    return { waited };
  }

  test(
    "when all subscriptions are cut while ten wait, the order is kept, also when the lock is released before they are back",
    paced(async () => {
      for (const released of ["at once", "when all are back"]) {
        const key = name();
        const holder = open(redis.url).claim(key);
        await acquireClaim(holder);
        const served: number[] = [];
        const all: Promise<void>[] = [];
        let allBack = Promise.resolve();
        for (let place = 0; place < 10; place++) {
          const claim = open(redis.url).claim(key);
          expect(await claim.tryAcquire(deadlineIn())).toBeUndefined();
          const serve = async () => {
            await acquireClaim(claim);
            served.push(place);
            // The queue skips a process that cannot be notified, so others would overtake it until it resubscribes.
            await allBack;
            await claim.release();
          };
          all.push(serve());
        }
        const before = await listeners();
        const cut = redis.client.call("CLIENT", "KILL", "TYPE", "pubsub");
        allBack = cut.then(() => until(async () => (await listeners()) === before));
        // The release is sent either together with the cut, before any subscriber can be back, or later.
        if (released === "when all are back") await allBack;
        await holder.release();
        await Promise.all(all);
        expect(served).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
      }
    }),
  );

  test("a queue that was lost with the server's data is rebuilt in the old order", async () => {
    const key = name();
    const holder = open(redis.url).claim(key);
    await acquireClaim(holder);
    const claims = Array.from({ length: 4 }, () => open(redis.url).claim(key));
    for (const claim of claims) expect(await claim.tryAcquire(deadlineIn())).toBeUndefined();
    const before = await redis.client.zrange(await queueOf(key), "0", "-1");
    await redis.client.flushall();
    await acquireClaim(open(redis.url).claim(key, { join: false }));
    for (const claim of claims.toReversed()) expect(await claim.tryAcquire(deadlineIn())).toBeUndefined();
    expect(await redis.client.zrange(await queueOf(key), "0", "-1")).toEqual(before);
  });

  test("a stale queue entry is released as soon as it is granted the lock", async () => {
    const key = name();
    const [holder, peer] = [open(redis.url).claim(key), open(redis.url)];
    await acquireClaim(holder);
    const ghost = peer.claim(key);
    expect(await ghost.tryAcquire(deadlineIn())).toBeUndefined();
    const [member = ""] = await redis.client.zrange(await queueOf(key), "0", "0");
    const queue = await queueOf(key);
    await ghost.release();
    // A delayed request that comes after the release would do this.
    await redis.client.zadd(queue, 1, member);
    const { eval: whole = 0, evalsha = 0 } = await sent(async () => {
      await holder.release();
      await until(async () => (await redis.client.exists(`dlock:${key}`)) === 0);
    });
    // Without a second release, the grant would only have expired.
    expect(whole + evalsha).toBe(2);
  });

  test("a grant that is confirmed is a hold like any other", async () => {
    const key = name();
    const [holder, waiter] = [open(redis.url).claim(key), open(redis.url).claim(key)];
    await acquireClaim(holder);
    expect(await waiter.tryAcquire(deadlineIn())).toBeUndefined();
    const turn = acquireClaim(waiter);
    await holder.release();
    const token = await turn;
    expect((await redis.client.get(`dlock:${key}`))?.split("|").slice(1)).toEqual([String(token)]);
  });

  test("a one-shot attempt does not join the queue, even if other claims of its process are queued", async () => {
    const [key, other] = [name(), name()];
    const holder = open(redis.url);
    await acquireClaim(holder.claim(key));
    await acquireClaim(holder.claim(other));
    const { claim } = open(redis.url);
    expect(await claim(other).tryAcquire(deadlineIn())).toBeUndefined();
    expect(await claim(key, { join: false }).tryAcquire(deadlineIn())).toBeUndefined();
    expect(await queueLength(key)()).toBe(0);
  });

  test("an expired lock goes to the head of the queue, whichever claim retries first", async () => {
    for (const newcomer of [{ join: false }, { order: "none" }, {}] as const) {
      const key = name();
      await acquireClaim(open(redis.url).claim(key, { ttl: 60_000 }));
      const waiter = open(redis.url).claim(key);
      expect(await waiter.tryAcquire(deadlineIn())).toBeUndefined();
      await redis.client.pexpire(`dlock:${key}`, 1);
      await until(async () => (await redis.client.exists(`dlock:${key}`)) === 0);
      const options = "order" in newcomer ? { order: newcomer.order } : {};
      const request = "join" in newcomer ? { join: newcomer.join } : {};
      expect(await open(redis.url, options).claim(key, request).tryAcquire(deadlineIn())).toBeUndefined();
      expect(await waiter.tryAcquire(deadlineIn())).toBeTypeOf("bigint");
    }
  });

  test(
    "when the head of the queue takes an expired lock, the next waiter notices when that hold expires too",
    paced(async (pace) => {
      const key = name();
      await acquireClaim(open(redis.url).claim(key, { ttl: pace * 300 }));
      const [head, next] = [open(redis.url).claim(key, { ttl: pace * 400 }), open(redis.url).claim(key)];
      expect(await head.tryAcquire(deadlineIn())).toBeUndefined();
      const turn = acquireClaim(next);
      await until(async () => (await queueLength(key)()) === 2);
      await acquireClaim(head);
      assertFasterThan(await took(turn), pace * 1_000);
    }),
  );

  test(
    "when the head of the queue leaves, the next waiter notices that the lock has expired",
    paced(async (pace) => {
      const key = name();
      await acquireClaim(open(redis.url).claim(key, { ttl: pace * 400 }));
      const [head, next] = [open(redis.url).claim(key), open(redis.url).claim(key)];
      expect(await head.tryAcquire(deadlineIn())).toBeUndefined();
      const turn = acquireClaim(next);
      await until(async () => (await queueLength(key)()) === 2);
      await head.release();
      assertFasterThan(await took(turn), pace * 700);
    }),
  );

  test(
    "when the first in the queue leaves and the next one is dead, the one behind it watches",
    paced(async (pace) => {
      const key = name();
      await acquireClaim(open(redis.url).claim(key, { ttl: pace * 400 }));
      const [head, dead, next] = [open(redis.url).claim(key), open(redis.url), open(redis.url).claim(key)];
      for (const one of [head, dead.claim(key)]) expect(await one.tryAcquire(deadlineIn())).toBeUndefined();
      const turn = acquireClaim(next);
      await until(async () => (await queueLength(key)()) === 3);
      await die(dead.provider);
      await head.release();
      assertFasterThan(await took(turn), pace * 1_500);
    }),
  );

  test("when a writer leaves and the next one is dead, the readers behind them enter", async () => {
    const key = name();
    const reader = { mode: "shared" } as const;
    await acquireClaim(open(redis.url).claim(key, reader));
    const [head, dead, next] = [open(redis.url).claim(key), open(redis.url), open(redis.url).claim(key, reader)];
    for (const one of [head, dead.claim(key)]) expect(await one.tryAcquire(deadlineIn())).toBeUndefined();
    const turn = acquireClaim(next);
    await until(async () => (await queueLength(key)()) === 3);
    await die(dead.provider);
    await head.release();
    assertFasterThan(await took(turn), 1_000);
  });
});

describe("order: none", () => {
  test("is served without a queue", async () => {
    const key = name();
    const peers = Array.from({ length: 4 }, () => open(redis.url, { order: "none" }));
    expect(peers[0]?.provider.guarantees).toMatchObject({ order: "none", waiting: "poll" });
    const locks = await Promise.all(peers.map(({ provider }) => createLocks(provider)));
    let inside = 0;
    const section = async () => {
      assertNoOverlap(++inside);
      expect(await queueLength(key)()).toBe(0);
      inside--;
    };
    await Promise.all(locks.flatMap((one) => [1, 2, 3].map(() => one.withLock(key, section))));
  });

  test("joins the queue where others wait in one, and is served in its order", async () => {
    const key = name();
    const fair = open(redis.url);
    const holder = fair.claim(key);
    await acquireClaim(holder);
    const before = fair.claim(key);
    expect(await before.tryAcquire(deadlineIn())).toBeUndefined();
    const barger = open(redis.url, { order: "none" }).claim(key);
    expect(await barger.tryAcquire(deadlineIn())).toBeUndefined();
    const after = fair.claim(key);
    expect(await after.tryAcquire(deadlineIn())).toBeUndefined();
    await holder.release();
    expect(await barger.tryAcquire(deadlineIn())).toBeUndefined();
    await acquireClaim(before);
    await before.release();
    expect(await after.tryAcquire(deadlineIn())).toBeUndefined();
    await acquireClaim(barger);
    await barger.release();
    await acquireClaim(after);
  });
});

describe("a user without channel permissions", () => {
  for (const permissions of ["resetchannels", "allchannels -publish", "allchannels -subscribe"]) {
    test(`polls and is warned once (${permissions})`, async () => {
      await redis.client.acl("SETUSER", "mute", "reset", "on", ">secret", "~*", "+@all", ...permissions.split(" "));
      const url = redis.url.replace("//", "//mute:secret@");
      const key = name();
      const [holder, waiter] = [open(url), open(url)];
      const held = holder.claim(key);
      await acquireClaim(held);
      const claims = [waiter.claim(key), waiter.claim(key), open(url).claim(key)];
      const served: number[] = [];
      const turns = [];
      for (const [place, claim] of claims.entries()) {
        expect(await claim.tryAcquire(deadlineIn())).toBeUndefined();
        const serve = async () => {
          await acquireClaim(claim);
          served.push(place);
          await claim.release();
        };
        turns.push(serve());
      }
      await held.release();
      assertFasterThan(await took(Promise.all(turns)), 1_500);
      expect(served).toEqual([0, 1, 2]);
      expect(waiter.notices.map(({ code }) => code)).toEqual(["NO_CHANNEL"]);
      expect(JSON.stringify(waiter.notices)).not.toContain("secret");
    });
  }
});

test.each(["allchannels", "resetchannels"])(
  "the permissions in the manual are enough when new users have %s",
  async (channels) => {
    // Before Redis 7 it was the other one.
    await redis.client.config("SET", "acl-pubsub-default", channels);
    const text = await readFile(new URL("../../../../docs/redis.md", import.meta.url), "utf8");
    const [, permissions = ""] = /ACL SETUSER app on >… ([^`]*)```/.exec(text) ?? [];
    await redis.client.acl("SETUSER", "app", "reset", "on", ">secret", ...permissions.trim().split(/\s+/));
    const url = redis.url.replace("//", "//app:secret@");
    const [here, there] = [open(url), open(url)];
    const key = name();
    const [holder, waiter] = [here.claim(key), there.claim(key)];
    const token = await acquireClaim(holder);
    expect(await (holder as LeaseClaim).renew(20_000)).toBe(true);
    const turn = acquireClaim(waiter);
    await until(async () => (await here.provider.inspect(key)).waiters.length === 1);
    await holder.release();
    expect(await turn).toBeGreaterThan(token);
    const reader = await waiter.downgrade?.();
    const beside = here.claim(key, { mode: "shared" });
    await acquireClaim(beside);
    expect([reader, await (beside as LeaseClaim).renew(20_000)]).toEqual([true, true]);
    expect((await here.provider.inspect(key)).holders).toHaveLength(2);
    await beside.release();
    expect(await here.provider.forceRelease(key)).toBe(true);
    expect([...here.notices, ...there.notices]).toEqual([]);
  },
);

test("a holder that may not publish can still release, and the queue keeps moving", async () => {
  await redis.client.acl("SETUSER", "mute", "reset", "on", ">secret", "~*", "+@all", "resetchannels");
  const key = name();
  const holder = open(redis.url.replace("//", "//mute:secret@")).claim(key);
  await acquireClaim(holder);
  const waiter = open(redis.url).claim(key);
  expect(await waiter.tryAcquire(deadlineIn())).toBeUndefined();
  // A polling waiter would take the lock before the test sees it free, so it only retries afterwards.
  const turn = waiter.waitTurn?.(AbortSignal.timeout(10_000));
  await holder.release();
  expect(await redis.client.exists(`dlock:${key}`)).toBe(0);
  expect(await queueLength(key)()).toBe(1);
  assertFasterThan(await took(Promise.resolve(turn).then(() => acquireClaim(waiter))), 5_500);
});

test("a dead waiter does not block claims that may not publish, and a live waiter finds its grant", async () => {
  await redis.client.acl("SETUSER", "mute", "reset", "on", ">secret", "~*", "+@all", "resetchannels");
  const mute = open(redis.url.replace("//", "//mute:secret@"));
  const key = name();
  const [holder, dead, living] = [open(redis.url), open(redis.url), open(redis.url)];
  const held = holder.claim(key, { ttl: 300 });
  await acquireClaim(held);
  for (const { claim } of [dead, living]) expect(await claim(key).tryAcquire(deadlineIn())).toBeUndefined();
  await dead.provider.close();
  await until(async () => (await redis.client.exists(`dlock:${key}`)) === 0);
  const claim = mute.claim(key);
  // The claims before it come first, as long as they may be alive.
  expect(await claim.tryAcquire(deadlineIn())).toBeUndefined();
  assertFasterThan(await took(acquireClaim(claim)), 15_000);
});

test("readers behind an expired writer enter together, whichever of them retries first", async () => {
  const { claim } = open(redis.url);
  const key = name();
  await claim(key, { ttl: 200 }).tryAcquire(deadlineIn());
  const [first, second] = [1, 2].map(() => claim(key, { mode: "shared" })) as [Claim, Claim];
  for (const reader of [first, second]) expect(await reader.tryAcquire(deadlineIn())).toBeUndefined();
  const notified = second.waitTurn?.(AbortSignal.timeout(10_000));
  await sleep(250);
  expect(await first.tryAcquire(deadlineIn())).toBeTypeOf("bigint");
  assertFasterThan(await took(Promise.resolve(notified)), 1_000);
  expect(await second.tryAcquire(deadlineIn())).toBeTypeOf("bigint");
  await Promise.all([first.release(), second.release()]);
});

test("a reader that died is not shown any more while others read, and a claim that waits for them raises no token", async () => {
  const { claim, provider } = open(redis.url);
  const key = name();
  const [reader, writer] = [claim(key, { mode: "shared" }), claim(key)];
  const token = await acquireClaim(reader);
  await acquireClaim(claim(key, { mode: "shared", ttl: 100 }));
  expect((await provider.inspect(key)).holders).toHaveLength(2);
  expect(await writer.tryAcquire(deadlineIn())).toBeUndefined();
  expect(await writer.raise?.(token + 10n ** 9n)).toBe(false);
  expect(await reader.raise?.(token + 10n ** 9n)).toBe(true);
  await sleep(120);
  expect((await provider.inspect(key)).holders.map(({ fencingToken }) => fencingToken)).toEqual([token]);
  await Promise.all([writer.release(), reader.release()]);
});

test("a writer that died while it waited does not block readers while others read, and a living one behind it does", async () => {
  const [here, there] = [open(redis.url), open(redis.url)];
  const key = name();
  const [first, second, third] = [1, 2, 3].map(() => here.claim(key, { mode: "shared" })) as [Claim, Claim, Claim];
  const leaver = here.claim(key, { mode: "shared" });
  await acquireClaim(leaver);
  const token = await acquireClaim(first);
  const [dead] = (await queuedProcesses(key, 1)) as [Holder];
  const passing = () => here.claim(key, { mode: "shared", join: false });
  expect(await passing().tryAcquire(deadlineIn())).toBeUndefined();
  const before = await listeners();
  await dead.kill();
  await until(async () => (await listeners()) < before);
  await leaver.release();
  expect(await first.tryAcquire(deadlineIn())).toBe(token);
  await acquireClaim(second, 8_000);
  const last = passing();
  expect(await last.tryAcquire(deadlineIn())).toBeTypeOf("bigint");
  const writer = there.claim(key);
  expect(await writer.tryAcquire(deadlineIn())).toBeUndefined();
  expect(await third.tryAcquire(deadlineIn())).toBeUndefined();
  for (const reader of [first, second, last]) await reader.release();
  await acquireClaim(writer, 2_000);
  await Promise.all([writer.release(), third.release()]);
});

test("a process that waited exits as soon as it has closed", async () => {
  const program = `
    import { createLocks } from "@dlock/core";
    const [mine, theirs] = [await createLocks(process.argv[1]), await createLocks(process.argv[1])];
    const holder = await theirs.acquire("exit");
    const waiter = mine.acquire("exit");
    setTimeout(() => holder.release(), 50);
    await (await waiter).release();
    await Promise.all([mine.close(), theirs.close()]);
    const since = performance.now();
    process.on("exit", () => console.log(performance.now() - since));`;
  const args = ["--input-type=module", "-e", program, redis.url];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: import.meta.dirname });
  assertFasterThan(Number(stdout), 1_000);
});

test("new waiters join at the back, even after the server's clock was set back", async () => {
  const key = name();
  const { claim } = open(redis.url);
  const holder = claim(key);
  await acquireClaim(holder);
  const first = claim(key);
  expect(await first.tryAcquire(deadlineIn())).toBeUndefined();
  const queue = await queueOf(key);
  const [member = ""] = await redis.client.zrange(queue, "0", "0");
  // This claim joined while the clock was a minute ahead.
  await redis.client.zincrby(queue, "60000000", member);
  const second = claim(key);
  expect(await second.tryAcquire(deadlineIn())).toBeUndefined();
  expect(await redis.client.zrank(queue, member)).toBe(0);
  await holder.release();
  await acquireClaim(first);
  expect(await second.tryAcquire(deadlineIn())).toBeUndefined();
});

describe("a lock of another library on the same key", () => {
  const plain = async (key: string, token: string, ttl = 10_000) => redis.client.set(key, token, "PX", ttl, "NX");

  test.each([
    ["fifo", ["OTHER_LIBRARY"]],
    ["none", []],
  ] as const)("with order %s, a waiter warns that it may starve: %j", async (order, codes) => {
    const key = name();
    const { claim, notices } = open(redis.url, { namespace: "", order });
    await plain(key, "theirs");
    const ours = claim(key);
    for (let tries = 0; tries < 2; tries++) await ours.tryAcquire(deadlineIn());
    expect(notices.map(({ code }) => code)).toEqual(codes);
    await ours.release();
  });

  test("excludes ours, and ours excludes it", async () => {
    const key = name();
    const { claim, provider } = open(redis.url, { namespace: "" });
    expect(await plain(key, "theirs")).toBe("OK");
    const ours = claim(key);
    expect(await ours.tryAcquire(deadlineIn())).toBeUndefined();
    expect((await provider.inspect(key)).holders).toMatchObject([{ owner: "(another library)", fencingToken: 0n }]);
    expect(JSON.stringify((await provider.inspect(key)).holders.map(({ owner }) => owner))).not.toContain("theirs");
    // The other library sends no notification, so the claim polls. The fallback timer would make two attempts at most.
    const attempts = vi.spyOn(ours, "tryAcquire");
    const turn = acquireClaim(ours);
    await until(() => attempts.mock.calls.length >= 10, 4_000);
    await redis.client.del(key);
    await turn;
    expect(await plain(key, "theirs")).toBeNull();
    await ours.release();
    expect(await plain(key, "theirs")).toBe("OK");
  });

  test("does not starve our claims, and is not starved while our queue is sometimes empty", async () => {
    const key = name();
    const end = performance.now() + 60_000;
    let [theirs, ours] = [0, 0];
    const shouldContinue = () => (theirs < 20 || ours < 20) && performance.now() < end;
    const foreign = async (token: string) => {
      while (shouldContinue()) {
        if ((await plain(key, token)) === "OK") {
          theirs++;
          await sleep(1);
          await redis.client.del(key);
        }
        await sleep(5);
      }
    };
    const locks = await Promise.all([1, 2, 3, 4].map(() => createLocks(open(redis.url, { namespace: "" }).provider)));
    // In rounds, between which the queue is empty. On a busy machine, four independent clients never leave it empty.
    const own = async () => {
      while (shouldContinue()) {
        await Promise.all(locks.map((one) => one.withLock(key, () => sleep(1))));
        ours += locks.length;
        await sleep(10);
      }
    };
    await Promise.all([...["a", "b", "c", "d"].map(foreign), own()]);
    expect([theirs >= 20, ours >= 20]).toEqual([true, true]);
  });
});
