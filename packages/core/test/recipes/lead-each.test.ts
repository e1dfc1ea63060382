import { createLocks, type Guarantees, type LockProvider, type Locks } from "@dlock/core";
import { route } from "@dlock/core/combinators";
import { leadEach, type LeadEachTask } from "@dlock/core/recipes";
import { expect, test, vi } from "vitest";
import { faulty, never, sleep, useVirtualTime } from "../support.js";
import { untilStopped } from "./until-stopped.js";
import { keysUpTo, Workers } from "./workers.js";

useVirtualTime();

function providerWith(guarantees: Partial<Guarantees>): LockProvider {
  const provider = faulty({});
  return { ...provider, guarantees: { ...provider.guarantees, ...guarantees } };
}

/** Resolves with the keys that get a worker within ten seconds. */
async function ledKeysOf(locks: Locks, keys: readonly string[], owner?: string): Promise<string[]> {
  const led: string[] = [];
  await leadEach(locks, "sync", { keys, owner, signal: AbortSignal.timeout(10_000) }, (term, key) => {
    led.push(key);
    return untilStopped(term);
  });
  return led;
}

test("its signal stops the tasks with its reason, and leaves no lock and no timer behind", async () => {
  await using locks = await createLocks(faulty({}));
  const stop = new AbortController();
  const reasons: unknown[] = [];
  const call = leadEach(locks, "sync", { keys: ["a", "b"], signal: stop.signal }, async (term) => {
    await untilStopped(term);
    await sleep(1_000);
    reasons.push(term.signal.reason);
  });
  await sleep(5_000);
  stop.abort("deploy");
  await call;
  expect(reasons).toEqual(["deploy", "deploy"]);
  for (const key of ["sync:", "sync:a", "sync:b"]) expect((await locks.inspect(key)).holders).toEqual([]);
  await sleep(60_000);
  expect(vi.getTimerCount()).toBe(0);
});

test("close stops the tasks at once, and each leads and takes locks until it has wound down", async () => {
  await using workers = new Workers();
  const flushed: string[] = [];
  const task: LeadEachTask = async (term, key) => {
    await untilStopped(term);
    await sleep(4_000);
    term.throwIfLost();
    await closing.locks.withLock(`outbox:${key}`, () => flushed.push(key));
  };
  const [closing] = [await workers.start(keysUpTo(6), { task }), await workers.start(keysUpTo(6))];
  await sleep(5_000);
  const closedAt = performance.now();
  await Promise.all([closing.locks.close({ grace: 60_000 }), closing.call]);
  expect(performance.now() - closedAt).toBeCloseTo(4_000, -2);
  await sleep(1);
  expect(flushed).toHaveLength(3);
  expect(workers).toMatchObject({ shares: [0, 6], longestGapMs: 0, warnings: [] });
});

test.each([
  ["it leads nothing", () => []],
  ["keys() hangs", never<string[]>],
])("after close, it resolves when the other locked work has ended, even if %s", async (_, keys) => {
  await using workers = new Workers();
  const { locks, call } = await workers.start(keys);
  void locks.withLock("other", () => sleep(8_000));
  const startedAt = performance.now();
  await sleep(5_000);
  void locks.close({ grace: 60_000 });
  await call;
  expect(performance.now() - startedAt).toBeCloseTo(8_000, -2);
});

test("its signal does not wait for a backend that does not answer", async () => {
  await using workers = new Workers();
  const backend = faulty({}, workers.backend);
  let isSilent = (key: string): boolean => key !== "sync:";
  const provider = { ...backend, inspect: (key: string) => (isSilent(key) ? never<never>() : backend.inspect!(key)) };
  const [member] = [await workers.start(keysUpTo(20), { provider }), await workers.start(keysUpTo(20))];
  await sleep(30_000);
  isSilent = () => true;
  await sleep(3_000);
  const stoppedAt = performance.now();
  await member.stop();
  expect(performance.now()).toBe(stoppedAt);
});

test("with a signal that has aborted, it does nothing", async () => {
  const provider = faulty({});
  await using locks = await createLocks(provider);
  const keys = vi.fn(() => ["a"]);
  await leadEach(locks, "sync", { keys, signal: AbortSignal.abort() }, untilStopped);
  expect([keys.mock.calls, provider.claims]).toEqual([[], []]);
});

test("neither the default limits of createLocks nor the longest owner end the membership", async () => {
  await using locks = await createLocks(faulty({}), { maxHold: 1, waitTimeout: 0 });
  const writer = await locks.acquire("sync:", { maxHold: Infinity });
  void sleep(1_000).then(() => writer.release());
  expect(await ledKeysOf(locks, ["a"], "€".repeat(341))).toEqual(["a"]);
});

test.each<[string, unknown[], string]>([
  ["no options", ["sync", untilStopped], "keys"],
  ["a string as keys", ["sync", { keys: "abc" }, untilStopped], "keys"],
  ["a promise as keys", ["sync", { keys: Promise.resolve(["a"]) }, untilStopped], "keys"],
  ["the keys in place of the options", ["sync", ["a"], untilStopped], "options"],
  ["an unknown option", ["sync", { keys: [], every: 1 }, untilStopped], "options"],
  ["a retry that leader refuses", ["sync", { keys: [], retry: 60_000 }, untilStopped], "retry"],
  ["a controller as signal", ["sync", { keys: [], signal: new AbortController() }, untilStopped], "signal"],
  ["no task", ["sync", { keys: [] }], "task"],
  ["an empty name", ["", { keys: [] }, untilStopped], "name"],
  ["a name that leaves no room", ["x".repeat(1_024), { keys: [] }, untilStopped], "name"],
])("it refuses %s", async (_, args, field) => {
  await using locks = await createLocks("memory:");
  await expect(Reflect.apply(leadEach, undefined, [locks, ...args])).rejects.toMatchObject({
    code: "LOCK_CONFIG",
    field,
  });
});

test.each<[string, Partial<Guarantees>, string]>([
  ["whose locks occupy connections", { alive: "connection" }, 'the default strategy "version"'],
  ["without read locks", { modes: ["exclusive"] }, 'the feature "readers"'],
])("it refuses a backend %s, and works with the route that it names", async (_, guarantees, advice) => {
  await using refused = await createLocks(providerWith(guarantees), { prefix: "shop:" });
  const message = expect.stringContaining(`${advice} to the configuration, and route "shop:sync:*" to it.`);
  await expect(leadEach(refused, "sync", { keys: never }, untilStopped)).rejects.toMatchObject({
    code: "LOCK_CONFIG",
    message,
  });
  const routed = route({ default: providerWith(guarantees), routes: { "shop:sync:*": faulty({}) } });
  await using locks = await createLocks(routed, { prefix: "shop:" });
  expect(await ledKeysOf(locks, ["a"])).toEqual(["a"]);
});

test("a key whose own route would occupy a connection is skipped", async () => {
  const warning = vi.fn();
  const routed = route({ default: faulty({}), routes: { "sync:b": providerWith({ alive: "connection" }) } });
  await using locks = await createLocks(routed, { on: { warning } });
  expect(await ledKeysOf(locks, ["a", "b"])).toEqual(["a"]);
  expect(warning.mock.calls).toMatchObject([[{ message: expect.stringContaining("run out of connections") }]]);
});

test("it follows a wrapper that rewrites keys to their route", async () => {
  const routed = route({ default: providerWith({ alive: "connection" }), routes: { "eu:*": faulty({}) } });
  await using locks = await createLocks(routed);
  const wrapper: Pick<Locks, "acquire" | "tryAcquire" | "inspect" | "on"> = {
    acquire: (key, options) => locks.acquire(`eu:${key}`, options),
    tryAcquire: (key, options) => locks.tryAcquire(`eu:${key}`, options),
    inspect: (key) => locks.inspect(`eu:${key}`),
    on: (name, listener) => locks.on(name, listener),
  };
  expect(await ledKeysOf(wrapper as Locks, ["a"])).toEqual(["a"]);
});
