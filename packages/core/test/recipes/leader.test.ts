import { createLocks, LockBackendError, LockClosedError, LockLostError } from "@dlock/core";
import { memoryProvider, memoryStore } from "@dlock/core/memory";
import { leader, type Term } from "@dlock/core/recipes";
import { describe, expect, test, vi } from "vitest";
import { faulty, never, sleep, until, useVirtualTime } from "../support.js";
import { fleet } from "./fleet.js";

useVirtualTime();

describe("leader", () => {
  const fast = { lease: 150, renewDeadline: 100, retry: 20 };

  test("does not make the backend read the waiters to find the leader", async () => {
    const provider = memoryProvider();
    const inspect = vi.fn(provider.inspect);
    await using locks = await createLocks({ ...provider, inspect });
    await leader(locks, "boss").current();
    expect(inspect.mock.calls).toEqual([["boss", { holdersOnly: true, keepTokens: true }]]);
  });

  test.each(["ttl", "lease"])(
    "a renewDeadline that is too long is compared with the %s that was given",
    async (name) => {
      await using locks = await createLocks("memory:");
      const options = { [name]: 3_000, renewDeadline: 5_000 };
      expect(() => leader(locks, "boss", options)).toThrow(`expected less than the ${name} (3000)`);
    },
  );

  test("each term has a larger token, and others can see the leader", async () => {
    const [a, b, watcher] = await fleet(3);
    const seen: (string | undefined)[] = [];
    const stop = new AbortController();
    const observing = (async () => {
      for await (const holder of leader(watcher!, "boss", fast).observe({ signal: stop.signal })) {
        seen.push(holder?.owner);
      }
    })();
    const tokens: bigint[] = [];
    let leaders = 0;
    const campaign = async (locks: typeof a, owner: string) => {
      for await (const term of leader(locks!, "boss", { ...fast, owner }).terms()) {
        expect(++leaders).toBe(1);
        tokens.push(term.fencingToken);
        await sleep(60);
        term.throwIfOver();
        leaders -= 1;
        if (tokens.length >= 4) break;
      }
    };
    await Promise.all([campaign(a, "a"), campaign(b, "b")]);
    expect(tokens).toEqual(tokens.toSorted((one, other) => (one < other ? -1 : 1)));
    await until(() => seen.at(-1) === undefined && seen.includes("a") && seen.includes("b"));
    expect(await leader(watcher!, "boss").current()).toBeUndefined();
    stop.abort();
    await observing;
  });

  test("keeps leading beyond the lease while it renews, and resigns on request", async () => {
    const [a, b] = await fleet(2);
    const { value: term } = (await leader(a!, "boss", fast).terms().next()) as { value: Term };
    const next = leader(b!, "boss", fast).terms().next();
    await sleep(400);
    term.throwIfOver(20);
    expect(term.signal.aborted).toBe(false);
    await term.resign();
    await term.resign();
    const { value: second } = (await next) as { value: Term };
    expect(second.fencingToken).toBeGreaterThan(term.fencingToken);
    await second.resign();
  });

  test("a leader that cannot renew steps down at its renew deadline, before the lease expires", async () => {
    let silent = false;
    const locks = await createLocks(faulty({ renew: (inner) => (silent ? never() : inner()) }));
    const { value: term } = (await leader(locks, "boss", { lease: 600, renewDeadline: 200, retry: 20 })
      .terms()
      .next()) as { value: Term };
    silent = true;
    const start = performance.now();
    await until(() => term.signal.aborted);
    expect(performance.now() - start).toBeLessThan(205);
    expect(term.signal.reason).toBeInstanceOf(LockLostError);
    expect(() => term.throwIfOver()).toThrow(LockLostError);
    // Once the leader has stopped, nobody has to wait for the lease.
    await term.resign();
    await until(async () => (await locks.inspect("boss")).holders.length === 0);
    expect(performance.now() - start).toBeLessThan(250);
  });

  test("an observer survives intermittent failures, and stops on a permanent error", async () => {
    const provider = memoryProvider();
    const failures = [
      new LockBackendError("away", { retryable: true }),
      undefined,
      new LockBackendError("never", { retryable: false }),
    ];
    const inspect = async (key: string) => {
      const error = failures.shift();
      if (error) throw error;
      return provider.inspect!(key);
    };
    const locks = await createLocks({ guarantees: provider.guarantees, claim: provider.claim.bind(provider), inspect });
    const observing = leader(locks, "boss", fast).observe();
    expect(await observing.next()).toEqual({ value: undefined, done: false });
    await expect(observing.next()).rejects.toThrow("never");
  });

  test("a lock that is lost immediately after its grant ends the term, and nothing is kept", async () => {
    const store = memoryStore();
    const locks = await createLocks(memoryProvider({ store }));
    const losing: typeof locks = Object.create(locks, {
      acquire: {
        value: async () => {
          const lock = await locks.acquire("boss", { ttl: 20, autoRenew: false });
          await until(() => lock.signal.aborted);
          return lock;
        },
      },
    }) as typeof locks;
    const { value: term } = (await leader(losing, "boss", fast).terms().next()) as { value: Term };
    expect(term.signal.aborted).toBe(true);
    expect(() => term.throwIfOver()).toThrow(LockLostError);
    await term.resign();
    expect(store.size).toBe(0);
  });

  test("a campaign is not limited by the default wait timeout", async () => {
    const store = memoryStore();
    const [locks, other] = await Promise.all([
      createLocks(memoryProvider({ store }), { waitTimeout: 20 }),
      createLocks(memoryProvider({ store })),
    ]);
    const held = await other.acquire("boss");
    const campaign = leader(locks, "boss", fast).terms();
    const first = campaign.next();
    await sleep(60);
    await held.release();
    expect((await first).value?.signal.aborted).toBe(false);
    await campaign.return?.();
    expect(store.size).toBe(0);
  });

  test("a campaign ends on abort and on close, and leaving the loop resigns", async () => {
    const [a, b] = await fleet(2);
    const stop = new AbortController();
    const held = await b!.acquire("boss");
    const waiting = leader(a!, "boss", fast).terms({ signal: stop.signal }).next();
    await until(async () => (await b!.inspect("boss")).waiters.length === 1);
    stop.abort();
    expect(await waiting).toEqual({ value: undefined, done: true });
    await held.release();
    for await (const term of leader(a!, "boss", fast).terms()) {
      expect(term.signal.aborted).toBe(false);
      break;
    }
    expect((await b!.inspect("boss")).holders).toEqual([]);
    await a!.close();
    await expect(leader(a!, "boss", fast).terms().next()).rejects.toBeInstanceOf(LockClosedError);
  });

  test.each([
    [{ lease: 10_000 }, "renewDeadline"],
    [{ retry: 9_000 }, "retry"],
    [{ lease: 0 }, "ttl"],
    [{ leaseDuration: 5 }, "options"],
  ])("%j is refused", async (options, field) => {
    const locks = (await fleet(1))[0]!;
    expect(() => leader(locks, "boss", options as object)).toThrow(
      expect.objectContaining({ code: "LOCK_CONFIG", field }) as Error,
    );
  });
});

test("leader accepts ttl and throwIfLost, as a lock does", async () => {
  await using locks = await createLocks("memory:");
  const election = leader(locks, "boss", { ttl: 3_000 });
  for await (const term of election.terms()) {
    expect((await election.current())?.expiresIn).toBeCloseTo(3_000, -2);
    await sleep(10_000);
    term.throwIfLost(1_000);
    expect(() => term.throwIfLost(2_100)).toThrow(LockLostError);
    break;
  }
  expect(() => leader(locks, "boss", { ttl: 20_000, lease: 30_000 })).toThrow("either ttl or lease");
});
