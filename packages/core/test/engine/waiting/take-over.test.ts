import { AsyncLocalStorage } from "node:async_hooks";
import { createLocks, type Lock, LockBackendError, type LockProvider, type Locks } from "@dlock/core";
import type { Claim, LeaseClaim } from "@dlock/core/adapter";
import { observe } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { striped } from "@dlock/core/recipes";
import { expect, onTestFinished, test } from "vitest";
import { never, sleep, stall, useVirtualTime } from "../../support.js";

useVirtualTime();

type Reply = Promise<bigint | undefined>;
/** Stands between a take-over and the server, to which `send` delivers it. */
type Link = (send: () => Reply) => Reply;

const roundTrip: Link = async (send) => {
  await sleep(1);
  const token = await send();
  await sleep(1);
  return token;
};

/** The memory backend with take-overs, each of which moves the hold through a ticket. */
function withTakeOvers(server: LockProvider, link: Link, log: string[]): LockProvider {
  const ownClaims = new WeakSet<Claim>();
  return {
    ...server,
    claim(request) {
      const heir = server.claim(request) as LeaseClaim;
      ownClaims.add(heir);
      const { owner, ttl } = request;
      const move = async (holder: Claim, deadline: number): Reply => {
        if (!ownClaims.has(holder)) return undefined;
        const ticket = crypto.randomUUID().replaceAll("-", "");
        if ((await holder.transfer!({ toTicket: ticket, owner, ttl }, deadline)) === undefined) return undefined;
        return heir.transfer!({ fromTicket: ticket, owner, ttl }, deadline);
      };
      const takeOver = async (holder: Claim, deadline: number): Reply => {
        log.push("take-over");
        const token = await link(() => move(holder, deadline));
        // Without a reply, the holder's release reaches the server, and may find no hold.
        if (token !== undefined) Object.assign(holder, { release: async () => {} });
        return token;
      };
      return Object.assign(heir, { takeOver });
    },
  };
}

async function setUp(link: Link = roundTrip, wrap = (provider: LockProvider) => provider) {
  const [server, log] = [memoryProvider(), [] as string[]];
  const [busy, other] = [await createLocks(wrap(withTakeOvers(server, link, log))), await createLocks(server)];
  onTestFinished(async () => void (await Promise.all([busy.close(), other.close()])));
  return { server, log, busy, other, takeOvers: () => log.filter((entry) => entry === "take-over").length };
}

/** Call 0 takes a place alone. All others are waiting when call 1 takes the next place, so a turn begins with it. */
function callAll(
  locks: Locks,
  count: number,
  task: (index: number, lock: Lock) => unknown,
  options: (index: number) => object = () => ({}),
) {
  const outcomeOf = (index: number) =>
    locks
      .withLock("k", options(index), async (lock) => void (await task(index, lock)))
      .then(
        () => "ok",
        (error: { code?: string; name: string }) => (typeof error.code === "string" ? error.code : error.name),
      );
  return Promise.all(Array.from({ length: count }, (_, index) => outcomeOf(index)));
}

test("the calls of a turn run in order, in their own context, with their own token and a full lease", async () => {
  const { busy, other, takeOvers } = await setUp();
  const context = new AsyncLocalStorage<number>();
  const seen: { index: number | undefined; token: bigint; shown: bigint | undefined; certainFor: number }[] = [];
  const call = (index: number) =>
    context.run(index, () =>
      busy.withLock("k", { ttl: 1_000 }, async (lock) => {
        const [index, token, certainFor] = [context.getStore(), lock.fencingToken, lock.certainFor()];
        seen.push({ index, token, certainFor, shown: (await other.inspect("k")).holders[0]?.fencingToken });
        await sleep(10);
      }),
    );
  await Promise.all([0, 1, 2, 3, 4, 5, 6, 7, 8].map(call));
  expect(takeOvers()).toBe(4);
  expect(seen.map(({ index }) => index)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8]);
  for (const [index, { token, shown, certainFor }] of seen.entries()) {
    expect(token).toBeGreaterThan(seen[index - 1]?.token ?? 0n);
    expect(shown).toBe(token);
    expect(certainFor).toBeGreaterThan(seen[0]!.certainFor - 5);
  }
  expect(await other.inspect("k")).toMatchObject({ holders: [], waiters: [] });
});

test("a take-over is sent after one task has ended, and the next starts on its reply", async () => {
  const { busy, log } = await setUp(async (send) => {
    const token = await roundTrip(send);
    log.push("reply");
    return token;
  });
  await callAll(busy, 4, async (index) => {
    log.push(`${index}+`);
    await sleep(5);
    log.push(`${index}-`);
  });
  expect(log.join(" ")).toBe("0+ 0- 1+ 1- take-over reply 2+ 2- 3+ 3-");
});

test.each([
  ["eight calls", 40, 1, 8],
  ["half of the waiters", 7, 1, 3],
  ["100 ms", 40, 40, 3],
])("another process waits for one turn of at most %s", async (_, backlog, taskMs, expected) => {
  const { busy, other } = await setUp();
  const order: (number | "other")[] = [];
  let lone: Promise<unknown> | undefined;
  await callAll(busy, backlog, async (index) => {
    order.push(index);
    // This joins behind the place of call 1, and before the place that the busy process takes when call 1 starts.
    if (index === 0) lone = sleep(1).then(() => other.withLock("k", () => order.push("other")));
    await sleep(index === 0 ? 2 : taskMs);
  });
  await lone;
  expect(order.indexOf("other") - 1).toBe(expected);
});

test("no call overtakes an older call of another process, by a take-over or by inheriting a place", async () => {
  const { busy, other } = await setUp();
  const order: string[] = [];
  const calls: Promise<unknown>[] = [];
  const call = (locks: Locks, name: string) =>
    calls.push(locks.withLock("k", { detached: true }, () => (order.push(name), sleep(5))));
  for (const name of ["a", "b", "c", "d"]) call(busy, name);
  await sleep(2);
  // These make the turn of "b" long enough for calls that came after its place was taken.
  for (const name of ["e", "f", "g", "h", "i", "j"]) call(busy, name);
  await sleep(1);
  call(other, "other");
  await Promise.all(calls);
  expect(order.join(" ")).toBe("a b c d other e f g h i j");
});

test("a take-over never leaves the place of the process to a later call", async () => {
  const { busy, other } = await setUp();
  const order: string[] = [];
  const [calls, giveUp] = [[] as Promise<unknown>[], new AbortController()];
  const call = (locks: Locks, name: string, signal?: AbortSignal) =>
    calls.push(locks.withLock("k", { signal }, () => (order.push(name), sleep(5))).catch(() => {}));
  for (const name of ["a", "b", "c"]) call(busy, name);
  call(busy, "gives up", giveUp.signal);
  await sleep(7);
  giveUp.abort();
  call(other, "other");
  await sleep(1);
  call(busy, "later");
  await Promise.all(calls);
  expect(order.join(" ")).toBe("a b c other later");
});

test("calls with other options take over nothing, and are not overtaken", async () => {
  const { busy } = await setUp();
  const order: number[] = [];
  const options = (index: number) => (index === 3 ? { ttl: 5_000 } : index === 6 ? { mode: "shared" } : {});
  await callAll(busy, 12, (index) => (order.push(index), sleep(2)), options);
  expect(order).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11]);
});

test("a refused take-over fails the task that lost the lock, and starts no task beside the rival", async () => {
  const { server, busy, other, log } = await setUp();
  let rival: Promise<unknown> | undefined;
  const rivalTask = () => (log.push("rival+"), sleep(50).then(() => log.push("rival-")));
  const outcomes = await callAll(busy, 4, async (index) => {
    log.push(String(index));
    // The rival joins the queue between the places of calls 1 and 2.
    if (index === 0) rival = sleep(1).then(() => other.withLock("k", rivalTask));
    if (index === 1) await server.forceRelease!("k");
    await sleep(2);
  });
  await rival;
  expect(log.join(" ")).toBe("0 1 rival+ take-over rival- 2 3");
  expect(outcomes).toEqual(["ok", "LOCK_LOST", "ok", "ok"]);
});

test.each<[string, Link]>([
  ["its reply is lost", (send) => send().then(never<undefined>)],
  [
    "its connection breaks",
    (send) => send().then(() => Promise.reject(new LockBackendError("cut", { retryable: true }))),
  ],
  ["it is never delivered", never],
  ["it is delivered late", (send) => sleep(600).then(send)],
])("if %s, every call succeeds alone and nothing is left behind", async (_, link) => {
  const { busy, other, takeOvers } = await setUp(link);
  let running = 0;
  const task = async () => {
    running += 1;
    expect(running).toBe(1);
    await sleep(2);
    running -= 1;
  };
  const startedAt = performance.now();
  expect(await callAll(busy, 4, task, () => ({ backendTimeout: 500 }))).toEqual(["ok", "ok", "ok", "ok"]);
  expect(takeOvers()).toBe(1);
  // No call has waited for a lease to expire.
  expect(performance.now() - startedAt).toBeLessThan(2_000);
  await sleep(1_000);
  expect(await other.inspect("k")).toMatchObject({ holders: [], waiters: [] });
});

test("a take-over whose waiters have all given up is released", async () => {
  const giveUp = new AbortController();
  const { busy, other } = await setUp((send) => (giveUp.abort(), roundTrip(send)));
  const outcomes = await callAll(
    busy,
    4,
    () => sleep(2),
    () => ({ signal: giveUp.signal }),
  );
  expect(outcomes).toEqual(["ok", "ok", "AbortError", "AbortError"]);
  await sleep(5);
  expect(await other.inspect("k")).toMatchObject({ holders: [], waiters: [] });
});

test("close waits for a take-over in flight, and leaves no hold", async () => {
  let closed: Promise<unknown> | undefined;
  const { busy, other } = await setUp((send) => {
    closed = Promise.resolve().then(() => busy.close());
    return roundTrip(send);
  });
  expect(await callAll(busy, 4, () => sleep(2))).toEqual(["ok", "ok", "LOCK_CLOSED", "LOCK_CLOSED"]);
  await closed;
  expect(await other.inspect("k")).toMatchObject({ holders: [], waiters: [] });
});

test("a slow reply starts no task once the waiting claim has got the lock", async () => {
  const { server, busy } = await setUp(async (send) => {
    const token = await send();
    await server.forceRelease!("k");
    await sleep(5);
    return token;
  });
  const tokens: bigint[] = [];
  await callAll(busy, 4, (_, lock) => (tokens.push(lock.fencingToken), sleep(10)));
  expect(tokens).toHaveLength(4);
  expect(tokens).toEqual(tokens.toSorted((a, b) => Number(a - b)));
});

test("a reply that comes after the lease has expired starts no task", async () => {
  const { busy } = await setUp(async (send) => {
    const token = await send();
    stall(995);
    return token;
  });
  const certain: boolean[] = [];
  await callAll(
    busy,
    4,
    (_, lock) => (certain.push(lock.certainFor() > 0), sleep(2)),
    () => ({ ttl: 1_000 }),
  );
  expect(certain).toEqual([true, true, true, true]);
});

test("observe passes the provider's own claim to takeOver", async () => {
  const results: unknown[] = [];
  const wrap = (provider: LockProvider) =>
    observe(provider, ({ call, result }) => call === "takeOver" && results.push(result));
  const { busy } = await setUp(roundTrip, wrap);
  await callAll(busy, 4, () => sleep(2));
  expect(results).toEqual([expect.any(BigInt)]);
});

test.each([
  ["stays", 1_000, 1, "0 1 2 early other late"],
  ["leaves", 30, 0, "0 1 2 other late"],
])("if a call for any stripe %s, a later one overtakes no other process", async (_, waitTimeout, count, expected) => {
  const { busy, other, takeOvers } = await setUp();
  const stock = striped(busy, "k", 1);
  const order: string[] = [];
  const task = (name: string, ms: number) => () => (order.push(name), sleep(ms));
  const calls = [10, 30, 5].map((ms, index) => busy.withLock(stock.keyOf(0), task(String(index), ms)));
  await sleep(1);
  calls.push(stock.withAnyStripe({ waitTimeout }, task("early", 5)).catch(() => {}));
  await sleep(19);
  calls.push(other.withLock(stock.keyOf(0), task("other", 5)));
  await sleep(5);
  await Promise.all([...calls, stock.withAnyStripe(task("late", 5))]);
  expect([order.join(" "), takeOvers()]).toEqual([expected, count]);
});

test("calls for any stripe take over from other calls, one at a time and in order", async () => {
  const { busy, takeOvers } = await setUp();
  const stock = striped(busy, "k", 1);
  const log: number[] = [];
  const call = (index: number) => {
    const task = () => (log.push(index), sleep(2).then(() => log.push(index)));
    return index % 5 === 3 ? stock.withAnyStripe(task) : stock.withLock("x", task);
  };
  const indexes = Array.from({ length: 40 }, (_, index) => index);
  await Promise.all(indexes.map(call));
  expect(log).toEqual(indexes.flatMap((index) => [index, index]));
  expect(takeOvers()).toBeGreaterThan(10);
});
