import { createLocks, type Locks } from "@dlock/core";
import { acquirePermits, createTicket, once, resumeTicket } from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { useOwnTime } from "../support.js";

useOwnTime();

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
  await locks.acquire("gpu", { limit: 2 });
  await expect(acquirePermits(locks, "gpu", { permits: 2, limit: 2 })).rejects.toMatchObject({ waitTimeout: 200 });
});

test("acquirePermits keeps the default timeout behind an object that forwards only acquire", async () => {
  await using locks = await createLocks("memory:", { waitTimeout: 200 });
  void locks.acquire("gpu", { limit: 2, autoRenew: false });
  const partial = { acquire: locks.acquire.bind(locks) } as Locks;
  await expect(acquirePermits(partial, "gpu", { permits: 2, limit: 2 })).rejects.toMatchObject({ waitTimeout: 200 });
});
