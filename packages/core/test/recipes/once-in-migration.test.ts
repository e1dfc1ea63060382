import { createLocks, LockBackendError, type LockProvider } from "@dlock/core";
import { migrate } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { once } from "@dlock/core/recipes";
import { expect, test, vi } from "vitest";
import { faulty, sleep, useVirtualTime } from "../support.js";

useVirtualTime();

/** The first instance's request to the second backend fails, and arrives 2.5 seconds later. */
async function runTick(winnerLatencyMs: number) {
  const [from, to] = [memoryProvider(), memoryProvider()];
  const open = (link: LockProvider) =>
    createLocks(migrate({ from, to: link, names: { from: "a", to: "b" } }), { prefix: "app:" });
  let hasFailed = false;
  const resetOnce = faulty(
    {
      tryAcquire(send, deadline, request) {
        if (hasFailed) return send();
        hasFailed = true;
        // The attempt arrives after its connection was reset. Core's clean-up follows at its deadline.
        const late = to.claim(request);
        void sleep(2_500).then(() => late.tryAcquire(deadline));
        void sleep(5_000).then(() => late.release());
        return Promise.reject(new LockBackendError("reset", { retryable: true }));
      },
    },
    to,
  );
  // The slow probe before the retry lets the second instance take the first backend.
  await using first = await open({ ...resetOnce, inspect: (key) => sleep(100).then(() => to.inspect!(key)) });
  await using second = await open(faulty({ tryAcquire: (send) => sleep(winnerLatencyMs).then(send) }, to));
  const task = vi.fn();
  const [sender] = await Promise.allSettled([
    once(first, "job", { every: 60_000 }, task),
    sleep(50).then(() => once(second, "job", { every: 60_000, owner: "second" }, task)),
  ]);
  return { sender, runs: task.mock.calls.length };
}

test("once rejects if its late request may take the second backend from the holder of the first", async () => {
  const reason = { code: "LOCK_BACKEND", message: expect.stringContaining("Cannot tell whether the job") };
  expect(await runTick(3_000)).toMatchObject({ runs: 0, sender: { status: "rejected", reason } });
});

test("once skips the tick after a failed request if another instance holds both backends", async () => {
  expect(await runTick(1)).toEqual({ runs: 1, sender: { status: "fulfilled", value: undefined } });
});

/** Opens a migration whose first backend has the smaller tokens, and answers its first `raise` as given. */
async function openWithFirstRaise(reply: () => Promise<boolean>) {
  const raise = vi.fn(() => Promise.resolve(true)).mockImplementationOnce(reply);
  const slowRelease = faulty({ release: (send) => sleep(3_000).then(send) });
  const from = faulty({ claim: (_, create) => ({ ...create(), raise }) }, slowRelease);
  const to = faulty({ tryAcquire: (send) => send().then((token) => token && token + 10n ** 12n) });
  return createLocks(migrate({ from, to, names: { from: "a", to: "b" } }));
}

test("once keeps its holds when the request that raises a token cannot be sent", async () => {
  const refused = new LockBackendError("refused", { retryable: true, noEffect: true });
  await using locks = await openWithFirstRaise(() => Promise.reject(refused));
  expect(await once(locks, "job", { every: 60_000 }, () => "ran")).toEqual({ result: "ran" });
});

test("once rejects if it has won both backends and lost one again", async () => {
  await using locks = await openWithFirstRaise(() => Promise.resolve(false));
  await expect(once(locks, "job", { every: 60_000 }, () => {})).rejects.toThrow("Cannot tell whether");
});
