import { Stopwatch } from "@dlock/conformance";
import { now, sleep } from "@dlock/testbed/kit";
import { expect, test, vi } from "vitest";
import { LeasePoller, type Poll } from "../../src/lock/leases/lease-poller.js";

const pollInterval = { minMs: 10, maxMs: 40 };
const never = () => new AbortController().signal;

/** Leases that last until they are told to end. */
function leases(...held: readonly string[]) {
  const remaining = new Map(held.map((key) => [key, 60_000]));
  const looks: (readonly string[])[] = [];
  const look: Poll = async (keys) => {
    looks.push(keys);
    const seen = new Map(remaining);
    await sleep(1);
    return seen;
  };
  return { remaining, looks, watch: new LeasePoller(look, pollInterval) };
}

test("waits for many keys are one look, and looks come one at a time", async () => {
  const keys = Array.from({ length: 100 }, (_, index) => `key ${index}`);
  const { watch, looks, remaining } = leases(...keys);
  const waits = keys.map((key) => watch.wait(key, never()));
  await sleep(300);
  expect(looks.flat().length / looks.length).toBeGreaterThan(20);
  expect(looks.length).toBeLessThan(100);
  remaining.clear();
  expect(new Set(await Promise.all(waits))).toEqual(new Set([true]));
});

test("no look is for more keys than a statement takes", async () => {
  const { watch, looks } = leases();
  const waits = Array.from({ length: 1_200 }, (_, index) => watch.wait(`key ${index}`, never()));
  expect(new Set(await Promise.all(waits))).toEqual(new Set([false]));
  const sizes = looks.map((keys) => keys.length);
  expect(Math.max(...sizes)).toBe(512);
  expect(sizes.reduce((sum, size) => sum + size)).toBe(1_200);
});

test("a lease that is about to end is looked at when it does", async () => {
  const { watch, remaining } = leases();
  watch.pollInterval = { minMs: 10_000, maxMs: 10_000 };
  remaining.set("key", 50);
  setTimeout(() => remaining.delete("key"), 50);
  const since = now();
  expect(await watch.wait("key", never())).toBe(true);
  expect(now() - since).toBeLessThan(1_000);
});

test("who is woken looks at once, also when woken while he is looked at", async () => {
  const { watch, remaining, looks } = leases("key", "other");
  watch.pollInterval = { minMs: 10_000, maxMs: 10_000 };
  const wait = watch.wait("key", never());
  const other = new AbortController();
  const others = watch.wait("other", other.signal);
  await vi.waitUntil(() => looks.length > 0);
  remaining.delete("key");
  // The look that is under way has yet to say that it is held.
  watch.wake("key");
  expect(await wait).toBe(true);
  other.abort();
  expect(await others).toBe(true);
});

test("a wait that is aborted ends at once, and looks end with the last one", async () => {
  const { watch, looks } = leases("key");
  const aborter = new AbortController();
  const wait = watch.wait("key", aborter.signal);
  await sleep(50);
  aborter.abort();
  expect(await wait).toBe(true);
  await sleep(5);
  const { length } = looks;
  await sleep(100);
  expect(looks).toHaveLength(length);
  expect(await watch.wait("key", aborter.signal)).toBe(false);
});

test("a look that fails ends the waits it was for, and the next one is looked for again", async () => {
  let broken = true;
  const watch = new LeasePoller(async () => {
    if (broken) throw new Error("broken");
    return new Map();
  }, pollInterval);
  const waits = await Promise.allSettled([watch.wait("a", never()), watch.wait("b", never())]);
  for (const wait of waits) expect(wait).toMatchObject({ status: "rejected", reason: { message: "broken" } });
  broken = false;
  expect(await watch.wait("a", never())).toBe(false);
});

test("hints about what nobody waits for cost no look, and those about what somebody does no more than a few", async () => {
  const { watch, looks, remaining } = leases("key", "other");
  watch.pollInterval = { minMs: 10_000, maxMs: 10_000 };
  const aborter = new AbortController();
  const waits = ["key", "other", "key"].map((key) => watch.wait(key, aborter.signal));
  await vi.waitUntil(() => looks.length > 0);
  await sleep(20);
  const before = looks.length;
  for (let index = 0; index < 20_000; index++) watch.wake(`junk ${index}`);
  await sleep(50);
  expect(looks).toHaveLength(before);
  const since = now();
  while (now() - since < 1_000) {
    for (let index = 0; index < 1_000; index++) watch.wake("key");
    await sleep(1);
  }
  const spent = looks.length - before;
  expect(spent).toBeGreaterThan(10);
  expect(spent).toBeLessThanOrEqual(10 + (now() - since) / 100 + 1);
  expect(looks.slice(before).flat()).not.toContain("other");
  // A release is found out all the same, soon.
  remaining.delete("key");
  const toldWatch = new Stopwatch();
  watch.wake("key");
  expect(await waits[0]).toBe(true);
  expect(await toldWatch.elapsed()).toBeLessThan(500);
  remaining.delete("other");
  watch.wake("other");
  expect(await Promise.race([waits[1], sleep(50)])).toBe(true);
  aborter.abort();
});

test("hints that are right are never late, however many there are", async () => {
  const { watch, remaining } = leases("key");
  watch.pollInterval = { minMs: 10_000, maxMs: 10_000 };
  const since = now();
  for (let index = 0; index < 100; index++) {
    remaining.set("key", 60_000);
    const wait = watch.wait("key", never());
    await sleep(3);
    remaining.delete("key");
    watch.wake("key");
    expect(await wait).toBe(true);
  }
  expect(now() - since).toBeLessThan(3_000);
});

test("a look that was asked for gives back, with time, what looks in vain have cost", async () => {
  const { watch, looks } = leases("key");
  watch.pollInterval = { minMs: 10_000, maxMs: 10_000 };
  const aborter = new AbortController();
  const wait = watch.wait("key", aborter.signal);
  const flood = async (ms: number) => {
    const before = looks.length;
    for (const end = now() + ms; now() < end; await sleep(1)) watch.wake("key");
    return looks.length - before;
  };
  await sleep(10);
  await flood(300);
  expect(await flood(300)).toBeLessThanOrEqual(5);
  await sleep(1_100);
  expect(await flood(300)).toBeGreaterThanOrEqual(10);
  aborter.abort();
  await wait;
});
