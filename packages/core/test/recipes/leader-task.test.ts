import { createLocks, type LockEvents, type LockProvider, type Locks } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { leader, type LeaderTask, type LockTerm, once, runNow } from "@dlock/core/recipes";
import { expect, test, vi } from "vitest";
import { faulty, never, sleep, until, useVirtualTime } from "../support.js";
import { untilStopped } from "./until-stopped.js";

useVirtualTime();

/** By default the provider wraps the memory backend, so that `close` treats it like a server. */
async function open(provider: LockProvider = faulty({})) {
  const warnings: LockEvents["warning"][] = [];
  const on = { warning: (warning: LockEvents["warning"]) => warnings.push(warning) };
  const [locks, rival] = [await createLocks(provider, { on }), await createLocks(provider, { on })];
  return { provider, locks, rival, warnings };
}

test("close stops the task at once, and it leads and takes locks until it has wound down", async () => {
  const { locks, rival, warnings } = await open();
  const events: string[] = [];
  const run = leader(locks, "k", async (term) => {
    await untilStopped(term);
    await sleep(1_000);
    term.throwIfLost();
    await locks.withLock("outbox", () => events.push("flushed"));
  });
  await sleep(10);
  const next = rival.withLock("k", () => events.push("next"));
  const closedAt = performance.now();
  await Promise.all([locks.close({ grace: 60_000 }), run, next]);
  expect(performance.now() - closedAt).toBeCloseTo(1_000, -2);
  expect([events, warnings]).toEqual([["flushed", "next"], []]);
});

test("after close, it resolves only when the other locked work has ended", async () => {
  const { locks } = await open();
  const run = leader(locks, "k", untilStopped);
  const ended = vi.fn();
  void locks.withLock("other", () => sleep(3_000).then(ended));
  await sleep(10);
  void locks.close({ grace: 60_000 });
  await run;
  expect(ended).toHaveBeenCalled();
});

test.each<[string, (locks: Locks) => Promise<unknown>]>([
  ["a task", (locks) => locks.withLock("outer", () => leader(locks, "k", untilStopped))],
  [
    "a block",
    async (locks) => {
      await using _ = await locks.acquire("outer");
      await leader(locks, "k", untilStopped);
    },
  ],
])("inside %s, it does not wait for the close that waits for its caller", async (_, run) => {
  const { locks } = await open();
  const running = run(locks);
  await sleep(10);
  const closedAt = performance.now();
  await Promise.all([locks.close({ grace: 60_000 }), running]);
  expect(performance.now() - closedAt).toBeLessThan(100);
});

test("its signal ends the campaign of a leader and of a candidate, and leaves the locks open", async () => {
  const { locks, rival, warnings } = await open();
  const stop = new AbortController();
  const task = vi.fn<LeaderTask>((term) => untilStopped(term).then(() => term.signal.throwIfAborted()));
  const runs = [locks, rival].map((one) => leader(one, "k", { signal: stop.signal }, task));
  await sleep(60_000);
  stop.abort();
  await Promise.all(runs);
  expect(task).toHaveBeenCalledOnce();
  expect(await locks.inspect("k")).toMatchObject({ holders: [], waiters: [] });
  expect(warnings).toEqual([]);
});

test.each<[string, LeaderTask, RegExp]>([
  ["throws", () => Promise.reject(new Error("boom")), /its task failed: boom/],
  ["is aborted by another signal", async () => AbortSignal.abort().throwIfAborted(), /its task failed/],
  ["returns early", async () => {}, /its task returned/],
])("a task that %s is reported each time, and runs again after a pause", async (_, task, message) => {
  const { locks, rival, warnings } = await open();
  const terms: LockTerm[] = [];
  const run = leader(locks, "k", { retry: 1_000 }, (term) => {
    terms.push(term);
    return task(term);
  });
  await sleep(3_500);
  expect((await rival.inspect("k")).holders).toEqual([]);
  expect(terms.map(({ signal }) => signal.aborted)).toEqual([true, true, true]);
  expect(warnings).toMatchObject(terms.map(() => ({ code: "STEPPED_DOWN", message: expect.stringMatching(message) })));
  await Promise.all([locks.close(), run]);
});

test.each<[string, LeaderTask, number]>([
  ["stops", (term) => untilStopped(term).then(() => term.throwIfLost()), 2],
  ["hangs", never, 1],
])("a loss is reported once if the task %s", async (_, work, termCount) => {
  const { provider, locks, warnings } = await open(memoryProvider());
  const task = vi.fn(work);
  void leader(locks, "k", task);
  await sleep(10);
  await provider.forceRelease!("k");
  await sleep(10_000);
  expect(warnings).toMatchObject([{ code: "STEPPED_DOWN", error: { code: "LOCK_LOST" } }]);
  expect(task).toHaveBeenCalledTimes(termCount);
  await locks.close();
});

test("resign hands over without a warning, and certainFor tells who leads", async () => {
  const { locks, rival, warnings } = await open();
  const terms: LockTerm[] = [];
  const runs = [locks, rival].map((one) =>
    leader(one, "k", async (term) => {
      terms.push(term);
      await untilStopped(term);
      term.throwIfLost();
    }),
  );
  await until(() => terms.length === 1);
  await terms[0]!.resign();
  await until(() => terms.length === 2);
  expect(terms.map((term) => term.certainFor() > 0)).toEqual([false, true]);
  await Promise.all([locks.close(), rival.close(), ...runs]);
  expect(warnings).toEqual([]);
});

test("without a listener, the process is warned of every term", async () => {
  const emitWarning = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const locks = await createLocks("memory:");
  const run = leader(locks, "k", async () => {});
  await sleep(7_000);
  await Promise.all([locks.close(), run]);
  const count = emitWarning.mock.calls.length;
  emitWarning.mockRestore();
  expect(count).toBe(3);
});

test("it rejects if it cannot campaign", async () => {
  const { locks } = await open();
  await expect(leader(locks, "k", { retry: 60_000 }, untilStopped)).rejects.toMatchObject({ field: "retry" });
  // @ts-expect-error The options come first.
  await expect(leader(locks, "k", untilStopped, {})).rejects.toThrow("leader takes the options before the task");
});

test("inside a task that holds its key, it rejects with advice that it accepts", async () => {
  const { locks } = await open();
  const jobs = locks.prefixed("jobs:");
  await jobs.withLock("k", async () => {
    const message = expect.stringMatching(/^"jobs:k" [^.]*\. Start the leader outside that task, or [^.]*name\.$/);
    const error = { code: "LOCK_REENTRY", key: "jobs:k", message };
    await expect(leader(jobs, "k", untilStopped)).rejects.toMatchObject(error);
    await expect(leader(jobs, "k").terms().next()).rejects.toMatchObject(error);
  });
});

test("the signal of a loop's term aborts with the loop body, and an election cannot be awaited", async () => {
  const { locks } = await open();
  const election = leader(locks, "k");
  // @ts-expect-error Awaiting it would not wait for a term.
  expect(await (async () => election)()).toBe(election);
  const signals: LockTerm["signal"][] = [];
  for await (const { signal } of election.terms()) {
    if (signals.push(signal) === 2) break;
  }
  expect(signals.map((signal) => signal.aborted)).toEqual([true, true]);
});

test("a job with the name of the leader around it is refused, but one that meets a manual run is skipped", async () => {
  const { locks } = await open();
  const tick = (name: string) => once(locks, name, { every: 1_000 }, () => "ran");
  const stop = new AbortController();
  let outcomes: unknown;
  await leader(locks, "report", { signal: stop.signal }, async () => {
    const nested = locks.withLock("other", () => tick("report"));
    outcomes = await Promise.allSettled([tick("report"), nested, runNow(locks, "report", () => {}), tick("invoices")]);
    stop.abort();
  });
  const refused = { reason: { code: "LOCK_REENTRY", message: expect.stringContaining("Give the job another name") } };
  expect(outcomes).toMatchObject([refused, refused, refused, { value: { result: "ran" } }]);
  expect(await locks.withLock("report", () => tick("report"))).toBeUndefined();
});
