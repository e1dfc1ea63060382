import { inspect } from "node:util";
import { createLocks, type LockBackendError } from "@dlock/core";
import { type Claim, type ClaimRequest } from "@dlock/core/adapter";
import { createProvider, redisQuorum, type RedisQuorumOptions } from "@dlock/redis";
import { startRedisQuorum } from "@dlock/testbed";
import {
  allowBackendError,
  assertFasterThan,
  deadlineIn,
  name,
  paced,
  sleep,
  took,
  until,
  within,
} from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { lockKeysOf } from "../../src/client/keys/lock-keys.js";

const group = await startRedisQuorum(5, { appendonly: "no" });
afterAll(() => group.stop());

const server = (n: number) => group.nodes[n]!.server; // there are five
const address = (n: number) => `${group.nodes[n]!.host}:${group.nodes[n]!.port}`;
const kill = (...nodes: number[]) => {
  for (const n of nodes) onTestFinished(() => server(n).restart({ keepData: false }));
  return Promise.all(nodes.map((n) => server(n).kill()));
};
const pause = (...nodes: number[]) => Promise.all(nodes.map((n) => server(n).pause()));
const resume = async (...nodes: number[]) => void (await Promise.all(nodes.map((n) => server(n).resume())));
const holders = async (key: string) => {
  const values = await Promise.all(group.nodes.map(({ client }) => client.get(`dlock:${key}`).catch(() => null)));
  return values.map((value) => value !== null);
};

function open(options?: RedisQuorumOptions) {
  const provider = redisQuorum({ url: group.url }, options);
  onTestFinished(() => provider.close?.());
  return provider;
}

function claimOf(provider: ReturnType<typeof open>, key: string, request: Partial<ClaimRequest> = {}): Claim {
  const claim = provider.claim({
    id: crypto.randomUUID(),
    owner: "test",
    ttl: 2_000,
    mode: "exclusive",
    limit: 1,
    join: false,
    key,
    ...request,
  });
  onTestFinished(() => claim.release().catch(() => {}));
  return claim;
}

describe("with two of five servers", () => {
  test(
    "killed, locks are acquired, renewed and released as before",
    paced(async (pace) => {
      const [locks, others] = [await createLocks(open()), await createLocks(open())];
      await locks.withLock(name(), async () => {});
      await kill(1, 3);
      const key = name();
      // Connect first, so that the lease does not have to outlast the connection attempts.
      await others.withLock(name(), async () => {});
      const lock = await locks.acquire(key, { ttl: pace * 1_200 });
      expect(await others.tryAcquire(key)).toBeUndefined();
      await sleep(pace * 2_000);
      lock.throwIfLost();
      expect(await lock.release()).toBe(true);
      const next = await others.acquire(key, { waitTimeout: pace * 2_000 });
      expect(next.fencingToken).toBeGreaterThan(lock.fencingToken);
      expect(await next.release()).toBe(true);
    }),
  );

  test("paused, a lock does not wait for their replies", async () => {
    const locks = await createLocks(open({ memberTimeout: 60_000 }));
    await locks.withLock(name(), async () => {});
    onTestFinished(() => resume(0, 4));
    await pause(0, 4);
    for (let round = 0; round < 5; round++) {
      const lock = await within(2_000, locks.acquire(name()));
      expect(await within(2_000, lock.release())).toBe(true);
    }
  });
});

describe("with three of five servers", () => {
  test("killed, a lock is refused within the time limit by an error that names them", async () => {
    const locks = await createLocks(open(), { backendTimeout: 1_500 });
    await locks.withLock(name(), async () => {});
    await kill(0, 2, 3);
    const key = name();
    const once = locks.tryAcquire(key).then(
      () => expect.unreachable(),
      (error: LockBackendError) => error,
    );
    assertFasterThan(await took(once), 1_200);
    const error = await once;
    expect(error).toMatchObject({ code: "LOCK_BACKEND", retryable: true });
    expect(error.message).toContain(`2 of 5 members answered about "${key}", 3 are needed; no answer from`);
    for (const n of [0, 2, 3]) expect(error.message).toContain(`${address(n)} (`);
    for (const n of [1, 4]) expect(error.message).not.toContain(address(n));
    const waiting = locks.acquire(key, { waitTimeout: 10_000 }).then(
      () => expect.unreachable(),
      (reason: Error) => reason,
    );
    assertFasterThan(await took(waiting), 1_500 + 500);
    expect((await waiting).cause).toMatchObject({ message: expect.stringContaining(address(2)) });
    await until(async () => (await holders(key)).every((held) => !held));
  });

  test("killed while a lock is held, its holder learns of the loss within the ttl", async () => {
    const locks = await createLocks(open());
    const lock = await locks.acquire(name(), { ttl: 900 });
    const notified = new Promise((resolve) => lock.signal.addEventListener("abort", resolve));
    await kill(0, 1, 2);
    assertFasterThan(await took(notified), 900 + 200);
    expect(await lock.release()).toBe(false);
  });

  test("paused, waiters are served when they resume", async () => {
    const locks = await createLocks(open());
    await locks.withLock(name(), async () => {});
    onTestFinished(() => resume(0, 1, 2));
    await pause(0, 1, 2);
    const waiting = locks.acquire(name());
    await sleep(700);
    await resume(0, 1, 2);
    expect(await (await waiting).release()).toBe(true);
  });
});

test("a paused server that later executes an old request does no harm", async () => {
  const [first, second] = [open(), open()];
  const key = name();
  await claimOf(first, name()).tryAcquire(deadlineIn());
  await claimOf(second, name()).tryAcquire(deadlineIn());
  onTestFinished(() => resume(3, 4));
  await pause(3, 4);
  const early = claimOf(first, key, { ttl: 1_000 });
  const token = await early.tryAcquire(deadlineIn());
  expect(token).toBeTypeOf("bigint");
  await early.release();
  const holder = claimOf(second, key, { ttl: 5_000 });
  const later = await holder.tryAcquire(deadlineIn());
  expect(later).toBeGreaterThan(token ?? 0n);
  await sleep(1_000);
  await resume(3, 4);
  await sleep(300);
  // The first holder's requests have now been executed without effect, so only the second holder has keys.
  expect(await holders(key)).toEqual([true, true, true, false, false]);
  expect(await holder.tryAcquire(deadlineIn())).toBe(later);
  const stranger = claimOf(first, key);
  expect(await stranger.tryAcquire(deadlineIn())).toBeUndefined();
  await holder.release();
  expect(await stranger.tryAcquire(deadlineIn())).toBeGreaterThan(later ?? 0n);
});

describe("servers that grant a lock long after the majority", () => {
  const ttl = 60_000;
  const tokensAt = (key: string) =>
    Promise.all([3, 4].map((n) => group.nodes[n]!.client.get(lockKeysOf(`dlock:${key}`).counter)));

  /** Resolves with a hold whose requests wait at two paused servers, and with a wait for those servers to grant it. */
  async function heldByThree() {
    const provider = open({ memberTimeout: 30_000 });
    const [locks, key] = [await createLocks(provider, { ttl, backendTimeout: 30_000 }), name()];
    // Until all five are connected and have given a token.
    await until(() => locks.withLock(key, async () => (await holders(key)).every(Boolean)));
    await until(async () => !(await holders(key)).includes(true));
    const before = await tokensAt(key);
    onTestFinished(() => resume(3, 4));
    await pause(3, 4);
    const since = performance.now();
    const lock = await locks.acquire(key);
    const graceMs = performance.now() - since + 5;
    const granted = async () => {
      // In steps: after a blocked event loop, the timers of the quorum still come first.
      for (const ms of [graceMs, 10, 10, 10, 10]) await sleep(ms);
      await resume(3, 4);
      await until(async () => (await tokensAt(key)).every((token, at) => token !== before[at]));
    };
    return { provider, locks, key, lock, granted };
  }

  test("join the hold", async () => {
    const { key, lock, granted } = await heldByThree();
    await granted();
    for (const { client } of group.nodes.slice(0, 2)) await client.del(`dlock:${key}`);
    await lock.extend();
    expect(await lock.release()).toBe(true);
  });

  test("keep nothing of a process that has closed before", async () => {
    const { provider, locks, key, granted } = await heldByThree();
    await locks.close();
    await provider.close?.();
    await granted();
    await until(async () => !(await holders(key)).includes(true));
  });
});

describe("when a server that forgets its locks restarts", () => {
  const ttl = 2_500;

  /** Resolves with a hold on servers 0 to 2 only, and with a second claim that was refused. */
  async function holdOfThree(pace = 1) {
    const key = name();
    const [first, second] = [open(), open()];
    for (const provider of [first, second]) await claimOf(provider, name()).tryAcquire(deadlineIn());
    const holder = claimOf(first, key, { ttl: pace * ttl });
    const sentAt = performance.now();
    expect(await holder.tryAcquire(deadlineIn())).toBeTypeOf("bigint");
    await until(async () => (await holders(key)).every(Boolean));
    for (const { client } of group.nodes.slice(3)) await client.del(`dlock:${key}`);
    const rival = claimOf(second, key, { ttl: pace * ttl });
    expect(await rival.tryAcquire(deadlineIn())).toBeUndefined();
    return { key, holder, rival, end: sentAt + pace * ttl };
  }

  const atOnce = async (pace: number) => {
    const { rival, end } = await holdOfThree(pace);
    await server(2).restart({ keepData: false });
    const token = await rival.tryAcquire(deadlineIn(500));
    // Otherwise the lease could have expired, and the test would prove nothing.
    assertFasterThan(performance.now() - end + pace * ttl, pace * ttl * 0.9);
    expect(token).toBeUndefined();
  };
  test("immediately, the members that still hold the lock keep a second claim out", paced(atOnce));

  test(
    "after the longest ttl, the second claim gets the lock only then",
    paced(async (pace) => {
      const { holder, rival, end } = await holdOfThree(pace);
      await kill(2);
      // An attempt may take its full 300 ms, and must finish before the hold expires.
      while (performance.now() < end - 400) {
        expect(await rival.tryAcquire(deadlineIn(300)).catch(allowBackendError)).toBeUndefined();
        await sleep(20);
      }
      await sleep(end - performance.now());
      await server(2).restart({ keepData: false });
      expect(await holder.renew?.(pace * ttl)).toBe(false);
      await until(async () => (await rival.tryAcquire(deadlineIn())) !== undefined);
    }),
  );

  test(
    "one after the other with that delay, a long hold survives all of them",
    paced(async (pace) => {
      const locks = await createLocks(open());
      const rival = await createLocks(open());
      const key = name();
      const short = pace * 1_200;
      const lock = await locks.acquire(key, { ttl: short });
      for (let n = 0; n < 5; n++) {
        await server(n).kill();
        await sleep(short);
        await server(n).restart({ keepData: false });
        // Renewals take part of it again.
        await until(async () => (await holders(key))[n] === true);
        expect(await rival.tryAcquire(key)).toBeUndefined();
        lock.throwIfLost();
      }
      expect(await lock.release()).toBe(true);
    }),
  );
});

test("a quorum that lost a minority's data still issues larger tokens", async () => {
  const locks = await createLocks(open());
  const key = name();
  let last = 0n;
  for (let n = 0; n < 5; n++) {
    const token = await locks.withLock(key, async (lock) => lock.fencingToken);
    expect(token).toBeGreaterThan(last);
    last = token;
    await server(n).restart({ keepData: false });
  }
});

describe("the URL", () => {
  const emit = () => {};
  const create = (url: string, beside: object = {}) => createProvider({ url, ...beside }, { emit });

  test("opens a quorum, with options in its query or beside it", async () => {
    await using locks = await createLocks(`${group.url}?namespace=q:&memberTimeout=500`);
    const key = name();
    await locks.withLock(key, async () => {
      const values = await Promise.all(group.nodes.map(({ client }) => client.get(`q:${key}`)));
      expect(values.filter((value) => value !== null).length).toBeGreaterThanOrEqual(3);
    });
    expect(locks.guarantees).toMatchObject({ exclusion: "quorum", order: "none", waiting: "poll" });
    await locks.close();
    const other = create(group.url, { namespace: "q:", memberTimeout: 500 });
    await other.connect?.();
    await other.close?.();
  });

  test("refuses a URL that is not a quorum", () => {
    expect(() => create("redis+quorum://a,b")).toThrow(/three different servers/);
    expect(() => create("redis+quorum://a,b,b")).toThrow(/three different servers/);
    expect(() => create("redis+quorum://a,b,c/name")).toThrow(/number of a database/);
    expect(() => create("redis+quorum://a,b,c?order=fifo")).toThrow(/order/);
    expect(() => create("redis+quorum://a,b,c", { replicas: 1 })).toThrow(/replicas/);
    expect(() => create("redis+quorum://a,b,c?memberTimeout=soon")).toThrow(/memberTimeout/);
    expect(() => create("redis://a,b,c")).toThrow(/redis\+quorum:/);
  });

  test("keeps its password out of errors", async () => {
    const provider = redisQuorum({ url: "redis+quorum://:hunter2@127.0.0.1:1,127.0.0.1:2,127.0.0.1:3" });
    const failed = await provider.connect?.().catch((error: unknown) => inspect(error, { depth: 10 }));
    expect(failed).toContain("127.0.0.1:2");
    expect(failed).not.toContain("hunter2");
    await provider.close?.();
  });
});
