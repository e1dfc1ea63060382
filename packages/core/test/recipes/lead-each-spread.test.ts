import { observe } from "@dlock/core/combinators";
import { leader, type LeadEachTask } from "@dlock/core/recipes";
import { expect, test, vi } from "vitest";
import { assign, hashOf } from "../../src/recipes/lead-each/assignment.js";
import { sleep, useVirtualTime } from "../support.js";
import { untilStopped } from "./until-stopped.js";
import { keysUpTo, Workers } from "./workers.js";

useVirtualTime();

const homesOf = (keys: string[], fleet: string[]) => assign(new Set(keys), new Set(fleet));

test("the assignment is that of LAYOUT.md, which other releases compute too", () => {
  expect(["a", "web-1:7 x", "ü😀"].map(hashOf)).toEqual([444_641_715, -1_440_911_402, 373_385_436]);
  const homes = homesOf(keysUpTo(12).toReversed(), ["c", "a", "d", "b"]);
  expect(
    keysUpTo(12)
      .map((key) => homes.get(key))
      .join(""),
  ).toBe("aabadccdcdbb");
});

test.each([
  [3, 5, 1],
  [8, 4, 2],
  [9, 4, 3],
  [30, 4, 9],
  [300, 50, 7],
  [10_000, 50, 250],
])("of %i keys, none of %i members gets more than %i", (keyCount, memberCount, most) => {
  const homes = homesOf(keysUpTo(keyCount), keysUpTo(memberCount, "member"));
  const shares = Map.groupBy(homes.values(), (home) => home).values();
  expect(homes.size).toBe(keyCount);
  expect(Math.max(...shares.map(({ length }) => length))).toBeLessThanOrEqual(most);
});

test.each([
  [200, 5],
  [10_000, 50],
])("of %i keys, one of %i members that joins or leaves moves little more than its share", (keyCount, memberCount) => {
  const [keys, fleet] = [keysUpTo(keyCount), keysUpTo(memberCount, "member")];
  const [before, after] = [homesOf(keys, fleet), homesOf(keys, fleet.slice(1))];
  expect(keys.filter((key) => before.get(key) !== after.get(key)).length).toBeLessThan((1.5 * keyCount) / memberCount);
});

test("processes that start together share the keys, start each task once, and then stay quiet", async () => {
  await using workers = new Workers();
  const contended = vi.fn();
  for (let count = 0; count < 4; count++) {
    (await workers.start(keysUpTo(12))).locks.on("contended", contended);
    await sleep(600);
  }
  await sleep(60_000);
  expect(workers).toMatchObject({ shares: [3, 3, 3, 3], startCount: 12, warnings: [] });
  expect(contended).not.toHaveBeenCalled();
});

test("a newcomer waits for its keys before the others give them up", async () => {
  await using workers = new Workers();
  await workers.start(keysUpTo(6));
  await sleep(5_500);
  await workers.start(keysUpTo(6));
  await sleep(10_000);
  expect(workers).toMatchObject({ shares: [3, 3], startCount: 9, longestGapMs: 0, warnings: [] });
});

test("the keys of a process that stops move within a poll", async () => {
  await using workers = new Workers();
  await workers.startMany(3, keysUpTo(6));
  await sleep(5_000);
  await workers.members[0]!.stop();
  await sleep(2_300);
  expect(workers).toMatchObject({ shares: [3, 3], warnings: [] });
});

test("each key is a leader with the caller's owner, and the fleet is a read lock", async () => {
  await using workers = new Workers();
  const { locks } = await workers.start(["42"], { owner: "10.0.0.1:80" });
  await sleep(3_000);
  expect(await leader(locks, "sync:42").current()).toMatchObject({ owner: "10.0.0.1:80" });
  const member = { mode: "shared", owner: expect.stringMatching(/^10\.0\.0\.1:80 \w+$/) };
  expect((await locks.inspect("sync:")).holders).toMatchObject([member]);
});

test("when the backend loses all locks, the processes join again and keep their keys", async () => {
  await using workers = new Workers();
  await workers.startMany(3, keysUpTo(9));
  await sleep(20_000);
  const before = workers.members.map(({ keys }) => new Set(keys));
  for (const key of ["", ...keysUpTo(9)]) await workers.backend.forceRelease!(`sync:${key}`);
  await sleep(30_000);
  expect(workers.members.map(({ keys }) => keys)).toEqual(before);
  expect(workers.startCount).toBe(18);
  expect((await workers.backend.inspect!("sync:")).holders).toHaveLength(3);
});

test("a task that fails now and then stays with its process", async () => {
  await using workers = new Workers();
  await workers.startMany(3, keysUpTo(21), { task: (term) => Promise.race([untilStopped(term), sleep(41_000)]) });
  await sleep(5_000);
  const before = workers.members.map(({ keys }) => new Set(keys));
  await sleep(50_000);
  expect(workers.members.map(({ keys }) => keys)).toEqual(before);
});

test("after an outage in which all tasks failed, the keys return to their processes", async () => {
  await using workers = new Workers();
  const outageEndsAt = performance.now() + 50_000;
  const task: LeadEachTask = (term) => (performance.now() < outageEndsAt ? Promise.resolve() : untilStopped(term));
  await workers.startMany(4, keysUpTo(24), { task });
  await sleep(90_000);
  const { holders } = await workers.backend.inspect!("sync:");
  const labels = holders.map(({ owner }) => owner);
  const homes = homesOf(keysUpTo(24), labels);
  const expected = labels.map((label) => new Set(keysUpTo(24).filter((key) => homes.get(key) === label)));
  expect(workers.members.map(({ keys }) => keys)).toEqual(expected);
});

test.each([2, 8])("%i processes check each key about once in each ttl", async (memberCount) => {
  await using workers = new Workers();
  let checkCount = 0;
  const provider = observe(workers.backend, ({ call, key }) => {
    if (call === "inspect" && key !== "sync:") checkCount += 1;
  });
  await workers.startMany(memberCount, keysUpTo(16), { provider });
  await sleep(20_000);
  checkCount = 0;
  await sleep(4 * 15_000);
  expect(checkCount / 16).toBeCloseTo(4, 0);
});
