import { createLocks, type LockProvider, type Locks, LockTimeoutError } from "@dlock/core";
import { migrate, observe, prefix, quorum } from "@dlock/core/combinators";
import { memoryProvider, memoryStore } from "@dlock/core/memory";
import {
  createTicket,
  once,
  type OnceOptions,
  releaseTicket,
  resumeTicket,
  runNow,
  withTicket,
} from "@dlock/core/recipes";
import { describe, expect, test, vi } from "vitest";
import { asHelperLock, faulty, runProgram, sleep, useVirtualTime } from "../support.js";

useVirtualTime();

const [minute, hour, day] = [60_000, 3_600_000, 86_400_000];
const inMs = (ms: number): Date => new Date(Date.now() + ms);

/** Three instances. `tick` resolves with the number of runs. */
async function service(provider: LockProvider = memoryProvider(), key = "job") {
  const warnings: string[] = [];
  const on = {
    warning: ({ code, message }: { code: string; message: string }) => warnings.push(`${code}: ${message}`),
  };
  const open = (owner: string): Promise<Locks> => createLocks(provider, { owner, on });
  const fleet = await Promise.all([open("one"), open("two"), open("three")]);
  async function tick(options: OnceOptions): Promise<number> {
    const outcomes = await Promise.all(fleet.map((locks) => once(locks, key, options, () => {})));
    return outcomes.filter((outcome) => outcome !== undefined).length;
  }
  return { locks: fleet[0], other: fleet[1], tick, warnings };
}

describe("a later tick", () => {
  test("runs although the scheduler had reported a next run that was a year away", async () => {
    const { tick, warnings } = await service();
    expect(await tick({ next: inMs(365 * day) })).toBe(1);
    await sleep(64 * hour);
    expect([await tick({ next: inMs(8 * hour) }), await tick({ next: inMs(8 * hour) })]).toEqual([1, 0]);
    expect(warnings).toEqual([]);
  });

  const names = { from: "a", to: "b" };
  test.for<[string, () => LockProvider, string?]>([
    ["one backend", () => memoryProvider()],
    ["a migration", () => migrate({ from: memoryProvider(), to: memoryProvider(), names })],
    ["a prefix", () => prefix(memoryProvider(), "shop:")],
    ["the longest key", () => memoryProvider(), `${"€".repeat(341)}x`],
  ])("runs once at every tick of a shortened schedule, with %s", async ([, make, key]) => {
    const { tick } = await service(make(), key);
    const runs = [await tick({ every: day })];
    for (let hours = 1; hours <= 3; hours++) {
      await sleep(hour);
      runs.push(await tick({ every: hour }), await tick({ every: hour }));
    }
    expect(runs).toEqual([1, 1, 0, 1, 0, 1, 0]);
  });

  test("is skipped with a warning until its own period has passed since the run", async () => {
    const { tick, warnings } = await service();
    await tick({ every: day });
    await sleep(50 * minute);
    expect(await tick({ every: hour })).toBe(0);
    expect(warnings[0]).toMatch(/^JOB_BLOCKED: "job" was skipped and stays blocked for 20.8 hours/);
    await sleep(5 * minute);
    expect(await tick({ every: hour, atLeast: 59 * minute })).toBe(0);
    expect(await tick({ every: hour })).toBe(1);
  });

  test("respects an explicit atLeast, and warns how long the job stays blocked", async () => {
    const { tick, warnings } = await service();
    await tick({ every: day, atLeast: 20 * hour });
    await sleep(2 * hour);
    expect(await tick({ every: hour })).toBe(0);
    expect(warnings[0]).toMatch(/^JOB_BLOCKED: .* blocked for 18 hours, .* in 60 minutes\. .* explicit atLeast/);
  });

  test("never replaces a running job, although the mark of the run before it is still there", async () => {
    const { locks, tick, warnings } = await service();
    await tick({ every: day });
    await sleep(hour);
    await locks.forceRelease("job", { any: true, grace: 0 });
    const end = Promise.withResolvers<void>();
    const running = once(locks, "job", { every: day }, (lock) => end.promise.then(() => lock.throwIfLost()));
    await sleep(10 * minute);
    expect(await tick({ every: minute })).toBe(0);
    expect(warnings[0]).toMatch(/"one" holds the lock, and has not marked it as finished/);
    await expect(runNow(locks, "job", () => {})).rejects.toThrow(LockTimeoutError);
    end.resolve();
    expect(await running).toEqual({ result: undefined });
  });

  test("whose eviction is delayed leaves the run alone that began meanwhile", async () => {
    const store = memoryStore();
    const { locks } = await service(memoryProvider({ store }));
    const backend = memoryProvider({ store });
    const slow = await createLocks({
      ...backend,
      evict: (key, token) => sleep(1_000).then(() => backend.evict?.(key, token)),
    });
    await once(locks, "job", { every: day }, () => {});
    await sleep(hour);
    const late = once(slow, "job", { every: hour }, () => "again");
    await sleep(10);
    expect(await once(locks, "job", { every: hour }, () => sleep(2_000))).toEqual({ result: undefined });
    expect(await late).toBeUndefined();
  });

  test("uses the backend's clock", async () => {
    const { tick } = await service();
    await tick({ every: day });
    vi.setSystemTime(Date.now() + 5 * hour);
    expect(await tick({ every: hour })).toBe(0);
  });

  test("is not confused with a late call in the same tick, or with a scheduler that knows no next run", async () => {
    const { tick } = await service();
    const next = inMs(hour);
    await tick({ next });
    await sleep(50 * minute);
    expect([await tick({ next }), await tick({ next: null })]).toEqual([0, 0]);
  });

  test("is not confused with a late call in the same tick if the backend replies slowly", async () => {
    const backend = memoryProvider();
    const inspect: LockProvider["inspect"] = async (key) => {
      const status = await backend.inspect!(key);
      await sleep(120);
      return status;
    };
    const { tick } = await service({ ...backend, inspect });
    const next = inMs(1_000);
    await tick({ next });
    await sleep(700);
    expect(await tick({ next })).toBe(0);
  });

  test("warns if its own next run is wrong as well", async () => {
    const { tick, warnings } = await service();
    await tick({ next: inMs(365 * day) });
    await sleep(7 * day);
    expect(await tick({ next: inMs(365 * day) })).toBe(0);
    expect(warnings[0]).toMatch(/blocked for 15.4 days\. "one" ran it 7 days ago/);
  });

  test("does not warn of the ordinary skips of an interval, or of a job that is still running", async () => {
    const { locks, tick, warnings } = await service();
    await tick({ every: hour });
    await sleep(30 * minute);
    expect(await tick({ every: hour })).toBe(0);
    await sleep(30 * minute);
    const running = once(locks, "job", { every: 1_000, ttl: minute }, () => sleep(5_000));
    await sleep(2_000);
    expect(await tick({ every: 1_000, ttl: minute })).toBe(0);
    await running;
    expect(warnings).toEqual([]);
  });

  test.for<[string, (backend: LockProvider) => LockProvider]>([
    ["cannot evict", (backend) => ({ ...backend, evict: undefined })],
    ["may repeat tokens", (backend) => ({ ...backend, guarantees: { ...backend.guarantees, fencing: "best-effort" } })],
  ])("only warns on a backend that %s", async ([, limited]) => {
    const { tick, warnings } = await service(limited(memoryProvider()));
    await tick({ every: day });
    await sleep(hour);
    expect(await tick({ every: hour })).toBe(0);
    expect(warnings[0]).toMatch(/^JOB_BLOCKED: .* blocked for 20.6 hours/);
  });
});

describe("runNow", () => {
  test("reruns a failed job, and neither frees its tick nor takes the next one", async () => {
    const { locks, other, tick } = await service();
    const outcomes: string[] = [];
    other.on("tickEnded", ({ outcome }) => outcomes.push(outcome));
    await once(locks, "job", { every: day }, () => Promise.reject(new Error("boom"))).catch(() => {});
    await sleep(6 * hour);
    expect([await runNow(other, "job", () => "ran"), await runNow(other, "job", () => "again")]).toEqual([
      "ran",
      "again",
    ]);
    expect(outcomes).toEqual(["ran", "ran"]);
    expect((await locks.inspect("job")).holders).toMatchObject([
      { owner: "two", expiresIn: expect.closeTo(15.6 * hour, -3) },
    ]);
    expect(await tick({ every: day })).toBe(0);
    await sleep(18 * hour);
    expect(await tick({ every: day })).toBe(1);
  });

  test("leaves a free lock free", async () => {
    const store = memoryStore();
    const { locks } = await service(memoryProvider({ store }));
    expect(await runNow(locks, "job", { owner: "operator" }, () => store.inspect("job").holders[0]?.owner)).toBe(
      "operator",
    );
    expect(store.size).toBe(0);
  });

  test("overrides an explicit atLeast, which later ticks still respect", async () => {
    const { locks, tick } = await service();
    await tick({ ttl: minute, atLeast: day });
    expect(await runNow(locks, "job", () => "ran")).toBe("ran");
    await sleep(hour);
    expect(await tick({ every: minute })).toBe(0);
  });

  test("runs one of two calls at the same time", async () => {
    const { locks, other, tick } = await service();
    await tick({ every: day });
    const calls = await Promise.allSettled([locks, other].map((each) => runNow(each, "job", () => sleep(100))));
    expect(calls.map(({ status }) => status).toSorted()).toEqual(["fulfilled", "rejected"]);
  });

  test("keeps the tick's lock if a second call arrives just after the first has ended the finished run", async () => {
    const backend = memoryProvider();
    const evict: LockProvider["evict"] = (key, token) => backend.evict!(key, token).then(() => sleep(100));
    const { locks, other, tick } = await service({ ...backend, evict });
    await tick({ every: day });
    const rerun = (each: Locks) => runNow(each, "job", () => sleep(1_000));
    await Promise.allSettled([rerun(locks), sleep(150).then(() => rerun(other))]);
    expect(await tick({ every: day })).toBe(0);
  });

  test("holds the rest of the tick from the start of its task, in case it crashes", async () => {
    const { locks, tick } = await service();
    await tick({ every: day });
    await sleep(hour);
    const { holders } = await runNow(locks, "job", () => locks.inspect("job"));
    expect(holders[0]?.expiresIn).toBeCloseTo(20.6 * hour, -1);
  });

  test("keeps a ttl that is longer than the rest of the tick", async () => {
    const { locks, tick } = await service();
    await tick({ every: minute });
    const { holders } = await runNow(locks, "job", { ttl: hour }, () => sleep(minute).then(() => locks.inspect("job")));
    expect(holders).toMatchObject([{ expiresIn: 59 * minute }]);
  });

  test("waits while another call has the job's gate", async () => {
    const { locks, other } = await service();
    await other.acquire("job#dlock:gate", { ...asHelperLock, ttl: 1_000, autoRenew: false });
    expect(await runNow(locks, "job", () => "ran")).toBe("ran");
  });

  test("keeps the tick's lock if its task fails", async () => {
    const { locks, tick } = await service();
    await tick({ every: day });
    await expect(runNow(locks, "job", () => Promise.reject(new Error("boom")))).rejects.toThrow("boom");
    expect(await tick({ every: day })).toBe(0);
  });

  test("does not start its task if the lock is lost while it takes over the tick", async () => {
    const backend = memoryProvider();
    await (await service(backend)).tick({ every: day });
    const { locks } = await service({ ...backend, ...faulty({ renew: async () => false }, backend) });
    const task = vi.fn();
    await expect(runNow(locks, "job", task)).rejects.toMatchObject({ code: "LOCK_LOST" });
    expect(task).not.toHaveBeenCalled();
  });

  test("refuses on a quorum, where a later tick only warns, because no run leaves a mark", async () => {
    const members = [memoryProvider(), memoryProvider(), memoryProvider()];
    const { other, tick, warnings } = await service(prefix(quorum(members), "shop:"));
    expect(await tick({ every: day })).toBe(1);
    await sleep(hour);
    await expect(runNow(other, "job", () => {})).rejects.toThrow(/A quorum does not record that a run has finished/);
    expect(await tick({ every: hour })).toBe(0);
    expect(warnings[0]).toMatch(/^JOB_BLOCKED: "job" was skipped and stays blocked for 20.6 hours/);
  });

  test("refuses a lease without a mark, and says whose it is and what to do", async () => {
    const { locks, other } = await service();
    const lock = await locks.acquire("shop:job");
    await lock.expireIn(20 * hour);
    const explained = `"shop:job" now: "one" holds its lock for 20 hours more.* force \\(token ${lock.fencingToken}\\)`;
    const message = expect.stringMatching(explained);
    await expect(runNow(other.prefixed("shop:"), "job", () => {})).rejects.toMatchObject({
      code: "LOCK_TIMEOUT",
      holder: "one",
      message,
      stack: message,
    });
  });

  test("refuses while a section that the task left running shares the lock", async () => {
    const { locks, other } = await service();
    let section: Promise<void> | undefined;
    await once(locks, "job", { every: day }, () => {
      section = locks.withLock("job", { reentrant: true }, () => sleep(5_000));
    });
    await expect(runNow(other, "job", () => {})).rejects.toThrow(LockTimeoutError);
    await section;
  });

  test("works after a job whose process closed its locks during the task", async () => {
    const backend = memoryProvider();
    let isClosed = false;
    const lateCalls: string[] = [];
    const slow: LockProvider = { ...backend, inspect: (key) => sleep(50).then(() => backend.inspect!(key)) };
    const { locks } = await service(observe(slow, ({ call }) => isClosed && lateCalls.push(call)));
    const { other, tick } = await service(backend);
    await tick({ every: day });
    const rerun = runNow(locks, "job", () => sleep(100));
    await locks.close({ grace: minute });
    isClosed = true;
    await rerun;
    expect(lateCalls).toEqual([]);
    expect(await runNow(other, "job", () => "ran")).toBe("ran");
  });

  test.for<[unknown[], string]>([
    [[{ every: day }, () => {}], "options"],
    [[{ ttl: 1 }, () => {}], "ttl"],
    [[{ maxHold: 0 }, () => {}], "maxHold"],
    [[() => {}, {}], "task"],
  ])("refuses bad input before it ends a lease: %j", async ([args, field]) => {
    const { locks, tick } = await service();
    await tick({ every: day });
    await expect(runNow(locks, "job", ...(args as [() => void]))).rejects.toMatchObject({ code: "LOCK_CONFIG", field });
    expect(await tick({ every: day })).toBe(0);
  });
});

test.for([30, 365])("a job with a period of %i days keeps its lock for 24 days", async (days) => {
  const { tick } = await service();
  const runs = [await tick({ every: days * day })];
  await sleep(24 * day - minute);
  runs.push(await tick({ every: days * day }));
  await sleep(2 * minute);
  expect([...runs, await tick({ every: days * day })]).toEqual([1, 0, 1]);
});

test("once works with a mock of Locks whose expireIn returns no promise", async () => {
  const expireIn = vi.fn();
  async function tryWithLock(_key: string, _options: unknown, task: (lock: unknown) => Promise<unknown>) {
    const result = await task({ expireIn });
    // A rejection without a handler during this delay fails the test run.
    await sleep(1);
    return { result };
  }
  expect(await once({ tryWithLock } as unknown as Locks, "job", { every: day }, () => "ran")).toEqual({
    result: "ran",
  });
  expect(expireIn).toHaveBeenCalledOnce();
});

test("a finished call leaves no timer in the process", async () => {
  const { locks } = await service();
  await once(locks, "first", { every: day }, () => {});
  const timers = vi.getTimerCount();
  await once(locks, "second", { every: day }, () => {});
  expect(vi.getTimerCount()).toBe(timers);
});

test("the mark has the stored format that other releases read", async () => {
  const { locks } = await service();
  const ran = await once(locks, "job", { every: hour }, ({ fencingToken }) => fencingToken);
  expect((await locks.inspect("job#dlock:finished")).holders).toMatchObject([
    { owner: `#dlock:finished token=${ran?.result} kept=3240000 strict=0`, expiresIn: expect.closeTo(3_240_000, -1) },
  ]);
});

test("without a listener, a blocked job is a warning of the process", async () => {
  const program = `
    import { createLocks } from "@dlock/core";
    import { once } from "@dlock/core/recipes";
    process.on("warning", ({ code }) => console.log(code));
    const locks = await createLocks("memory:");
    await once(locks, "job", { every: 86_400_000, atLeast: 80_000_000 }, () => {});
    await once(locks, "job", { every: 60_000 }, () => {});
  `;
  expect(await runProgram(program)).toBe("DLOCK_JOB_BLOCKED\n");
});

test.for<[string, (locks: Locks, ticket: string) => Promise<unknown>]>([
  ["is never used", async () => true],
  [
    "is released",
    async (locks, ticket) => (await releaseTicket(locks, ticket)) && !(await resumeTicket(locks, ticket)),
  ],
  ["is resumed", async (locks, ticket) => (await resumeTicket(locks, ticket))?.release()],
  [
    "is passed on",
    async (locks, ticket) => {
      const next = await withTicket(locks, ticket, { retryTtl: 0 }, (lock) => createTicket(lock, { ttl: 1_000 }));
      return releaseTicket(locks, next!.result);
    },
  ],
  [
    "is returned by a failed task",
    (locks, ticket) =>
      withTicket(locks, ticket, { retryTtl: 1_000 }, () => Promise.reject(new Error("failed"))).catch(() => true),
  ],
])("a job's tick stays locked, and the next one runs, if its ticket %s", async ([, use]) => {
  const { locks, other, tick } = await service();
  const ran = await once(locks, "job", { every: hour }, (lock) => createTicket(lock, { ttl: 1_000 }));
  expect(await use(other, ran!.result)).toBe(true);
  await sleep(50 * minute);
  expect(await tick({ every: hour })).toBe(0);
  await sleep(10 * minute);
  expect(await tick({ every: hour })).toBe(1);
});
