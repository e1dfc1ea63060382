import { createLocks, LockBackendError, type LockProvider } from "@dlock/core";
import type { Claim } from "@dlock/core/adapter";
import { observe, route } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { expect, onTestFinished, test } from "vitest";
import { never, sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

type Reply = Promise<bigint | undefined>;
/** Stands between the server's reply to a follower and the client. */
type Fault = (key: string, token: bigint | undefined) => Reply;

const keys = ["a", "b", "c", "d"];

/** The memory backend with `tryAfter`, at the end of a link with a round trip of 20 ms that keeps the order. */
function withChains(server: LockProvider, log: string[], fault?: Fault): LockProvider {
  const holders = new WeakSet<Claim>();
  let queue: Promise<unknown> = Promise.resolve();
  const send = <Result>(entry: string, run: () => Promise<Result>): Promise<Result> => {
    log.push(entry);
    const result = Promise.allSettled([queue, sleep(10)]).then(run);
    queue = result;
    return result.finally(() => sleep(10));
  };
  return {
    ...server,
    claim(request) {
      const { key } = request;
      const inner = server.claim(request);
      const take = async (deadline: number): Reply => {
        const token = await inner.tryAcquire(deadline);
        if (token !== undefined) holders.add(claim);
        return token;
      };
      const claim: Claim = {
        tryAcquire: (deadline) => send(`try ${key}`, () => take(deadline)),
        tryAfter: (previous, deadline) =>
          send(`follow ${key}`, async () => (holders.has(previous) ? take(deadline) : undefined)).then(
            (token) => fault?.(key, token) ?? token,
          ),
        waitTurn: (signal) => inner.waitTurn!(signal),
        renew: (ttl) => inner.renew!(ttl),
        release: () => send(`release ${key}`, () => (holders.delete(claim), inner.release())),
      };
      return claim;
    },
  };
}

async function setUp(fault?: Fault, wrap = (provider: LockProvider) => provider) {
  const [server, log] = [memoryProvider(), [] as string[]];
  const [locks, other] = [await createLocks(wrap(withChains(server, log, fault))), await createLocks(server)];
  onTestFinished(async () => void (await Promise.all([locks.close(), other.close()])));
  const heldKeys = async () => (await Array.fromAsync(other.list("*"))).map(({ key }) => key).toSorted();
  return { locks, other, log, heldKeys };
}

const faultAt =
  (faultyKey: string, reply: (token: bigint | undefined) => Reply): Fault =>
  async (key, token) =>
    key === faultyKey ? reply(token) : token;

test.each([
  ["a provider", undefined],
  ["an observed provider", (provider: LockProvider) => observe(provider, () => {})],
])("on %s, a set takes its free keys in one round trip, and reports them in order", async (_, wrap) => {
  const { locks, log } = await setUp(undefined, wrap);
  const acquired: string[] = [];
  locks.on("acquired", ({ key }) => acquired.push(key));
  const startedAt = Date.now();
  await using set = await locks.acquireAll(keys.toReversed());
  expect(Date.now() - startedAt).toBeLessThan(40);
  expect(log).toEqual(["try a", "follow b", "follow c", "follow d"]);
  expect([acquired, set.locks.map(({ key }) => key)]).toEqual([keys, keys]);
});

test("a set that waits for a key holds no later one, and releases no refused follower", async () => {
  const { locks, other, log, heldKeys } = await setUp();
  const blocker = await other.acquire("b");
  const call = locks.acquireAll(keys);
  await sleep(100);
  expect(await heldKeys()).toEqual(["a", "b"]);
  await blocker.release();
  await using _ = await call;
  expect(log.slice(4)).toEqual(["try b", "follow c", "follow d", "try b", "try c", "follow d"]);
});

test("a chain ends before a key that the process holds, and before another backend", async () => {
  const { locks, log } = await setUp(undefined, (provider) =>
    route({ routes: { d: memoryProvider() }, default: provider }),
  );
  await locks.withLock("b", async () => {
    await using _ = await locks.acquireAll(keys, { reentrant: true });
    expect(log).toEqual(["try b", "try a", "try c"]);
  });
});

test("a set of contended keys sends a bounded number of followers", async () => {
  const { locks, log } = await setUp(async () => Promise.reject(new LockBackendError("down", { retryable: true })));
  await using _ = await locks.acquireAll(Array.from({ length: 100 }, (_key, index) => `k${index}`));
  expect(log.filter((entry) => entry.startsWith("follow")).length).toBeLessThan(256);
});

test("a follower whose reply is lost is reported, and released with those behind it, and the set succeeds", async () => {
  const lose = () => Promise.reject(new LockBackendError("the connection was closed", { retryable: true }));
  const { locks, log, heldKeys } = await setUp(faultAt("c", lose));
  const failed: string[] = [];
  locks.on("backendFailed", ({ key }) => failed.push(key));
  const set = await locks.acquireAll(keys);
  expect(failed).toEqual(["c"]);
  expect(log.slice(4, 7)).toEqual(["release d", "release c", "try c"]);
  expect(await set.release()).toBe(true);
  expect(await heldKeys()).toEqual([]);
});

test("a grant that arrives after half of its lease is not used", async () => {
  const { locks, log } = await setUp(faultAt("d", (token) => sleep(700).then(() => token)));
  await using set = await locks.acquireAll(keys, { ttl: 1_000 });
  expect(log.slice(4)).toEqual(["release d", "try d"]);
  set.throwIfLost(500);
});

test.each([2_000, Number.POSITIVE_INFINITY])(
  "with a waitTimeout of %d, a set whose follower gets no reply reports an outage, and keeps no key",
  async (waitTimeout) => {
    const { locks, heldKeys } = await setUp(faultAt("c", never));
    await expect(locks.acquireAll(keys, { waitTimeout })).rejects.toMatchObject({ code: "LOCK_BACKEND", key: "c" });
    await sleep(20);
    expect(await heldKeys()).toEqual([]);
  },
);

test("a set that is aborted between two keys has released its followers when it rejects", async () => {
  const { locks, heldKeys } = await setUp();
  const stop = new AbortController();
  locks.on("acquired", () => stop.abort());
  await expect(locks.acquireAll(keys, { signal: stop.signal })).rejects.toMatchObject({ name: "AbortError" });
  expect(await heldKeys()).toEqual([]);
});

test("a set that is aborted before its first reply has released its followers when it rejects", async () => {
  const { locks, heldKeys } = await setUp();
  const stop = new AbortController();
  const call = locks.acquireAll(keys, { signal: stop.signal });
  await sleep(15);
  expect(await heldKeys()).toEqual(keys);
  stop.abort();
  await expect(call).rejects.toMatchObject({ name: "AbortError" });
  expect(await heldKeys()).toEqual([]);
});

test("close leaves no follower behind", async () => {
  const { locks, heldKeys } = await setUp();
  const call = locks.acquireAll(keys).catch((error: unknown) => error);
  await sleep(15);
  await locks.close();
  expect([await call, await heldKeys()]).toMatchObject([{ code: "LOCK_CLOSED" }, []]);
});
