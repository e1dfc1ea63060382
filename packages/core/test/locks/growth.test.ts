import { createLocks } from "@dlock/core";
import { monotonicNow } from "@dlock/core/adapter";
import { route } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { expect, test, vi } from "vitest";
import { faulty, request, sleep, useVirtualTime } from "../support.js";

useVirtualTime();

const times = <Item>(count: number, make: (place: number) => Item) =>
  Array.from({ length: count }, (_, at) => make(at));

test("the number of lock checks in acquireAll grows linearly with the number of keys", async () => {
  const countChecks = async (count: number) => {
    let checks = 0;
    const certainUntil = () => (checks++, monotonicNow() + 60_000);
    const provider = faulty({
      claim: (_, make) => Object.assign(make(), { lost: new AbortController().signal, certainUntil }),
    });
    await using locks = await createLocks(provider);
    await (await locks.acquireAll(times(count, String))).release();
    return checks;
  };
  expect(await countChecks(500)).toBeLessThanOrEqual(12 * (await countChecks(50)));
});

test("acquireAll restarts when it has lost a lock, even if the later ones took no time", async () => {
  const inner = memoryProvider();
  const lost = new AbortController();
  const provider = faulty(
    {
      claim: ({ key }, make) => {
        if (key === "c") lost.abort("gone");
        return key === "a" && !lost.signal.aborted ? Object.assign(make(), { lost: lost.signal }) : make();
      },
    },
    inner,
  );
  await using locks = await createLocks(provider);
  await using all = await locks.acquireAll(["a", "b", "c"]);
  all.throwIfLost();
  expect(provider.claims.map(({ key }) => key).join("")).toBe("abcabc");
});

test("of many callers with distinct owners, a hundred wait at the backend, and all get the lock in order", async () => {
  const provider = memoryProvider();
  await using locks = await createLocks(provider);
  const first = await locks.acquire("k");
  const served: (string | undefined)[] = [];
  const owners = times(300, (place) => `request:${place}`);
  const calls = owners.map((owner) =>
    locks.withLock("k", { owner }, async () => void served.push((await locks.inspect("k")).holders[0]?.owner)),
  );
  await sleep(10);
  expect((await locks.inspect("k")).waiters.map(({ owner }) => owner)).toEqual(owners.slice(0, 100));
  await first.release();
  await Promise.all(calls);
  expect(served).toEqual(owners);
});

test("callers with distinct owners that time out pass their queue slots to later callers", async () => {
  await using locks = await createLocks(memoryProvider());
  const first = await locks.acquire("k");
  const impatient = times(150, (place) =>
    locks.acquire("k", { owner: `${place}`, waitTimeout: 50 }).catch(({ code }) => code),
  );
  const last = locks.acquire("k", { owner: "last" });
  expect(new Set(await Promise.all(impatient))).toEqual(new Set(["LOCK_TIMEOUT"]));
  await sleep(10);
  expect((await locks.inspect("k")).waiters).toMatchObject([{ owner: "last" }]);
  await first.release();
  await (await last).release();
});

test.each(["tenant:#:*", "*:#:stock", "tenant*:#:*ck", "tenant:#:stock"])(
  "route lookup takes as few comparisons with 1,000 routes as with 100: %s",
  (form) => {
    const comparisons = (count: number) => {
      const [main, wanted] = [memoryProvider(), faulty({})];
      const routes = times(count, (place) => [form.replace("#", `${place}`), place === 42 ? wanted : main]);
      const provider = route({ routes: Object.fromEntries(routes) });
      // Each comparison takes its pattern apart.
      const split = vi.spyOn(String.prototype, "split");
      provider.claim({ ...request, key: "tenant:42:stock" });
      const { length } = split.mock.calls;
      split.mockRestore();
      expect(wanted.claims).toHaveLength(1);
      return length;
    };
    expect([comparisons(100), comparisons(1_000)]).toEqual([1, 1]);
  },
);

test("of all routes that fit a key, the most specific one decides, whatever their form", () => {
  const texts = (letters: string, length: number): string[] =>
    length === 0
      ? [""]
      : ["", ...texts(letters, length - 1).flatMap((text) => letters.split("").map((one) => one + text))];
  const all = texts("ab*", 4).filter((pattern) => pattern !== "" && !pattern.includes("**"));
  const stars = (pattern: string) => pattern.split("*").length - 1;
  for (const step of [1, 3, 7, 11]) {
    const patterns = all.filter((_, place) => place % step === 0);
    let chosen: string | undefined;
    const inner = memoryProvider();
    const to = (name?: string) => faulty({ claim: (_, make) => ((chosen = name), make()) }, inner);
    const provider = route({ default: to(), routes: Object.fromEntries(patterns.map((one) => [one, to(one)])) });
    for (const key of texts("ab", 5).slice(1)) {
      const [expected] = patterns
        .filter((pattern) => new RegExp(`^${pattern.replaceAll("*", ".*")}$`).test(key))
        .toSorted((a, b) => b.length - stars(b) - (a.length - stars(a)) || stars(a) - stars(b) || (a < b ? -1 : 1));
      provider.claim({ ...request, key });
      expect(chosen, key).toBe(expected);
    }
  }
});

test("a hundred readers with distinct owners have claims, and one that leaves admits one more", async () => {
  await using locks = await createLocks("memory:");
  await locks.acquire("k");
  for (let owner = 0; owner < 110; owner++) {
    locks.acquire("k", { mode: "shared", owner: `${owner}`, waitTimeout: owner === 0 ? 100 : 500 }).catch(() => {});
  }
  const waitersAfter = async (ms: number) => (await sleep(ms), (await locks.inspect("k")).waiters);
  expect([(await waitersAfter(50)).length, (await waitersAfter(100)).at(-1)]).toMatchObject([100, { owner: "100" }]);
});
