import { LockBackendError } from "@dlock/core";
import type { LeadEachOptions, LeadEachTask } from "@dlock/core/recipes";
import { expect, test, vi } from "vitest";
import { faulty, never, request, sleep, useVirtualTime } from "../support.js";
import { untilStopped } from "./until-stopped.js";
import { keysUpTo, Workers } from "./workers.js";

useVirtualTime();

const keys = keysUpTo(9);
const fail = (): Promise<never> => Promise.reject(new Error("boom"));
const messagesOf = ({ warnings }: Workers): string[] => warnings.map(({ message }) => message);

test.each<[string, LeadEachOptions["keys"], LeadEachTask]>([
  ["keys() throws", fail, untilStopped],
  ["keys() hangs", never, untilStopped],
  ["list is empty", [], untilStopped],
  ["tasks fail at once", keys, fail],
  ["tasks fail after ten seconds", keys, (term) => Promise.race([untilStopped(term), sleep(10_000)])],
])("the others lead and keep the keys of a process whose %s", async (_, list, task) => {
  await using workers = new Workers();
  await workers.startMany(2, keys);
  await sleep(5_000);
  const sick = await workers.start(list, { task });
  await sleep(100_000);
  const { startCount } = workers;
  await sleep(45_000);
  expect(workers).toMatchObject({ ledKeys: new Set(keys), startCount });
  expect(sick.keys.size).toBe(0);
  await sick.stop();
});

test("keys that only one process lists get workers, although other processes keep joining and leaving", async () => {
  await using workers = new Workers();
  await workers.startMany(2, []);
  await workers.start(keys);
  for (let round = 0; round < 12; round++) {
    const visitor = await workers.start(keys);
    await sleep(1_000);
    await visitor.stop();
    await sleep(4_000);
  }
  expect(workers.shares).toEqual([0, 0, 9]);
});

/** Leaves what a process leaves that crashes before it has led anything: a read lock that nobody renews. */
async function joinAndCrash({ backend }: Workers, id: string): Promise<void> {
  await backend.claim({ ...request, key: "sync:", id, owner: id, mode: "shared", ttl: 15_000 }).tryAcquire(Infinity);
}

test("a process that keeps crashing soon after its start costs the keys no more than its first crashes", async () => {
  await using workers = new Workers();
  await workers.startMany(2, keys);
  const crashEveryFiveSeconds = async (ids: string[]): Promise<void> => {
    for (const id of ids) await sleep(5_000).then(() => joinAndCrash(workers, id));
  };
  await crashEveryFiveSeconds(keysUpTo(10, "early"));
  const { startCount } = workers;
  await crashEveryFiveSeconds(keysUpTo(20, "late"));
  expect(workers).toMatchObject({ ledKeys: new Set(keys), startCount });
  await Promise.all([workers.start(keys), crashEveryFiveSeconds(keysUpTo(14, "last"))]);
  expect(workers.shares).toEqual([3, 3, 3]);
});

test.each<[string, (workers: Workers) => Promise<unknown>]>([
  [
    "a newcomer has shut down",
    async (workers) => {
      const visitor = await workers.start(keysUpTo(6));
      await sleep(20_000);
      await visitor.stop();
    },
  ],
  ["the crashes have ended", (workers) => joinAndCrash(workers, "crashed").then(() => sleep(80_000))],
])("after %s, the next newcomer gets its keys without delay", async (_, disturb) => {
  await using workers = new Workers();
  await workers.start(keysUpTo(6));
  await sleep(5_000);
  await disturb(workers);
  await sleep(5_000);
  await workers.start(keysUpTo(6));
  await sleep(5_000);
  expect(workers.shares).toEqual([3, 3]);
});

test("a stand-in that becomes the home keeps its task, and gives it up to a later home", async () => {
  await using workers = new Workers();
  const [idle] = [await workers.start([]), await workers.start(keysUpTo(6))];
  await sleep(45_000);
  await idle.stop();
  await sleep(30_000);
  expect(workers).toMatchObject({ shares: [6], startCount: 6 });
  await workers.start(keysUpTo(6));
  await sleep(10_000);
  expect(workers.shares).toEqual([3, 3]);
});

test("a stand-in leads for one term, so a home that has recovered gets its key back", async () => {
  await using workers = new Workers();
  let list: string[] = [];
  await workers.start(() => list);
  await workers.start(keysUpTo(6), { task: (term) => Promise.race([untilStopped(term), sleep(60_000)]) });
  await sleep(45_000);
  list = keysUpTo(6);
  await sleep(5_000);
  expect(workers.shares).toEqual([0, 6]);
  await sleep(55_000);
  expect(workers.shares).toEqual([3, 3]);
  expect(
    (await Promise.all(list.map((key) => workers.backend.inspect!(`sync:${key}`)))).flatMap(({ waiters }) => waiters),
  ).toEqual([]);
});

test("the workers follow the list, and a process that reads a new key late still gets it", async () => {
  await using workers = new Workers();
  let list = ["a", "b", "a"];
  let lateList = list;
  await workers.start(() => new Set(list));
  await workers.start(async () => lateList);
  await sleep(20_000);
  expect(workers.ledKeys).toEqual(new Set(["a", "b"]));
  list = keysUpTo(6);
  await sleep(14_000);
  lateList = list;
  await sleep(5_000);
  expect(workers).toMatchObject({ ledKeys: new Set(list), shares: [3, 3], warnings: [] });
});

test.each<[string, () => unknown, string]>([
  ["throws", fail, "keys() failed: boom"],
  ["hangs", never, "keys() has not answered within 15000 ms"],
  ["returns a string", () => "abc", "expected an array or another iterable of strings"],
  ["returns nothing", () => {}, "expected an array or another iterable of strings"],
  [
    "fails halfway",
    function* () {
      yield "a";
      throw new Error("boom");
    },
    "keys() failed: boom",
  ],
])("while keys() %s, the workers go on, and it warns once in each ttl", async (_, broken, cause) => {
  await using workers = new Workers();
  let read: () => unknown = () => ["a", "b"];
  await workers.start(() => read() as string[]);
  await sleep(5_000);
  read = broken;
  await sleep(40_000);
  expect(workers).toMatchObject({ ledKeys: new Set(["a", "b"]), startCount: 2 });
  expect(workers.warnings.length).toBeOneOf([2, 3]);
  expect(workers.warnings[0]).toMatchObject({ code: "STEPPED_DOWN", message: expect.stringContaining(cause) });
  read = () => ["c"];
  await sleep(20_000);
  expect(workers.ledKeys).toEqual(new Set(["c"]));
});

test("a slow list counts, unless a later one has overtaken it", async () => {
  await using workers = new Workers();
  const late = (ms: number, key: string) => sleep(ms).then(() => [key]);
  const read = vi.fn<() => Promise<string[]>>(never);
  read.mockImplementationOnce(() => late(20_000, "slow"));
  read.mockImplementationOnce(() => late(30_000, "overtaken"));
  read.mockImplementationOnce(() => late(0, "latest"));
  await workers.start(read);
  await sleep(30_000);
  expect(workers.ledKeys).toEqual(new Set(["slow"]));
  await sleep(30_000);
  expect(workers.ledKeys).toEqual(new Set(["latest"]));
});

test("invalid keys cost only themselves, and take no room", async () => {
  await using workers = new Workers();
  const invalid = [42, null, ["a"], "", "nul\0", "\ud800", "x".repeat(1_020), "a#dlock:gate"] as string[];
  await workers.startMany(3, [...invalid, "a", "b", "c"]);
  await sleep(10_000);
  expect(workers.shares).toEqual([1, 1, 1]);
  expect(messagesOf(workers)).toEqual(
    workers.members.map(() => expect.stringContaining("skips 8 of its keys: keys: 42")),
  );
});

test("a key that the backend refuses costs only itself, and gets its worker when the backend accepts it", async () => {
  await using workers = new Workers();
  let refusedKey = "sync:b";
  const refusal = new LockBackendError("no permission", { retryable: false });
  const provider = faulty({
    tryAcquire: (inner, _, { key }) => (key === refusedKey ? Promise.reject(refusal) : inner()),
  });
  await workers.start(["a", "b"], { provider });
  await sleep(10_000);
  expect(workers.ledKeys).toEqual(new Set(["a"]));
  expect(messagesOf(workers)).toEqual([expect.stringMatching(/cannot campaign for "b": .*no permission/)]);
  refusedKey = "";
  await sleep(3_000);
  expect(workers.ledKeys).toEqual(new Set(["a", "b"]));
});

test("it outlasts an outage, but stops its workers and rejects if it may not read the fleet", async () => {
  await using workers = new Workers();
  let error: Error | undefined = new LockBackendError("down", { retryable: true });
  const unlessFailing = <Result>(inner: () => Promise<Result>) => (error ? Promise.reject(error) : inner());
  const backend = faulty({ tryAcquire: unlessFailing });
  const provider = { ...backend, inspect: (key: string) => unlessFailing(() => backend.inspect!(key)) };
  const member = await workers.start(["a"], { provider, task: (term) => untilStopped(term).then(() => sleep(1_000)) });
  await sleep(30_000);
  error = undefined;
  await sleep(10_000);
  expect(member.keys.size).toBe(1);
  error = new LockBackendError("no permission", { retryable: false });
  await expect(member.call).rejects.toThrow("no permission");
  expect(member.keys.size).toBe(0);
  expect((await backend.inspect!("sync:")).holders).toEqual([]);
});
