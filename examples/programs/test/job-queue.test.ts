import { readFileSync } from "node:fs";
import { createLocks, type Locks } from "@dlock/core";
import { isSelected, startRedis } from "@dlock/testbed";
import { type Queue, UnrecoverableError, type Worker } from "bullmq";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { importBlock, type Work } from "./import-block.js";

const page = readFileSync(new URL("../../../docs/recipes/job-queue.md", import.meta.url), "utf8");
const [handlerCode = "", workerCode = ""] = [...page.matchAll(/^```ts\n(.*?)^```/gms)].map(([, code]) => code);

async function setUp() {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  async function openLocks(): Promise<Locks> {
    const opened = await createLocks(redis.url, { on: { warning() {} } });
    onTestFinished(() => opened.close());
    return opened;
  }
  async function startWorker(work: Work, options = "", workerLocks?: Locks) {
    const code = workerCode.replace("{ connection }", `{ connection, ${options} }`);
    const scope = { locks: workerLocks ?? (await openLocks()), work };
    const { worker } = await importBlock<{ worker: Worker }>(code, redis.url, scope);
    onTestFinished(() => worker.close(true));
    await worker.waitUntilReady();
    return { worker, locks: scope.locks };
  }
  const locks = await openLocks();
  type Handler = { queue: Queue; placeOrder: (order: string, delay?: number) => Promise<void> };
  const { queue, placeOrder } = await importBlock<Handler>(handlerCode, redis.url, { locks });
  onTestFinished(() => queue.close());
  const holders = async () => (await locks.inspect("order:A")).holders;
  const completed = (count: number) => expect.poll(() => queue.getCompletedCount()).toBe(count);
  return { redis, locks, queue, placeOrder, startWorker, holders, completed };
}

describe.runIf(isSelected("redis"))("the queue recipe of the manual", () => {
  test("keeps the order locked between attempts, and ships a doubly submitted order once", async () => {
    const { placeOrder, startWorker, holders, completed } = await setUp();
    const work = vi.fn<Work>().mockRejectedValueOnce(new Error("the carrier is down"));
    await startWorker(work);
    await placeOrder("A");
    await placeOrder("A");
    expect(work).toHaveBeenCalledTimes(2);
    await completed(2);
    expect(work).toHaveBeenCalledTimes(2);
    await expect.poll(holders).toEqual([]);
  });

  test.for([
    [new Error("the carrier is down"), 3],
    [new UnrecoverableError("the address does not exist"), 1],
  ] as const)("unlocks the order after the last attempt has failed with %s", async ([error, attempts]) => {
    const { locks, placeOrder, startWorker } = await setUp();
    const work = vi.fn<Work>().mockRejectedValue(error);
    await startWorker(work);
    await placeOrder("A");
    await locks.withLock("order:A", { waitTimeout: 30_000 }, () => expect(work).toHaveBeenCalledTimes(attempts));
  });

  test("does not use up a job's attempts while the lock backend is down", async () => {
    const { redis, queue, placeOrder, startWorker, completed } = await setUp();
    const link = await redis.link();
    const locks = await createLocks(link.url, { backendTimeout: 500, on: { warning() {} } });
    onTestFinished(() => locks.close());
    const work = vi.fn<Work>();
    await startWorker(work, "", locks);
    link.cut();
    await placeOrder("A");
    await expect.poll(() => queue.getDelayedCount()).toBe(1);
    expect((await queue.getJob("1"))?.attemptsMade).toBe(0);
    link.heal();
    await completed(1);
    expect(work).toHaveBeenCalledOnce();
  });

  test("leaves a job and its attempts to the next worker once the locks are closed", async () => {
    const { queue, placeOrder, startWorker, completed } = await setUp();
    const work = vi.fn<Work>();
    const stopping = await startWorker(work);
    await stopping.locks.close();
    await placeOrder("A");
    await expect.poll(() => queue.getDelayedCount()).toBe(1);
    await stopping.worker.close();
    expect((await queue.getJob("1"))?.attemptsMade).toBe(0);
    await startWorker(work);
    await completed(1);
    expect(work).toHaveBeenCalledOnce();
  });

  test("keeps the order of a delayed job locked for the delay", async () => {
    const { queue, placeOrder, startWorker, holders, completed } = await setUp();
    await startWorker(async () => {});
    await placeOrder("A", 3_600_000.5);
    expect((await holders())[0]?.expiresIn).toBeGreaterThan(3_600_000);
    await queue.promoteJobs();
    await completed(1);
    await expect.poll(holders).toEqual([]);
  });

  test("postpones a stalled job while its first worker holds the lock, and runs other jobs meanwhile", async () => {
    const { locks, queue, placeOrder, startWorker, completed } = await setUp();
    const hang = vi.fn<Work>(() => new Promise(() => {}));
    const stalled = await startWorker(hang, "lockDuration: 500, skipLockRenewal: true, skipStalledCheck: true");
    await placeOrder("A");
    await expect.poll(() => hang).toHaveBeenCalled();
    const work = vi.fn<Work>();
    await startWorker(work, "stalledInterval: 200");
    await expect.poll(() => queue.getDelayedCount()).toBe(1);
    await placeOrder("B");
    await completed(1);
    expect(work).toHaveBeenCalledTimes(1);
    // `close` leaves the lease of a hung task to expire, which the forced release spares the test.
    await stalled.locks.close({ timeout: 500 });
    await locks.forceRelease("order:A", { any: true, grace: 0 });
    await completed(2);
    expect(work).toHaveBeenCalledTimes(2);
  });
});
