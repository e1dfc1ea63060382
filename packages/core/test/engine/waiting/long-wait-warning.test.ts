import { spawn } from "node:child_process";
import { hostname } from "node:os";
import { isMainThread, threadId } from "node:worker_threads";
import { createLocks, LockTimeoutError } from "@dlock/core";
import { prefix } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { once } from "@dlock/core/recipes";
import { expect, test, vi } from "vitest";
import { request, runProgram, sleep, until, useVirtualTime } from "../../support.js";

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

test("a call that waits for the lease of a dead process causes a warning", async () => {
  const warnings: object[] = [];
  const provider = memoryProvider();
  const locks = await createLocks(provider, {
    on: { warning: (notice) => notice.code === "DEAD_HOLDER" && warnings.push(notice) },
  });
  const dead = `${hostname()}:${(await runProgram("console.log(process.pid)")).trim()}`;
  const alive = await locks.acquire("alive", { owner: `${hostname()}:${process.pid}` });
  await locks.acquire("elsewhere", { owner: "another-host:1" });
  // Looks like the label of a process, and is a port.
  await locks.acquire("port", { owner: `${hostname()}:99999999` });
  await provider.claim({ ...request, key: "dead", owner: dead, ttl: 20_000 }).tryAcquire(Number.POSITIVE_INFINITY);
  const waits = ["alive", "elsewhere", "port", "dead"].map((key) => locks.acquire(key, { waitTimeout: 10_000 }));
  await Promise.allSettled(waits);
  expect(warnings).toMatchObject([{ code: "DEAD_HOLDER", key: "dead", message: expect.stringContaining(dead) }]);
  expect(warnings).toMatchObject([{ message: expect.stringMatching(/cooldown.* in \d+ s$/) }]);
  await alive.release();
});

test("waiting for a former process with this one's name and pid causes a warning within two seconds", async () => {
  const warnings: object[] = [];
  const warning = (notice: { readonly code: string }) => notice.code === "DEAD_HOLDER" && warnings.push(notice);
  const provider = memoryProvider();
  const locks = await createLocks(provider, { on: { warning } });
  const owner = `${hostname()}:${process.pid}${isMainThread ? "" : `/${threadId}`}`;
  await provider.claim({ ...request, key: "former", owner, ttl: 20_000 }).tryAcquire(Number.POSITIVE_INFINITY);
  const others = await createLocks(provider, { prefix: "b:" });
  const own = [await others.acquire("k"), await locks.acquire("k")];
  const waits = [
    locks.acquire("former", { waitTimeout: 2_000 }),
    locks.acquire("k", { waitTimeout: 2_000 }),
    // The same lock by another name.
    (await createLocks(prefix(provider, "b:"), { on: { warning } })).acquire("k", {
      waitTimeout: 2_000,
    }),
  ];
  await Promise.allSettled(waits);
  expect(warnings).toMatchObject([{ code: "DEAD_HOLDER", key: "former", message: expect.stringContaining(owner) }]);
  for (const lock of own) await lock.release();
});

test("a holder that dies while others wait causes one warning", async () => {
  // The other process lives by them.
  vi.useRealTimers();
  const dead: object[] = [];
  const provider = memoryProvider();
  await using locks = await createLocks(provider, {
    on: { warning: (notice) => notice.code === "DEAD_HOLDER" && dead.push(notice) },
  });
  const child = spawn(process.execPath, ["-e", "setInterval(() => {}, 1_000)"]);
  const held = { ...request, owner: `${hostname()}:${child.pid}`, ttl: 60_000 };
  await provider.claim(held).tryAcquire(Number.POSITIVE_INFINITY);
  // Its own ttl, which is short, says nothing about that of the holder.
  const waiting = locks.acquire("k", { ttl: 100 }).catch(() => {});
  await sleep(1_100);
  expect(dead).toEqual([]);
  child.kill("SIGKILL");
  await until(() => dead.length > 0);
  expect(dead).toMatchObject([{ key: "k" }]);
  await locks.close();
  await waiting;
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

test("neither a cooldown of this process nor the finished job of an exited one is a dead holder", async () => {
  const warnings: unknown[] = [];
  await using locks = await createLocks("memory:", { on: { warning: (notice) => warnings.push(notice) } });
  await (await locks.acquire("cooldown")).expireIn(5_000);
  await once(locks, "finished", { every: 20_000, owner: `${hostname()}:99999999` }, () => {});
  for (const key of ["cooldown", "finished"]) await locks.withLock(key, () => {});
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
