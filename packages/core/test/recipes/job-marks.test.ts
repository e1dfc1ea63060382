import { createLocks, LockBackendError, type LockProvider } from "@dlock/core";
import { monotonicNow } from "@dlock/core/adapter";
import { migrate, quorum } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { once, type JobOptions, type OnceOptions, runNow } from "@dlock/core/recipes";
import { describe, expect, test, vi } from "vitest";
import { asHelperLock, type Faults, faulty, never, sleep, useVirtualTime } from "../support.js";

useVirtualTime();

const [minute, hour] = [60_000, 3_600_000];
const markKey = "job#dlock:finished";
const broken = new LockBackendError("the connection broke", { retryable: true });
const forbidden = new LockBackendError("permission denied", { retryable: false });

/** `tick` resolves with true if the job ran. `warnings` gets the messages of the warnings with this code. */
async function open(provider: LockProvider, code = "JOB_BLOCKED") {
  const warnings: string[] = [];
  const locks = await createLocks(provider, { owner: "web" });
  locks.on("warning", (notice) => notice.code === code && warnings.push(notice.message));
  const tick = async (options: OnceOptions, key = "job") => (await once(locks, key, options, () => {})) !== undefined;
  const holders = async (key: string) => (await locks.inspect(key)).holders;
  return { locks, tick, holders, warnings };
}

/** A backend on which only the requests for the mark meet the fault. */
function withMarkFault(fault: NonNullable<Faults["tryAcquire"]>): LockProvider {
  const backend = memoryProvider();
  const tryAcquire: Faults["tryAcquire"] = (send, deadline, request) =>
    request.key === markKey ? fault(send, deadline, request) : send();
  return { ...backend, ...faulty({ tryAcquire }, backend) };
}

/** A backend whose locks end with their process, and which reports no expiry. */
function withoutLeases(alive: "session" | "connection" = "connection", backend = memoryProvider()): LockProvider {
  const certainUntil = () => monotonicNow() + hour;
  return {
    ...backend,
    guarantees: { ...backend.guarantees, alive },
    claim: (request) => Object.assign(backend.claim(request), { lost: new AbortController().signal, certainUntil }),
    evict: undefined,
    async inspect(key) {
      const status = await backend.inspect!(key);
      return { ...status, holders: status.holders.map((holder) => ({ ...holder, expiresIn: undefined })) };
    },
  };
}

describe("on leases", () => {
  test("the mark is there when once resolves, although its first reply was lost", async () => {
    let requests = 0;
    const backend = withMarkFault((send) => (requests++ === 0 ? send().then(() => Promise.reject(broken)) : send()));
    const { tick, holders } = await open(backend);
    await tick({ every: hour });
    expect(await holders(markKey)).toHaveLength(1);
    await sleep(5_000);
    expect(requests).toBe(2);
  });

  test.for([
    ["after a permanent error", forbidden, hour, 0, 0],
    ["after three seconds", broken, hour, 2_750, 3_000],
    ["when the tick ends", broken, 1_000, 640, 900],
  ] as const)("the job succeeds, and attempts to mark it stop %s", async ([, error, every, minMs, maxMs]) => {
    const sentAt: number[] = [];
    const { tick } = await open(withMarkFault(() => (sentAt.push(performance.now()), Promise.reject(error))));
    expect(await tick({ every })).toBe(true);
    await sleep(5_000);
    expect(sentAt.at(-1)! - sentAt[0]!).toSatisfy((ms: number) => ms >= minMs && ms <= maxMs);
    expect(sentAt.length).toBeLessThan(30);
  });

  test("a call does not wait for a mark whose tick has ended", async () => {
    const { tick } = await open(withMarkFault(() => Promise.reject(broken)));
    const startedAt = performance.now();
    await tick({ every: 100 });
    expect(performance.now() - startedAt).toBeLessThan(300);
  });

  test.for([
    ["replaces the mark of an earlier run", "token=1", true],
    ["replaces the mark of a run without a lease", "since=1", true],
    ["keeps the mark of a later run", `token=${2n ** 62n}`, false],
  ] as const)("a run %s", async ([, run, isReplaced]) => {
    const { locks, holders } = await open(memoryProvider());
    await locks.acquire(markKey, { ...asHelperLock, owner: `#dlock:finished ${run} kept=1 strict=0` });
    const startedAt = performance.now();
    const ran = await once(locks, "job", { every: hour }, ({ fencingToken }) => `token=${fencingToken}`);
    expect(performance.now() - startedAt).toBeLessThan(100);
    expect((await holders(markKey))[0]?.owner).toContain(isReplaced ? ran?.result : run);
  });

  test("a run leaves another lock under the key of its mark alone, and writes the mark when that is gone", async () => {
    const { locks, tick } = await open(memoryProvider());
    const foreign = locks.withLock(markKey, asHelperLock, (lock) => sleep(100).then(() => lock.extend()));
    await tick({ every: hour });
    await foreign;
    expect(await runNow(locks, "job", () => "ran")).toBe("ran");
  });

  test.for<[string, (backend: LockProvider) => Partial<LockProvider>]>([
    ["cannot inspect", () => ({ inspect: undefined })],
    ["cannot evict", () => ({ evict: undefined })],
    ["has lost its lease", (backend) => faulty({ renew: async () => false }, backend)],
    [
      "has no lease for the mark",
      (backend) => ({
        claim: (request) => (request.key === markKey ? withoutLeases("session", backend) : backend).claim(request),
      }),
    ],
  ])("a run leaves no mark, and does not wait, if the backend %s", async ([, limit]) => {
    const backend = memoryProvider();
    const { tick } = await open({ ...backend, ...limit(backend) });
    const startedAt = performance.now();
    await Promise.allSettled([tick({ every: hour })]);
    expect(performance.now()).toBe(startedAt);
    expect((await backend.inspect!(markKey)).holders).toEqual([]);
  });

  test("a later tick removes the old mark before its task, and runs even if that is not confirmed", async () => {
    const backend = memoryProvider();
    const evict: LockProvider["evict"] = async (key, token) => {
      await backend.evict!(key, token);
      if (key === markKey) throw forbidden;
    };
    const { locks, tick, holders } = await open({ ...backend, evict });
    await tick({ every: hour });
    await sleep(minute);
    expect(await once(locks, "job", { every: minute }, () => holders(markKey))).toEqual({ result: [] });
  });

  test.for<[string, (backend: LockProvider) => Partial<LockProvider>, string[]]>([
    ["is refused an eviction", () => ({ evict: () => Promise.reject(forbidden) }), ["or replace.*permission denied"]],
    ["cannot evict", () => ({ evict: undefined }), ["blocked for 53 minutes.* ran it 60 seconds ago. Check"]],
    ["may not inspect", () => ({ inspect: () => Promise.reject(forbidden) }), []],
    [
      "may not read the mark",
      ({ inspect }) => ({ inspect: (key) => (key === markKey ? Promise.reject(forbidden) : inspect!(key)) }),
      ["has not marked it"],
    ],
    [
      "fails to read the mark",
      ({ inspect }) => ({ inspect: (key) => (key === markKey ? Promise.reject(broken) : inspect!(key)) }),
      ["could not check.*the connection broke"],
    ],
  ])("a later tick is skipped, and runNow rejects, in an instance that %s", async ([, limit, expected]) => {
    const backend = memoryProvider();
    await (await open(backend)).tick({ every: hour });
    await sleep(minute);
    const { locks, tick, warnings } = await open({ ...backend, ...limit(backend) });
    expect(await tick({ every: 2_000 })).toBe(false);
    expect(warnings).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
    await expect(runNow(locks, "job", () => {})).rejects.toThrow(/not marked|denied|broke/);
  });

  test.for([undefined, Infinity])("a mark whose expiry is %s does not end a run", async (expiresIn) => {
    const backend = memoryProvider();
    const inspect: LockProvider["inspect"] = async (key) => {
      const status = await backend.inspect!(key);
      return { ...status, holders: status.holders.map((holder) => ({ ...holder, expiresIn })) };
    };
    const { locks, tick, warnings } = await open({ ...backend, inspect });
    await tick({ every: hour });
    await sleep(2 * minute);
    expect(await tick({ every: minute })).toBe(false);
    expect(warnings).toEqual([expect.stringContaining("until its lock is released")]);
    const grace = expiresIn === undefined ? "the default grace" : "a grace of 0";
    await expect(runNow(locks, "job", () => {})).rejects.toThrow(new RegExp(`"web" holds its lock, .*${grace}`));
  });

  test("a skipped tick asks only for holders, and leaves their tokens as they are", async () => {
    const backend = memoryProvider();
    const inspect = vi.fn(backend.inspect);
    const { tick } = await open({ ...backend, inspect });
    await tick({ every: hour });
    await tick({ ttl: minute, atLeast: 0 });
    expect(inspect).not.toHaveBeenCalled();
    await tick({ every: hour });
    expect(inspect.mock.calls).toEqual(["job", markKey].map((key) => [key, { holdersOnly: true, keepTokens: true }]));
  });

  test.for([
    ["there are several", {}],
    ["the backend cannot inspect", { inspect: undefined }],
  ] as const)("runNow names no holder if %s", async ([, limit]) => {
    const { locks } = await open({ ...memoryProvider(), ...limit });
    await Promise.all(["one", "two"].map((owner) => locks.acquire("job", { mode: "shared", owner })));
    await expect(runNow(locks, "job", () => {})).rejects.toThrow(/another caller holds its lock, .* by force with/);
  });

  test("a skip warns if the next tick is blocked too, or if a cron job's run is over five minutes old", async () => {
    const { locks, tick, warnings } = await open(memoryProvider());
    await sleep(hour);
    const next = new Date(Date.now() + hour);
    await tick({ next });
    await sleep(5 * minute);
    await tick({ next });
    expect(warnings).toEqual([]);
    await sleep(minute);
    await tick({ next });
    await tick({ ttl: minute, atLeast: 2_000 }, "short");
    await tick({ every: 20, ttl: minute }, "short");
    await locks.acquire("running", { ttl: hour });
    await sleep(6 * minute);
    await tick({ next, ttl: hour }, "running");
    expect(warnings).toEqual([
      expect.stringContaining('blocked for 48 minutes. "web" ran it 6 minutes ago. Check'),
      expect.stringContaining("blocked for 2 seconds, although its next tick is in 20 ms."),
    ]);
  });

  test("a warning does not describe a running job by the mark of the run before it", async () => {
    const { locks, tick, warnings } = await open(memoryProvider());
    await tick({ ttl: minute, atLeast: hour });
    await locks.forceRelease("job", { any: true, grace: 0 });
    await locks.acquire("job", { ttl: hour });
    await tick({ every: minute });
    expect(warnings).toEqual([expect.stringContaining("has not marked it")]);
  });
});

describe("on locks that end with their process", () => {
  test("a finished run has a mark in the stored format, and both end with the tick", async () => {
    const { tick, holders } = await open(withoutLeases());
    await sleep(1_000);
    const owner = `#dlock:finished since=${Date.now()} kept=18000 strict=0`;
    await tick({ every: 20_000 });
    await sleep(17_990);
    expect([await holders("job"), await holders(markKey)]).toMatchObject([[{ owner: "web" }], [{ owner }]]);
    await sleep(20);
    expect([await holders("job"), await holders(markKey)]).toEqual([[], []]);
    expect(vi.getTimerCount()).toBe(0);
  });

  test("a tick of a shortened schedule replaces a finished run once its own period has passed", async () => {
    const backend = withoutLeases();
    const { tick, warnings } = await open(backend);
    await sleep(1_000);
    await once((await open(backend)).locks, "job", { every: hour }, () => sleep(2_000));
    await sleep(6_000);
    expect(await tick({ every: 10_000 })).toBe(false);
    expect(warnings).toEqual([expect.stringMatching(/blocked for 53.9 minutes.* ran it 8 seconds ago/)]);
    await sleep(1_000);
    expect(await tick({ every: 10_000 })).toBe(true);
  });

  test.for([
    ["connection", 3_000],
    ["session", 18_000],
  ] as const)("runNow replaces a finished run at the next heartbeat of its %s", async ([alive, heartbeatMs]) => {
    const { locks, tick } = await open(withoutLeases(alive));
    const startedAt = performance.now();
    await tick({ every: minute });
    await runNow(locks, "job", () => {});
    expect(performance.now() - startedAt).toBeCloseTo(heartbeatMs, -3);
    expect(await tick({ every: minute })).toBe(false);
  });

  test("a tick waits half its period for a run that does not let go, and runNow 30 seconds", async () => {
    const backend = withoutLeases();
    await (await open(backend)).tick({ every: hour });
    await sleep(4_000);
    const inspect = vi.fn(backend.inspect);
    const { locks, tick, warnings } = await open({ ...backend, inspect, revoke: undefined });
    const startedAt = performance.now();
    expect(await tick({ every: 4_000 })).toBe(false);
    expect(performance.now() - startedAt).toBeCloseTo(2_000, -3);
    expect(inspect.mock.calls.length).toBeLessThan(25);
    expect(warnings).toEqual([expect.stringContaining("was asked to release")]);
    await expect(runNow(locks, "job", () => {})).rejects.toMatchObject({ key: "job", retryable: true });
    expect(performance.now() - startedAt).toBeCloseTo(32_000, -3);
  });

  test("a run keeps its lock if its mark is lost without a revocation", async () => {
    const backend = withoutLeases();
    const { tick } = await open(backend);
    await tick({ every: minute });
    await backend.forceRelease!(markKey);
    await sleep(10_000);
    expect(await tick({ every: minute })).toBe(false);
  });

  test("a run writes its mark when the previous one is gone, unless its tick has ended by then", async () => {
    const { locks, tick, holders } = await open(withoutLeases());
    void locks.withLock(markKey, asHelperLock, () => sleep(800));
    await tick({ every: 100 });
    expect(await holders(markKey)).toMatchObject([{ owner: "web" }]);
    await tick({ every: minute });
    expect((await holders(markKey))[0]?.owner).toContain("kept=54000");
  });

  test.for(["revoke", "inspect"])("without %s, a run keeps its tick and leaves no mark", async (member) => {
    const backend = withoutLeases();
    const { tick } = await open({ ...backend, [member]: undefined });
    await tick({ every: minute });
    await sleep(1_000);
    expect(await tick({ every: minute })).toBe(false);
    expect((await backend.inspect!(markKey)).holders).toEqual([]);
  });

  test("a run without a tick writes no mark, and a backend error from its task does not repeat it", async () => {
    const backend = withoutLeases();
    const recording = faulty({ claim: (_, make) => make() }, backend);
    const { locks } = await open({ ...backend, ...recording });
    const refused = new LockBackendError("connection refused", { retryable: true, noEffect: true });
    const task = vi.fn(() => sleep(100).then(() => Promise.reject(refused)));
    await expect(once(locks, "job", { ttl: minute, atLeast: 0 }, task)).rejects.toBe(refused);
    expect(task).toHaveBeenCalledOnce();
    expect(recording.claims.map(({ key }) => key)).not.toContain(markKey);
  });

  test("runNow on a free lock writes no mark", async () => {
    const backend = withoutLeases();
    const recording = faulty({ claim: (_, make) => make() }, backend);
    const { locks } = await open({ ...backend, ...recording });
    await runNow(locks, "job", () => {});
    const keys = recording.claims.map(({ key }) => key);
    expect(keys).toContain("job");
    expect(keys).not.toContain(markKey);
  });

  test("an instance whose clock is past the end of a finished run does not replace that run", async () => {
    const { tick } = await open(withoutLeases());
    await tick({ every: minute });
    vi.setSystemTime(Date.now() + hour);
    expect(await tick({ every: minute })).toBe(false);
  });

  test("a job that hangs causes a warning once it has outlasted a tick", async () => {
    const { locks, tick, warnings } = await open(withoutLeases("session", memoryProvider({ now: Date.now })));
    void once(locks, "job", { every: minute }, never);
    await sleep(minute);
    await tick({ every: minute });
    expect(warnings).toEqual([]);
    await sleep(1_000);
    await tick({ every: minute });
    expect(warnings).toEqual([expect.stringContaining("until its lock is released")]);
  });

  const pool = (most: number): LockProvider => {
    const capacity = { most };
    return { ...withoutLeases(), capacityFor: () => capacity };
  };

  test("finished jobs warn at each new peak from half of a limited pool on", async () => {
    const { tick, warnings } = await open(pool(4), "CONNECTIONS_TAKEN");
    for (const keys of ["ab", "abc"]) {
      for (const key of keys) await tick({ every: 1_000 }, key);
      await sleep(1_000);
    }
    expect(warnings).toEqual(['"b" occupy 2 of 4', '"c" occupy 3 of 4'].map((text) => expect.stringContaining(text)));
    expect(vi.getTimerCount()).toBe(0);
  });

  test("a run in a limited pool leaves no mark, and notices a forced release within three seconds", async () => {
    const backend = pool(4);
    const { tick, holders } = await open(backend);
    await tick({ every: hour });
    await sleep(4_000);
    expect(await holders(markKey)).toEqual([]);
    await backend.revoke!("job", (await holders("job"))[0]!.fencingToken);
    await sleep(3_000);
    expect(await holders("job")).toEqual([]);
  });
});

describe("a job that hangs beyond maxHold", () => {
  const options = { every: hour, ttl: 3_000, maxHold: 1_500 };
  async function startHungJob(provider: LockProvider, overrides: JobOptions & { every?: number } = {}) {
    const instance = await open(provider);
    const signals: { readonly aborted: boolean }[] = [];
    const ended = once(instance.locks, "job", { ...options, ...overrides }, async (lock) => {
      signals.push(lock.signal);
      await sleep(minute);
      lock.throwIfLost();
    }).catch((error: unknown) => error);
    await sleep(0);
    return { ...instance, ended, isAborted: () => signals[0]?.aborted };
  }

  test.for([
    ["a lease", memoryProvider],
    ["a connection", withoutLeases],
  ] as const)("is told within a ttl, and keeps only its own tick, on %s", async ([, create]) => {
    const { tick, ended, isAborted, locks } = await startHungJob(create());
    await sleep(4_600);
    expect(isAborted()).toBe(true);
    expect(await ended).toMatchObject({ code: "LOCK_LOST", message: expect.stringContaining("maxHold") });
    expect(await tick(options)).toBe(false);
    await sleep(54 * minute);
    expect(await tick(options)).toBe(true);
    await locks.close();
  });

  test("still notices a forced release", async () => {
    const provider = memoryProvider();
    const { isAborted } = await startHungJob(provider);
    await sleep(2_500);
    await provider.forceRelease!("job");
    await sleep(1_000);
    expect(isAborted()).toBe(true);
  });

  test("gives up a connection's lock on a forced release, long after it was told", async () => {
    const provider = withoutLeases();
    const { holders } = await startHungJob(provider);
    await sleep(10_000);
    const operator = await createLocks(provider);
    expect(await operator.forceRelease("job", { any: true })).toMatchObject({ certain: true });
    expect(await holders("job")).toEqual([]);
  });

  test.for([
    ["a lease", memoryProvider],
    ["a connection", withoutLeases],
  ] as const)("can be rerun only after its task has ended, on %s", async ([, create]) => {
    const { locks, ended } = await startHungJob(create());
    await sleep(10_000);
    await expect(runNow(locks, "job", () => "ran")).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
    await ended;
    expect(await runNow(locks, "job", () => "ran")).toBe("ran");
    await locks.close();
  });

  test("frees its tick with retryFailed", async () => {
    const { tick, ended } = await startHungJob(memoryProvider(), { retryFailed: true });
    await ended;
    await sleep(10);
    expect(await tick(options)).toBe(true);
  });

  test.for([
    [10_000, 8_900, 100],
    [10_000, 3_000, 3_500],
    [10_000, 3_000, 5_500],
  ] as const)("is not renewed beyond its tick with every %i, ttl %i and maxHold %i", async ([every, ttl, maxHold]) => {
    const { holders } = await startHungJob(memoryProvider(), { every, ttl, maxHold });
    await sleep(0.9 * every + 10);
    expect(await holders("job")).toEqual([]);
  });
});

test("the mark of a failed run appends a field, and only a skip behind that very run reports it", async () => {
  const { locks, tick, holders } = await open(memoryProvider());
  const skips: unknown[] = [];
  locks.on("tickEnded", ({ outcome, followsFailure }) => outcome === "skipped" && skips.push(followsFailure));
  await expect(once(locks, "job", { every: hour }, () => Promise.reject(new Error("broken")))).rejects.toThrow(
    "broken",
  );
  // Release 0.13.0 accepts any text after a space behind its last field.
  expect((await holders(markKey))[0]?.owner).toMatch(/^#dlock:finished token=\d+ kept=\d+ strict=0 failed=1$/);
  await tick({ every: hour });
  await locks.forceRelease("job", { any: true, grace: 0 });
  await once(locks, "job", { every: hour }, () => tick({ every: hour }));
  await tick({ every: hour });
  expect(skips).toEqual([true, undefined, undefined]);
});

const three = () => [memoryProvider(), memoryProvider(), memoryProvider()];

test.for<[string, () => LockProvider]>([
  ["a quorum", () => quorum(three())],
  [
    "a migration to a quorum",
    () => migrate({ from: memoryProvider(), to: quorum(three()), names: { from: "a", to: "b" } }),
  ],
  ["a backend that cannot evict", () => ({ ...memoryProvider(), evict: undefined })],
  [
    "a backend with best-effort tokens",
    (backend = memoryProvider()) => ({ ...backend, guarantees: { ...backend.guarantees, fencing: "best-effort" } }),
  ],
])("on %s, a skip reports the failure of the run before it, but nothing evicts that run", async ([, create]) => {
  const provider = create();
  const { locks, tick, holders } = await open(provider);
  const skips: unknown[] = [];
  locks.on("tickEnded", ({ outcome, followsFailure }) => outcome === "skipped" && skips.push(followsFailure));
  const fail = () => once(locks, "job", { every: hour }, () => Promise.reject(new Error("broken")));
  // The second failure finds the record of the first in its way.
  for (let runs = 0; runs < 2; runs++) {
    await expect(fail()).rejects.toThrow("broken");
    // Release 0.14.0 evicts by a label that continues with `token=` or `since=` after the tag.
    expect((await holders(markKey))[0]?.owner).toMatch(/^#dlock:finished failed token=\d+$/);
    await sleep(10 * minute);
    expect(await tick({ every: minute })).toBe(false);
    await expect(runNow(locks, "job", () => {})).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
    await provider.forceRelease!("job");
  }
  expect([await tick({ every: hour }), await tick({ every: hour })]).toEqual([true, false]);
  // A refused `runNow` counts as a skip too.
  expect(skips).toEqual([true, undefined, true, undefined, undefined]);
});
