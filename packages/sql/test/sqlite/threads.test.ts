import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { createLocks } from "@dlock/core";
import { expect, onTestFinished, test } from "vitest";
import { directory } from "../helpers/store.js";

test("waiters learn of a worker thread that was terminated in its critical section, but not of one that is running", async () => {
  const url = `sqlite:${directory()}/locks.db`;
  const received: string[] = [];
  const locks = await createLocks(url, { on: { warning: ({ message }) => void received.push(message) } });
  onTestFinished(() => locks.close());
  const worker = new Worker(new URL("thread-holder.mjs", import.meta.url), { workerData: url });
  onTestFinished(async () => void (await worker.terminate()));
  const thread = worker.threadId;
  await once(worker, "message");
  await expect(locks.acquire("job", { waitTimeout: 4_500 })).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
  expect(received).toEqual([]);
  await worker.terminate();
  const wait = locks.acquire("job", { waitTimeout: 15_000 }).catch(() => {});
  await expect.poll(() => received).toEqual([expect.stringMatching(`worker thread ${thread} .* free in \\d+ s$`)]);
  await locks.close();
  await wait;
});
