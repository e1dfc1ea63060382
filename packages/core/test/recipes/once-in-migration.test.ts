import { createLocks, LockBackendError, LockConfigError, type LockProvider } from "@dlock/core";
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

const refused = new LockBackendError("refused", { retryable: true, noEffect: true });
const withLargeTokens = () => faulty({ tryAcquire: (send) => send().then((token) => token && token + 10n ** 12n) });
const openMigration = (from: LockProvider, to: LockProvider) =>
  createLocks(migrate({ from, to, names: { from: "a", to: "b" } }));

/** Opens a migration whose first backend has the smaller tokens, and answers its first `raise` as given. */
function openWithFirstRaise(reply: () => Promise<boolean>, to = withLargeTokens()) {
  const raise = vi.fn(() => Promise.resolve(true)).mockImplementationOnce(reply);
  const slowRelease = faulty({ release: (send) => sleep(3_000).then(send) });
  const from = faulty({ claim: (_, create) => ({ ...create(), raise }) }, slowRelease);
  return openMigration(from, to);
}

test("once keeps its holds when the request that raises a token cannot be sent", async () => {
  await using locks = await openWithFirstRaise(() => Promise.reject(refused));
  expect(await once(locks, "job", { every: 60_000 }, () => "ran")).toEqual({ result: "ran" });
});

test("once rejects if it has won both backends and lost one again", async () => {
  await using locks = await openWithFirstRaise(() => Promise.resolve(false));
  await expect(once(locks, "job", { every: 60_000 }, () => {})).rejects.toThrow("Cannot tell whether");
});

test("a configuration error of the request that raises a token keeps its code", async () => {
  await using locks = await openWithFirstRaise(() => Promise.reject(new LockConfigError("user", "app", "a writer")));
  await expect(once(locks, "job", { every: 60_000 }, () => {})).rejects.toMatchObject({ code: "LOCK_CONFIG" });
});

test("once rejects if it has won both backends, and its retry after a failed raise is refused", async () => {
  const raise = vi.fn(() => Promise.reject(new LockBackendError("reset", { retryable: true })));
  const takenByAnother = faulty({ tryAcquire: async (send) => (raise.mock.calls.length > 0 ? undefined : send()) });
  const from = faulty({ claim: (_, create) => ({ ...create(), raise }) }, takenByAnother);
  await using locks = await openMigration(from, withLargeTokens());
  await expect(once(locks, "job", { every: 60_000 }, () => {})).rejects.toThrow("Cannot tell whether");
});

/** Opens a migration that cannot send its first attempt to the second backend, and releases the first one slowly. */
function openWithUnsentAttempt(releaseMs: number) {
  let attempts = 0;
  const from = faulty({ release: (send) => sleep(releaseMs).then(send) });
  const to = faulty({ tryAcquire: (send) => (attempts++ === 0 ? Promise.reject(refused) : send()) });
  return openMigration(from, to);
}

test("once runs the job as soon as its failed attempt has released the first backend", async () => {
  await using locks = await openWithUnsentAttempt(3_000);
  expect(await once(locks, "job", { every: 60_000 }, () => "ran")).toEqual({ result: "ran" });
});

test("once rejects if its unreleased hold on the first backend refuses it", async () => {
  await using locks = await openWithUnsentAttempt(20_000);
  await expect(once(locks, "job", { every: 60_000 }, () => {})).rejects.toThrow("Cannot tell whether");
});

test("once does not repeat another instance's run after a late reply to its release", async () => {
  const [from, to] = [memoryProvider(), memoryProvider()];
  let attempts = 0;
  const downOnce = faulty({ tryAcquire: (send) => (attempts++ === 0 ? Promise.reject(refused) : send()) }, to);
  const lateReply = faulty({ release: (send) => send().then(() => sleep(4_000)) }, from);
  await using first = await openMigration(lateReply, {
    ...downOnce,
    inspect: (key) => sleep(100).then(() => to.inspect!(key)),
  });
  await using second = await openMigration(from, to);
  const runners: string[] = [];
  const options = { every: 60_000, atLeast: 3_000 };
  await Promise.allSettled([
    once(first, "job", options, () => runners.push("first")),
    sleep(50).then(() => once(second, "job", options, () => runners.push("second"))),
  ]);
  expect(runners).toEqual(["second"]);
});

test("tryAcquire reports an unreachable second backend, and not its own hold on the first", async () => {
  await using locks = await openWithUnsentAttempt(20_000);
  await expect(locks.tryAcquire("job")).rejects.toThrow("refused");
});

test("once does not report noEffect if it has won both backends and cannot look for another winner", async () => {
  const to = { ...withLargeTokens(), inspect: () => Promise.reject(refused) };
  await using locks = await openWithFirstRaise(() => Promise.resolve(false), to);
  await expect(once(locks, "job", { every: 60_000 }, () => {})).rejects.toMatchObject({ noEffect: false });
});
