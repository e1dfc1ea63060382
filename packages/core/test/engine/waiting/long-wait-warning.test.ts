import { createLocks, LockTimeoutError } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { expect, test } from "vitest";
import { request, sleep, until, useVirtualTime } from "../../support.js";

useVirtualTime();

test("a wait of two ttl for what this very process holds is reported, naming the holder", async () => {
  const warnings: { code: string; message: string }[] = [];
  const locks = await createLocks("memory:", { on: { warning: (notice) => warnings.push(notice) } });
  const holder = await locks.acquire("k", { ttl: 200, owner: "importer" });
  const waiter = locks.acquire("k", { ttl: 200 });
  await until(() => warnings.length > 0);
  expect(warnings).toMatchObject([{ code: "SELF_DEADLOCK", key: "k", message: expect.stringContaining('"importer"') }]);
  await holder.release();
  await (await waiter).release();
  expect(warnings).toHaveLength(1);
});

test("a wait for what other locks of this process hold is reported too", async () => {
  const warnings: object[] = [];
  const provider = memoryProvider();
  const [outer, inner] = [
    await createLocks(provider),
    await createLocks(provider, { on: { warning: (notice) => warnings.push(notice) } }),
  ];
  await outer.withLock("k", async () => {
    await expect(inner.acquire("k", { ttl: 400, waitTimeout: 2_500 })).rejects.toBeInstanceOf(LockTimeoutError);
  });
  expect(warnings).toMatchObject([{ code: "SELF_DEADLOCK", key: "k" }]);
});

test("a wait for a lock that goes from holder to holder causes no warning", async () => {
  const warnings: unknown[] = [];
  const locks = await createLocks("memory:", { on: { warning: (notice) => warnings.push(notice) } });
  const section = () => locks.withLock("k", { ttl: 200 }, () => sleep(20));
  await Promise.all(Array.from({ length: 30 }, section));
  expect(warnings).toEqual([]);
});

test("a wait for a second permit is no deadlock while another process has one", async () => {
  const warnings: unknown[] = [];
  const provider = memoryProvider();
  await using locks = await createLocks(provider, { on: { warning: (notice) => warnings.push(notice) } });
  await provider.claim({ ...request, key: "seats", limit: 2, ttl: 5_000 }).tryAcquire(Number.POSITIVE_INFINITY);
  await locks.acquire("seats", { limit: 2 });
  await locks.acquire("seats", { limit: 2 });
  expect(warnings).toEqual([]);
});
