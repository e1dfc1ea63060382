import { createLocks, type Locks } from "@dlock/core";
import type { LeaseClaim } from "@dlock/core/adapter";
import { memoryProvider } from "@dlock/core/memory";
import { expect, test, vi } from "vitest";
import { faulty, never, sleep, until, useVirtualTime } from "../../support.js";

useVirtualTime();

const shared = { mode: "shared" } as const;

/** Asks for the key in this order within one tick. Resolves with the sections that ran, each as "name+" and "name-". */
async function run(locks: Locks, calls: readonly (readonly [name: string, options: object])[]): Promise<string> {
  const seen: string[] = [];
  const sections = calls.map(([name, options]) =>
    locks.withLock("k", options, async () => {
      seen.push(`${name}+`);
      await sleep(10);
      seen.push(`${name}-`);
    }),
  );
  await Promise.all(sections);
  return seen.join(" ");
}

test("readers that came together run together, and a later reader comes after the writer before it", async () => {
  const locks = await createLocks("memory:");
  const calls = [
    ["r1", shared],
    ["r2", shared],
    ["w", {}],
    ["r3", shared],
  ] as const;
  expect(await run(locks, calls)).toBe("r1+ r2+ r1- r2- w+ w- r3+ r3-");
});

test("a reader overtakes no writer of its process, even when several writers wait in line", async () => {
  const locks = await createLocks("memory:");
  const calls = [
    ["w1", {}],
    ["w2", {}],
    ["r1", shared],
    ["r2", shared],
    ["w3", {}],
  ] as const;
  expect(await run(locks, calls)).toBe("w1+ w1- w2+ w2- r1+ r2+ r1- r2- w3+ w3-");
});

test("a writer that gives up lets the readers behind it join those before it", async () => {
  const locks = await createLocks("memory:");
  const reader = await locks.acquire("k", shared);
  const writer = locks.acquire("k", { waitTimeout: 50 }).catch(() => "gave up");
  const second = locks.acquire("k", { waitTimeout: 50 }).catch(() => "gave up");
  const late = locks.acquire("k", shared);
  expect(await Promise.all([writer, second])).toEqual(["gave up", "gave up"]);
  await (await late).release();
  await reader.release();
});

test("local waiters acquire all available permits concurrently", async () => {
  const locks = await createLocks("memory:");
  const calls = ["a", "b", "c", "d"].map((name) => [name, { limit: 2 }] as const);
  expect(await run(locks, calls)).toBe("a+ b+ a- c+ b- d+ c- d-");
});

test("each waiting reader has its own queue entry, so none waits for another's reply", async () => {
  const locks = await createLocks("memory:");
  const writer = await locks.acquire("k");
  const readers = Array.from({ length: 5 }, () => locks.withLock("k", shared, () => {}));
  await until(async () => (await locks.inspect("k")).waiters.length === 5);
  await writer.release();
  await Promise.all(readers);
});

test("a semaphore has no more claims waiting at the backend than it has permits", async () => {
  const provider = faulty({});
  const locks = await createLocks(provider);
  const holders = await Promise.all([locks.acquire("k", { limit: 2 }), locks.acquire("k", { limit: 2 })]);
  const waits = Array.from({ length: 10 }, () => locks.withLock("k", { limit: 2 }, () => {}));
  await until(async () => (await locks.inspect("k")).waiters.length === 2);
  expect(provider.claims).toHaveLength(4);
  for (const holder of holders) await holder.release();
  await Promise.all(waits);
});

test("a hold hands its lock over to the claim that waits here, in the request that releases it", async () => {
  const inner = memoryProvider();
  let handedOver = 0;
  let broken = false;
  const provider = faulty(
    {
      claim: (_, make) => {
        const claim = make() as LeaseClaim;
        return Object.assign(claim, {
          handOver: async (next: LeaseClaim, deadline: number) => {
            handedOver += 1;
            await claim.release();
            const token = await next.tryAcquire(deadline);
            if (broken) throw new Error("the answer was lost");
            return token;
          },
        });
      },
    },
    inner,
  );
  const locks = await createLocks(provider, { backendTimeout: 1_000 });
  const tokens: bigint[] = [];
  const work = () => locks.withLock("k", (lock) => void tokens.push(lock.fencingToken));
  for (broken of [false, true]) await Promise.all([work(), work(), work()]);
  expect(handedOver).toBe(4);
  expect(tokens).toHaveLength(6);
  expect(tokens.toSorted((a, b) => Number(a - b))).toEqual(tokens);
  expect(await locks.inspect("k")).toMatchObject({ holders: [], waiters: [] });
  // Others of the backend come first if they came before.
  const elsewhere = await createLocks(inner);
  const held = await locks.acquire("k");
  const rival = elsewhere.acquire("k");
  await until(async () => (await elsewhere.inspect("k")).waiters.length === 1);
  const next = locks.acquire("k");
  await until(async () => (await elsewhere.inspect("k")).waiters.length === 2);
  await held.release();
  const winner = await rival;
  expect((await elsewhere.inspect("k")).waiters).toHaveLength(1);
  await winner.release();
  await (await next).release();
});

test("a hand-over that fails without effect is followed by a release", async () => {
  const handOver = () => Promise.reject(new Error("cut"));
  const locks = await createLocks(faulty({ claim: (_, make) => Object.assign(make(), { handOver }) }));
  const held = await locks.acquire("k");
  const next = locks.acquire("k", { waitTimeout: 1_000 });
  await sleep(10);
  expect(await held.release()).toBe(true);
  await (await next).release();
});

test.each([
  ["a writer hands its lock over, also after another waiter has left", {}, {}, 1],
  ["a reader hands nothing over", shared, {}, 0],
  ["nothing is handed over to a reader", {}, shared, 0],
])("%s", async (_, options, nextOptions, times) => {
  const handOver = vi.fn(() => Promise.reject(new Error("cut")));
  const locks = await createLocks(faulty({ claim: (_, make) => Object.assign(make(), { handOver }) }));
  const held = await locks.acquire("k", options);
  const impatient = locks.acquire("k", { owner: "hasty", waitTimeout: 10 });
  const next = locks.withLock("k", nextOptions, () => {});
  await expect(impatient).rejects.toThrow();
  await held.release();
  await next;
  expect(handOver).toHaveBeenCalledTimes(times);
});

test.each(["comes", "is lost"])("a waiter needs no wake-up after a hand-over whose reply %s", async (answer) => {
  const provider = faulty({
    claim: (_, make) => {
      const claim = make();
      const handOver = async (next: LeaseClaim, deadline: number) => {
        await claim.release();
        const token = await next.tryAcquire(deadline);
        return answer === "comes" ? token : Promise.reject(new Error("cut"));
      };
      return Object.assign(claim, { handOver, waitTurn: never });
    },
  });
  const locks = await createLocks(provider);
  expect(
    await run(locks, [
      ["a", {}],
      ["b", { waitTimeout: 1_000 }],
    ]),
  ).toBe("a+ a- b+ b-");
});
