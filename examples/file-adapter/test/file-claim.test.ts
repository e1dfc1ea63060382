import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createLocks } from "@dlock/core";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { FileClaim } from "../src/lock/file-claim.js";
import { Ledger } from "../src/client/ledger.js";

const folder = mkdtempSync(join(tmpdir(), "dlock-file-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test("a claim that was paused before it read the clock does not take a hold that was renewed meanwhile", async () => {
  const request = { key: "renewed", owner: "test", ttl: 300, mode: "exclusive", limit: 1, join: false } as const;
  const [holder, late] = ["holder", "late"].map((id) => new FileClaim(folder, { ...request, id })) as [
    FileClaim,
    FileClaim,
  ];
  const taken = performance.now();
  await holder.tryAcquire(taken + 2_000);
  vi.spyOn(Ledger.prototype, "now").mockImplementationOnce(async function (this: Ledger) {
    expect(await holder.renew(60_000)).toBe(true);
    await sleep(400 - (performance.now() - taken));
    return this.now();
  });
  expect(await late.tryAcquire(taken + 5_000)).toBeUndefined();
  await holder.release();
});

test("a renewal does not wait for a delayed one, and the delayed one does not shorten the lease", async () => {
  const request = { key: "overlap", owner: "test", ttl: 60_000, mode: "exclusive", limit: 1, join: false } as const;
  const claim = new FileClaim(folder, { ...request, id: "holder" });
  const ledger = new Ledger(folder, request.key);
  await claim.tryAcquire(performance.now() + 10_000);

  let resume: (() => void) | undefined;
  const restart = vi.spyOn(Ledger.prototype, "restart");
  onTestFinished(() => restart.mockRestore());
  restart.mockImplementationOnce(async (token, ttl) => {
    await new Promise<void>((resolve) => {
      resume = resolve;
    });
    await ledger.restart(token, ttl);
  });
  const delayed = claim.renew(request.ttl);
  await expect.poll(() => resume).toBeDefined();
  // Outlasts a tick of the file system's clock.
  await sleep(20);
  expect(await Promise.race([claim.renew(request.ttl), sleep(10_000, "blocked", { ref: false })])).toBe(true);

  const provenUntil = (await ledger.last())?.expires ?? Number.NaN;
  resume?.();
  expect(await delayed).toBe(true);
  expect((await ledger.last())?.expires).toBeGreaterThanOrEqual(provenUntil);
  await claim.release();
});

test("a delayed renewal does not undo an extension", async () => {
  const request = { key: "extended", owner: "test", ttl: 60_000, mode: "exclusive", limit: 1, join: false } as const;
  const claim = new FileClaim(folder, { ...request, id: "holder" });
  const ledger = new Ledger(folder, request.key);
  await claim.tryAcquire(performance.now() + 60_000);

  let extension: Promise<boolean> | undefined;
  const restart = vi.spyOn(Ledger.prototype, "restart");
  onTestFinished(() => restart.mockRestore());
  restart.mockImplementationOnce(async (token, ttl) => {
    extension = claim.renew(600_000);
    await Promise.race([extension, sleep(500)]);
    await ledger.restart(token, ttl);
  });
  await claim.renew(request.ttl);
  expect(await extension).toBe(true);
  expect((await ledger.last())?.expires).toBeGreaterThan((await ledger.now()) + 500_000);
  await claim.release();
});

test("a configuration selects the adapter by its package name", async () => {
  await using locks = await createLocks({
    backends: { files: { url: `file:${folder}`, adapter: "dlock-file", require: { exclusion: "host" } } },
  });
  expect(await locks.withLock("k", (lock) => lock.fencingToken)).toBe(1n);
  expect(await locks.withLock("k", (lock) => lock.fencingToken)).toBe(2n);
});
