import { createLocks, LockBackendError, type Locks } from "@dlock/core";
import { expect, test } from "vitest";
import { faulty, never, sleep, useVirtualTime } from "../../support.js";
import { callAtRates, errorsOf, keysOf, LimitedServer } from "./limited-server.js";

useVirtualTime();

const refused = new LockBackendError("connect ECONNREFUSED", { retryable: true, noEffect: true });

test.each<[string, (locks: Locks, key: string) => Promise<unknown>]>([
  ["acquire", (locks, key) => locks.acquire(key)],
  ["tryAcquire", (locks, key) => locks.tryAcquire(key)],
  ["acquire, twice per key", (locks, key) => Promise.any([locks.acquire(key), locks.acquire(key)])],
])("on a silent backend, every queued %s fails after exactly its backendTimeout", async (_, call) => {
  const server = new LimitedServer(200);
  await using locks = await createLocks(server.provider, { backendTimeout: 1_000, on: { warning() {} } });
  server.outage = "silent";
  const durations = keysOf(500).map(async (key, index) => {
    await sleep(5 * index);
    const since = performance.now();
    return call(locks, key).catch(() => performance.now() - since);
  });
  expect(new Set(await Promise.all(durations))).toEqual(new Set([1_000]));
  expect(server.attempts.length).toBeLessThan(250);
});

test.each([
  { outage: "silent", message: "did not answer" },
  { outage: refused, message: "ECONNREFUSED" },
] as const)("an outage in a burst fails the rest in time, with the cause: $message", async ({ outage, message }) => {
  const server = new LimitedServer(200);
  await using locks = await createLocks(server.provider, { backendTimeout: 1_000 });
  const calls = errorsOf(keysOf(450).map((key) => locks.acquire(key)));
  await sleep(1_500);
  server.outage = outage;
  const since = performance.now();
  const errors = await calls;
  expect(performance.now() - since).toBeGreaterThanOrEqual(1_000);
  expect(performance.now() - since).toBeLessThan(1_400);
  expect(errors.length).toBeGreaterThan(80);
  expect(errors.filter((error) => !error.message.includes(message))).toEqual([]);
  server.outage = undefined;
});

test("after a short outage, the retries of a burst wait their turn beyond backendTimeout", async () => {
  const server = new LimitedServer(100);
  await using locks = await createLocks(server.provider, { backendTimeout: 1_500 });
  server.outage = refused;
  const calls = errorsOf(keysOf(250).map((key) => locks.acquire(key)));
  await sleep(20);
  server.outage = undefined;
  expect(await calls).toEqual([]);
});

test("queued releases give up after backendTimeout, and are repeated in the background", async () => {
  const server = new LimitedServer(10_000);
  await using locks = await createLocks(server.provider, { backendTimeout: 1_000 });
  const set = await locks.acquireAll(keysOf(300));
  server.outage = "silent";
  const since = performance.now();
  expect(await set.release()).toBe(false);
  expect(performance.now() - since).toBeLessThan(1_010);
  server.outage = undefined;
  await sleep(2_000);
  expect((await locks.inspect("key:0")).holders).toEqual([]);
});

test("keys whose requests hang do not block the other keys of their backend", async () => {
  const server: LimitedServer = new LimitedServer(10_000, 2, {
    tryAcquire: (inner, _, { key }) => (key.startsWith("dead") ? never() : server.serve(inner)),
  });
  await using locks = await createLocks(server.provider, { waitTimeout: 1_000 });
  const keys = keysOf(150).flatMap((key) => [key, ...keysOf(3, `dead:${key}`)]);
  const errors = await errorsOf(keys.map((key) => locks.acquire(key)));
  expect(errors.filter(({ key }) => !key?.startsWith("dead"))).toEqual([]);
});

test("a steady load on a silent backend is never told to lower its concurrency", async () => {
  const server = new LimitedServer(1_000);
  await using locks = await createLocks(server.provider, { waitTimeout: 2_000, on: { warning() {} } });
  await locks.withLock("first", () => {});
  server.outage = "silent";
  const { errors } = await callAtRates([100, 100, 100, 100, 100], (index) => locks.acquire(`${index}`));
  expect(errors).toHaveLength(500);
  expect(errors.find(({ message }) => message.includes("backlog"))).toBeUndefined();
});

test.each<[string, (locks: Locks, key: string, signal: AbortSignal) => Promise<unknown>]>([
  ["acquire", (locks, key, signal) => locks.acquire(key, { signal })],
  ["tryAcquire", (locks, key, signal) => locks.tryAcquire(key, { signal })],
  [
    "acquire, twice per key",
    (locks, key, signal) => Promise.any([key, key].map((same) => locks.acquire(same, { signal }))),
  ],
])("a cancelled %s does not make a silent backend look alive", async (_, call) => {
  // Like the real adapters, this ends an attempt that still waits for a connection when its claim is released.
  const pending = new Map<string, (token: undefined) => void>();
  const provider = faulty({
    tryAcquire: (_inner, _deadline, { id }) => new Promise((resolve) => pending.set(id, resolve)),
    release: async (_inner, { id }) => pending.get(id)?.(undefined),
  });
  await using locks = await createLocks(provider, { backendTimeout: 1_000, on: { warning() {} } });
  const cancelled = keysOf(200).map((key, index) => {
    const controller = new AbortController();
    setTimeout(() => controller.abort(), 500 + 4 * index);
    return call(locks, key, controller.signal).catch(() => {});
  });
  const since = performance.now();
  await expect(locks.acquire("queued")).rejects.toThrow("did not answer");
  expect(performance.now() - since).toBe(1_000);
  await Promise.all(cancelled);
});

test("in a backlog of thousands, each error still names its key and the cause of the outage", async () => {
  const server = new LimitedServer(100);
  const locks = await createLocks(server.provider, { waitTimeout: 300, on: { warning() {} } });
  server.outage = refused;
  const failing = errorsOf([locks.tryAcquire("first")]);
  server.outage = "silent";
  await failing;
  const errors = await errorsOf(keysOf(1_200).map((key) => locks.acquire(key)));
  const message = 'Cannot acquire "key:150" after trying for 300 ms: connect ECONNREFUSED';
  expect(errors[150]).toMatchObject({ key: "key:150", message, cause: refused, retryable: true });
});
