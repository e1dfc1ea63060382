import { createLocks, LockConfigError, type LockProvider } from "@dlock/core";
import { migrate, observe, quorum, route } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { expect, test } from "vitest";
import { sessionProvider, useVirtualTime } from "../../support.js";

useVirtualTime();

const names = { from: "a", to: "b" };

test('alive: "lease" refuses a key whose holds are sessions before anything is sent, in every call, and no other key', async () => {
  const lease = memoryProvider();
  const sessions = sessionProvider();
  let asked = 0;
  const mixed = observe(route({ routes: { "job:*": lease }, default: sessions }), () => asked++);
  const locks = await createLocks(mixed);
  const options = { alive: "lease" } as const;
  for (const call of [
    () => locks.acquire("k", options),
    () => locks.tryAcquire("k", options),
    () => locks.withLock("k", options, () => {}),
    () => locks.tryWithLock("k", options, () => {}),
    () => locks.acquireAll(["k"], options),
  ]) {
    await expect(call()).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "alive", key: "k" });
  }
  expect(asked).toBe(0);
  const holder = await locks.acquire("k");
  await expect(locks.tryAcquire("k", options)).rejects.toBeInstanceOf(LockConfigError);
  const waiter = locks.acquire("k");
  await expect(locks.acquire("k", options)).rejects.toBeInstanceOf(LockConfigError);
  await holder.release();
  await (await waiter).release();
  await locks.withLock("k", async () => {
    const inner = locks.withLock("k", { ...options, reentrant: true }, () => {});
    await expect(inner).rejects.toBeInstanceOf(LockConfigError);
  });
  expect(await (await locks.acquire("job:1", options)).expireIn(50)).toBe(true);
  await expect(locks.acquire("k", { alive: "session" as never })).rejects.toMatchObject({ field: "alive" });
});

test.each<[string, () => LockProvider]>([
  ["quorum", () => quorum([sessionProvider(), sessionProvider(), sessionProvider()])],
  ["migrate", () => migrate({ from: memoryProvider(), to: sessionProvider(), names })],
])('through %s alive: "lease" refuses a key as soon as one of its backends has sessions', async (_, make) => {
  const locks = await createLocks(make());
  await expect(locks.tryAcquire("k", { alive: "lease" })).rejects.toMatchObject({ field: "alive" });
  await using lock = await locks.acquire("k");
  await expect(lock.expireIn(100)).rejects.toBeInstanceOf(LockConfigError);
});
