import { type AcquireOptions, createLocks } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { withLocks } from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { faulty, never, sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

/** Makes the calls in order while a rival holds their keys, frees "a" and then "b", and returns the order of tasks. */
async function serve(calls: Record<string, readonly string[]>, options: AcquireOptions = {}): Promise<string[]> {
  const provider = memoryProvider();
  await using locks = await createLocks(provider);
  await using rival = await createLocks(provider);
  const held = [await rival.acquire("a"), await rival.acquire("b")];
  const served: string[] = [];
  const running = Object.entries(calls).map(([name, keys]) => {
    const task = () => sleep(served.push(name));
    return keys.length === 1 ? locks.withLock(keys[0]!, options, task) : withLocks(locks, keys, options, task);
  });
  for (const lock of held) {
    await sleep(10);
    await lock.release();
  }
  await Promise.all(running);
  return served;
}

test("the later key of a set goes before newer calls, and stays behind older ones", async () => {
  const calls = { older: ["b"], set: ["a", "b"], newer: ["b"], newest: ["b"] };
  expect(await serve(calls)).toEqual(["older", "set", "newer", "newest"]);
});

test("a newer call keeps the place that it has in the backend's queue", async () => {
  const calls = { set: ["a", "b"], queued: ["b"], newer: ["b"] };
  expect(await serve(calls)).toEqual(["queued", "set", "newer"]);
});

test("readers keep their places, and an older set gets one too", async () => {
  const calls = { set: ["a", "b"], first: ["b"], second: ["b"] };
  expect(await serve(calls, { mode: "shared", waitTimeout: 1_000 })).toEqual(["first", "second", "set"]);
});

test("a call keeps the place that it has inherited", async () => {
  await using locks = await createLocks("memory:");
  const [a, b] = [await locks.acquire("a"), await locks.acquire("b")];
  const served: string[] = [];
  const running = [
    withLocks(locks, ["a", "b"], () => served.push("set")),
    locks.acquire("b", { waitTimeout: 5 }).catch(() => {}),
    locks.withLock("b", { waitTimeout: 1_000 }, () => served.push("heir")),
  ];
  for (const lock of [a, b]) await sleep(10).then(() => lock.release());
  await Promise.all(running);
  expect(served).toEqual(["heir", "set"]);
});

test("a call that inherits a place does not stop the local hand-off to an earlier call", async () => {
  await using locks = await createLocks("memory:");
  const held = await locks.acquire("k");
  const served: string[] = [];
  const handoff = { local: 4 };
  const running = [
    locks.withLock("k", { handoff }, () => sleep(served.push("first"))),
    locks.acquire("k", { waitTimeout: 5 }).catch(() => {}),
    locks.withLock("k", { handoff }, () => served.push("second")),
    locks.withLock("k", () => served.push("heir")),
  ];
  await sleep(10);
  await held.release();
  await Promise.all(running);
  expect(served).toEqual(["first", "second", "heir"]);
});

test("an older set passes a newer set that has no place yet", async () => {
  await using locks = await createLocks("memory:");
  const held = [await locks.acquire("b"), await locks.acquire("a"), await locks.acquire("z")];
  const served: string[] = [];
  const running = [
    withLocks(locks, ["a", "z"], () => served.push("older")),
    withLocks(locks, ["b", "z"], () => served.push("newer")),
    locks.withLock("z", () => served.push("queued")),
  ];
  for (const lock of held) await sleep(10).then(() => lock.release());
  await Promise.all(running);
  expect(served).toEqual(["queued", "older", "newer"]);
});

test.each([1, 2, 3, 4, 5])(
  "no plain call is served before an earlier one, whatever sets run (seed %i)",
  async (seed) => {
    let state = seed;
    const below = (count: number): number => (state = (state * 48_271) % 2_147_483_647) % count;
    const pick = <Item>(items: readonly Item[]): Item => items[below(items.length)]!;
    const keys = ["a", "b", "c"];
    for (let round = 0; round < 20; round++) {
      const provider = memoryProvider();
      await using locks = await createLocks(provider);
      await using rival = await createLocks(provider);
      const waiting = new Map(keys.map((key) => [key, [] as { call: number; mode: string }[]]));
      const passed: string[] = [];
      const running: Promise<unknown>[] = [];
      for (let call = 0; call < 40; call++) {
        const [key, mode, holdMs] = [pick(keys), pick(["exclusive", "shared"] as const), below(10)];
        const kind = pick(["plain", "plain", "set", "set", "rival"]);
        const queue = waiting.get(key)!;
        const entry = { call, mode };
        const task = () => {
          // Readers that hold the lock together are served at the same time.
          const earlier = queue.slice(0, queue.indexOf(entry));
          if (earlier.some((other) => mode === "exclusive" || other.mode === "exclusive")) {
            passed.push(`${round}/${call}`);
          }
          queue.splice(queue.indexOf(entry), 1);
          return sleep(holdMs);
        };
        if (kind === "plain") queue.push(entry);
        if (kind === "plain") running.push(locks.withLock(key, { mode }, task));
        else if (kind === "set") running.push(withLocks(locks, [key, pick(keys)], { mode }, () => sleep(holdMs)));
        else running.push(rival.withLock(key, { mode }, () => sleep(holdMs)));
        if (below(3) === 0) await sleep(below(10));
      }
      await Promise.all(running);
      expect(passed).toEqual([]);
    }
  },
);

test("an older set that still needs a claim gets it before a newer call with other options", async () => {
  await using locks = await createLocks("memory:");
  const [a, b] = [await locks.acquire("a"), await locks.acquire("b")];
  const served: string[] = [];
  const running = [
    locks.withLock("b", () => served.push("older")),
    withLocks(locks, ["a", "b"], () => served.push("set")),
    locks.withLock("b", () => served.push("newer")),
    locks.withLock("b", { mode: "shared" }, () => served.push("reader")),
  ];
  await a.release();
  await sleep(10);
  await b.release();
  await Promise.all(running);
  expect(served).toEqual(["older", "set", "newer", "reader"]);
});

test("in a burst of transfers, many run at once, and no call with one key is passed by a later call", async () => {
  await using locks = await createLocks("memory:");
  let seed = 7;
  const account = (): string => `account:${(seed = (seed * 48_271) % 2_147_483_647) % 50}`;
  const newestServed = new Map<string, number>();
  const passed: number[] = [];
  const startedAt = performance.now();
  const calls = Array.from({ length: 600 }, (_, call) => {
    const keys = call % 6 === 0 ? [account()] : [account(), account()];
    const task = () => {
      if (keys.length === 1 && (newestServed.get(keys[0]!) ?? 0) > call) passed.push(call);
      for (const key of keys) newestServed.set(key, Math.max(call, newestServed.get(key) ?? 0));
      return sleep(10);
    };
    return keys.length === 1 ? locks.withLock(keys[0]!, task) : withLocks(locks, keys, task);
  });
  await Promise.all(calls);
  expect(passed).toEqual([]);
  expect((10 * calls.length) / (performance.now() - startedAt)).toBeGreaterThan(6);
});

test("a call fails after its own backendTimeout, although a set has gone before it since", async () => {
  const inner = memoryProvider();
  const provider = faulty({ tryAcquire: (send, _, { key }) => (key === "b" ? never() : send()) }, inner);
  const locks = await createLocks(provider, { backendTimeout: 1_000 });
  const a = await (await createLocks(inner)).acquire("a");
  const startedAt = performance.now();
  const failsAfter = async (call: Promise<unknown>): Promise<number> => {
    await expect(call).rejects.toMatchObject({ code: "LOCK_BACKEND" });
    return Math.round((performance.now() - startedAt) / 100) * 100;
  };
  const calls = [locks.acquireAll(["a", "b"]), locks.acquire("b"), locks.acquire("b")].map(failsAfter);
  setTimeout(() => void a.release(), 600);
  expect(await Promise.all(calls)).toEqual([1_600, 1_000, 1_000]);
});

test("the later key of a set emits contended, although newer calls have emitted it before", async () => {
  const provider = faulty({ tryAcquire: (send, _, { key }) => sleep(key === "b" ? 20 : 1).then(send) });
  await using locks = await createLocks(provider);
  const [a, b] = [await locks.acquire("a"), await locks.acquire("b")];
  const contended: string[] = [];
  locks.on("contended", ({ key }) => contended.push(key));
  const running = [
    locks.withLock("b", async () => {
      // The next claim for "b" has had no reply yet.
      await a.release();
      await sleep(50);
    }),
    locks.withLock("b", () => {}),
    withLocks(locks, ["a", "b"], () => {}),
    locks.withLock("b", () => {}),
  ];
  await sleep(50);
  await b.release();
  await Promise.all(running);
  expect(contended.filter((key) => key === "b")).toHaveLength(4);
});
