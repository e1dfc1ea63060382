import { hostname } from "node:os";
import { BroadcastChannel } from "node:worker_threads";
import { createLocks } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { expect, onTestFinished, test } from "vitest";
import { request, sleep, stall, useVirtualTime } from "../../support.js";

useVirtualTime();

const thread = 7_000;

/** Waits for the lock of a simulated worker thread, and resolves with the warnings. `onPing` gets the first ping. */
async function warningsOfWait(onPing: (holder: { reply: () => void; release: () => Promise<void> }) => Promise<void>) {
  const warnings: object[] = [];
  const provider = memoryProvider();
  await using locks = await createLocks(provider, { on: { warning: (notice) => warnings.push(notice) } });
  const claim = provider.claim({ ...request, key: "k", owner: `${hostname()}:${process.pid}/${thread}`, ttl: 60_000 });
  await claim.tryAcquire(Number.POSITIVE_INFINITY);
  const channel = new BroadcastChannel("dlock.threads");
  onTestFinished(() => channel.close());
  const ping = new Promise((resolve) => (channel.onmessage = resolve));
  // This is long enough for one ping.
  const wait = locks.withLock("k", { waitTimeout: 1_500 }, () => {}).catch(() => {});
  await ping;
  await onPing({ reply: () => channel.postMessage(`${thread} runs`), release: () => claim.release() });
  await wait;
  await sleep(5_000);
  return warnings;
}

test("a thread that never replies is reported, with the time that its lease has left", async () => {
  const message = expect.stringMatching(`worker thread ${thread} .* free in 57 s$`);
  expect(await warningsOfWait(async () => {})).toMatchObject([{ code: "DEAD_HOLDER", message }]);
});

test("a thread that is busy for over a second is not reported", async () => {
  const warnings = await warningsOfWait(async ({ reply }) => {
    await sleep(1_500);
    reply();
  });
  expect(warnings).toEqual([]);
});

test("a stall of the whole process does not count against the thread", async () => {
  const warnings = await warningsOfWait(async ({ reply }) => {
    stall(10_000);
    await sleep(200);
    reply();
  });
  expect(warnings).toEqual([]);
});

test("a thread that releases its lock and exits without a reply is not reported", async () => {
  expect(await warningsOfWait(({ release }) => release())).toEqual([]);
});
