import { createLocks, LockBackendError, type Locks } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import { describe, expect, test, vi } from "vitest";
import { faulty, type Faults, never, sessionProvider, sleep, until, useVirtualTime } from "../support.js";

useVirtualTime();

async function pair(): Promise<{ one: Locks; other: Locks; received: string[] }> {
  const provider = sessionProvider();
  const received: string[] = [];
  const one = await createLocks(provider, { on: { warning: ({ code }) => received.push(code) } });
  return { one, other: await createLocks(provider), received };
}

test("if holds end with their process, once resolves after the task and keeps the lock until atLeast", async () => {
  vi.setTimerTickMode("manual");
  const { one, other, received } = await pair();
  const options = { every: 5_000 };
  expect(await once(one, "job", options, () => "ran")).toEqual({ result: "ran" });
  await vi.advanceTimersByTimeAsync(4_400);
  expect(await once(other, "job", options, () => "again")).toBeUndefined();
  await vi.advanceTimersByTimeAsync(200);
  expect(await once(other, "job", options, () => "the next tick")).toEqual({ result: "the next tick" });
  await once(one, "another job", options, () => {});
  expect(received).toEqual(["ONCE_IN_PROCESS"]);
});

test("a task that failed still counts as a run, unless retryFailed", async () => {
  const { one, other } = await pair();
  const boom = new Error("boom");
  const fails = () => Promise.reject(boom);
  await expect(once(one, "job", { every: 5_000 }, fails)).rejects.toBe(boom);
  expect(await once(other, "job", { every: 5_000 }, () => "again")).toBeUndefined();
  await expect(once(one, "retried", { every: 5_000, retryFailed: true }, fails)).rejects.toBe(boom);
  await until(async () => (await once(other, "retried", { every: 5_000 }, () => "again")) !== undefined);
});

test("a task that returned although its lock was lost rejects with the result, and close ends what is kept", async () => {
  const { one, other } = await pair();
  const ran = once(one, "job", { every: 5_000 }, async ({ signal }) => {
    void one.close();
    await until(() => signal.aborted);
    return "late";
  });
  await expect(ran).rejects.toMatchObject({ code: "LOCK_LOST", result: "late" });
  expect(await once(other, "job", { every: 5_000 }, () => "ran")).toEqual({ result: "ran" });
  await other.close();
  const third = (await pair()).one;
  await once(third, "job", { every: 60_000 }, () => {});
  await third.close();
});

test.each([
  ["does not wait for a finished run that is older than the grace and outlasts it", 86_400_000, 60_000, 0],
  ["waits for a recent finished run", 86_400_000, 5_000, 20_000],
  ["waits for an old finished run that ends within the grace", 100_000, 80_000, 10_000],
])("close %s", async (_, every, ageMs, expectedMs) => {
  const locks = await createLocks(sessionProvider(), { maxHold: 1_000 });
  await once(locks, "report", { every }, () => {});
  await sleep(ageMs);
  expect((await locks.inspect("report")).holders).toHaveLength(1);
  const since = performance.now();
  await locks.close({ grace: 20_000 });
  expect(performance.now() - since).toBeCloseTo(expectedMs, -2);
});

describe("close reports", () => {
  const daily = { every: 86_400_000 };

  /** Records how locks end, and the warnings. `release` replaces the release of the key `job`. */
  async function observed(release: NonNullable<Faults["release"]> = (inner) => inner()) {
    const sessions = sessionProvider();
    const claim: Faults["claim"] = (request, make) => {
      const made = make();
      const inner = made.release.bind(made);
      return request.key === "job" ? Object.assign(made, { release: () => release(inner, request) }) : made;
    };
    const provider = faulty({ claim }, sessions);
    const events: string[] = [];
    const locks = await createLocks(provider, { on: { warning: ({ code }) => events.push(code) } });
    for (const name of ["lost", "released", "releaseFailed"] as const) locks.on(name, () => events.push(name));
    return { locks, events, provider };
  }

  test.each([0, 1_000])("a finished job as released once the backend confirms, with a grace of %i", async (grace) => {
    const { locks, events, provider } = await observed(async (inner) => {
      await sleep(100);
      events.push("confirmed");
      await inner();
    });
    const ran = await once(locks, "job", daily, ({ signal }) => signal);
    await locks.close({ grace });
    expect(events).toEqual(["ONCE_IN_PROCESS", "confirmed", "released"]);
    expect(ran?.result.aborted).toBe(true);
    expect((await provider.inspect?.("job"))?.holders).toEqual([]);
  });

  test.each([
    ["is refused", () => Promise.reject(new LockBackendError("refused")), {}],
    ["gets no reply", never<void>, {}],
    ["outlasts the timeout", never<void>, { timeout: 100 }],
  ])("releaseFailed, once and before it resolves, if the release of a finished job %s", async (_, release, options) => {
    const { locks, events } = await observed(release);
    await once(locks, "job", daily, () => {});
    await locks.close(options);
    const expected = ["NOT_RELEASED", "ONCE_IN_PROCESS", "releaseFailed"];
    expect(events.toSorted()).toEqual(expected);
    await sleep(60_000);
    expect(events.toSorted()).toEqual(expected);
  });

  test("a running job as lost", async () => {
    const { locks, events } = await observed();
    const ran = once(locks, "job", daily, () => locks.close());
    await expect(ran).rejects.toMatchObject({ code: "LOCK_LOST" });
    expect(events).toEqual(["ONCE_IN_PROCESS", "lost"]);
  });

  test.each([
    ["within", 100],
    ["after", 5_000],
  ])("a section that a finished job has left running as lost, %s the tick", async (_, ageMs) => {
    const { locks, events } = await observed();
    await once(locks, "job", { every: 5_000 }, () => {
      void locks.withLock("job", { reentrant: true }, never);
    });
    await sleep(ageMs);
    await locks.close();
    expect(events).toEqual(["ONCE_IN_PROCESS", "lost", "NOT_RELEASED"]);
  });
});

test("a timer that a finished job has started is not nested in that job", async () => {
  const { one } = await pair();
  let late: Promise<string> | undefined;
  await once(one, "job", { every: 5_000 }, () => {
    late = sleep(100).then(() => one.withLock("job", () => "waited"));
  });
  expect(await late).toBe("waited");
});

describe("through a wrapper that hands the task a copy of its lock,", () => {
  const copying = (locks: Locks, change: (options: object) => object): Locks =>
    ({
      tryWithLock: (key: string, options: object, task: (lock: object) => unknown) =>
        locks.tryWithLock(key, change(options), ({ signal }) => task({ key, signal, expireIn: async () => true })),
    }) as unknown as Locks;

  test("a job keeps its tick", async () => {
    const { one, other } = await pair();
    const task = vi.fn();
    for (const locks of [one, other]) {
      const wrapper = copying(locks, (options) => ({ ...options }));
      await once(wrapper, "job", { every: 5_000 }, task);
    }
    expect(task).toHaveBeenCalledOnce();
    await one.close();
  });

  test("a job is refused before it runs if the wrapper also drops dlock's options", async () => {
    const { one } = await pair();
    const task = vi.fn();
    const wrapper = copying(one, (options) => Object.fromEntries(Object.entries(options)));
    await expect(once(wrapper, "job", { every: 5_000 }, task)).rejects.toThrow("{ ...options }");
    expect(task).not.toHaveBeenCalled();
  });
});
