import { createLocks, type Locks } from "@dlock/core";
import {
  acquireById,
  acquirePermits,
  createTicket,
  extendById,
  extendTicket,
  inspectById,
  once,
  releaseById,
  resumeTicket,
  withTicket,
} from "@dlock/core/recipes";
import { expect, test, vi } from "vitest";
import { useVirtualTime } from "../support.js";

useVirtualTime();

function wrap(locks: Locks, around: (call: () => unknown) => unknown): Locks {
  return new Proxy(locks, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name);
      return typeof member === "function" ? (...args: unknown[]) => around(() => member.apply(target, args)) : member;
    },
  });
}

test.for<[string, (call: () => unknown) => unknown]>([
  ["forwards every method", (call) => call()],
  ["makes every method async", async (call) => call()],
])("recipes keep the prefix, defaults and events behind a wrapper that %s", async ([, around]) => {
  const ticks: string[] = [];
  await using root = await createLocks("memory:", {
    waitTimeout: 200,
    on: { tickEnded: ({ key }) => ticks.push(key) },
  });
  const locks = wrap(root.prefixed("eu:"), around);
  await once(locks, "job", { every: 1_000 }, () => {});
  expect(ticks).toEqual(["eu:job"]);
  const ticket = await createTicket(await locks.acquire("order"), { ttl: 5_000 });
  expect(await resumeTicket(locks, ticket)).toMatchObject({ key: "eu:order" });
  const other = await createTicket(await locks.acquire("parcel"), { ttl: 5_000 });
  expect(await extendTicket(locks, other, { ttl: 9_000 })).toBe(true);
  expect(await withTicket(locks, other, { retryTtl: 0 }, ({ key }) => key)).toEqual({ result: "eu:parcel" });
  await acquireById(locks, "cart", "ann", { ttl: 5_000 });
  expect(await releaseById(root, "eu:cart", "ann")).toBe(true);
  await locks.acquire("gpu", { limit: 2 });
  await expect(acquirePermits(locks, "gpu", { permits: 2, limit: 2 })).rejects.toMatchObject({ waitTimeout: 200 });
});

test("acquirePermits keeps the default timeout behind an object that forwards only acquire", async () => {
  await using locks = await createLocks("memory:", { waitTimeout: 200 });
  void locks.acquire("gpu", { limit: 2, autoRenew: false });
  const partial = { acquire: locks.acquire.bind(locks) } as Locks;
  await expect(acquirePermits(partial, "gpu", { permits: 2, limit: 2 })).rejects.toMatchObject({ waitTimeout: 200 });
});

test("a lock under an id excludes the other calls of a wrapper that rewrites keys", async () => {
  await using root = await createLocks("memory:", { prefix: "shop:" });
  const locks = {
    on: root.on.bind(root),
    tryAcquire: (key, options) => root.tryAcquire(`tenant:${key}`, options),
  } as Locks;
  await acquireById(locks, "cart", "ann", { ttl: 5_000 });
  expect(await locks.tryAcquire("cart")).toBeUndefined();
  expect(await extendById(locks, "cart", "ann", { ttl: 5_000 })).toBe(true);
  expect(await inspectById(locks, "cart", "ann")).toBeDefined();
  expect(await releaseById(locks, "cart", "ann")).toBe(true);
  expect(await locks.tryAcquire("cart")).toMatchObject({ key: "shop:tenant:cart" });
});

test("acquireById rejects a wrapper that forwards late, and leaves no lock", async () => {
  await using root = await createLocks("memory:");
  const tryAcquire = (key: string) => Promise.resolve().then(() => root.tryAcquire(key));
  const locks = { on: root.on.bind(root), tryAcquire } as Locks;
  await expect(acquireById(locks, "cart", "ann", { ttl: 5_000 })).rejects.toMatchObject({ field: "locks" });
  expect(await root.acquire("cart", { waitTimeout: 1_000 })).toBeDefined();
});

test("once accepts a mock, and acquireById rejects it", async () => {
  const mock = { on: vi.fn(), tryAcquire: vi.fn(), tryWithLock: async () => ({ result: 1 }) } as unknown as Locks;
  expect(await once(mock, "job", { every: 1_000 }, () => 0)).toEqual({ result: 1 });
  expect(await once(mock, "job", { next: null }, () => 0)).toEqual({ result: 1 });
  await expect(acquireById(mock, "cart", "ann", { ttl: 5_000 })).rejects.toMatchObject({ field: "locks" });
});

test("acquireById refuses a reserved key, also behind a wrapper", async () => {
  await using root = await createLocks("memory:");
  const locks = wrap(root, (call) => call());
  await expect(acquireById(locks, "cart#dlock:gate", "ann", { ttl: 5_000 })).rejects.toMatchObject({ field: "key" });
});
