import { createLocks } from "@dlock/core";
import { monotonicNow } from "@dlock/core/adapter";
import { memoryProvider } from "@dlock/core/memory";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { faulty, left, sleep, useVirtualTime } from "../../support.js";

useVirtualTime();
// These tests move the time themselves.
beforeEach(() => void vi.setTimerTickMode("manual"));

describe("a grant whose lease is half over when its reply arrives", () => {
  /** Answers, each after so many ms: `yes` with what the server says when it was asked. */
  function slow(...answers: readonly (readonly [ms: number, what: "yes" | "no" | "error" | "never"])[]) {
    const asked: number[] = [];
    const released: number[] = [];
    const inner = memoryProvider();
    const since = performance.now();
    const provider = faulty(
      {
        tryAcquire: async (send) => {
          const [ms, what] = answers[asked.push(performance.now() - since) - 1] ?? [0, "yes"];
          const token = what === "yes" ? await send() : undefined;
          await new Promise((resolve) => setTimeout(resolve, ms));
          if (what === "error") throw Object.assign(new Error("cut"), { retryable: true });
          return what === "never" ? new Promise<never>(() => {}) : token;
        },
        release: (give) => (released.push(performance.now() - since), give()),
      },
      inner,
    );
    return { asked, inner, provider, released };
  }

  for (const call of ["acquire", "tryAcquire"] as const) {
    test(`is requested again, which restarts the lease: ${call}`, async () => {
      for (const first of [600, 1_500]) {
        const { asked, provider } = slow([first, "yes"], [100, "yes"]);
        const locks = await createLocks(provider);
        const acquiring = locks[call]("k", { ttl: 1_000 });
        await vi.advanceTimersByTimeAsync(first + 100);
        const lock = await acquiring;
        expect(asked.map(Math.round)).toEqual([0, first]);
        lock!.throwIfLost(850);
        await lock!.release();
      }
      const { asked, provider } = slow([400, "yes"]);
      const acquiring = (await createLocks(provider))[call]("k", { ttl: 1_000, autoRenew: false });
      await vi.advanceTimersByTimeAsync(400);
      await (await acquiring)!.release();
      expect(asked.length).toBe(1);
    });

    test(`is returned with its remaining time when the retry fails: ${call}`, async () => {
      const { asked, provider } = slow([600, "yes"], [100, "error"]);
      const acquiring = (await createLocks(provider))[call]("k", { ttl: 1_000 });
      await vi.advanceTimersByTimeAsync(700);
      const lock = await acquiring;
      expect(asked.length).toBe(2);
      lock!.throwIfLost();
      // It is renewed at once.
      await vi.advanceTimersByTimeAsync(5_000);
      lock!.throwIfLost(600);
      expect(await lock!.release()).toBe(true);
    });
  }

  test("is discarded if it expires before the retry fails, and that failure is reported", async () => {
    const { provider } = slow([600, "yes"], [500, "error"]);
    const backendFailed = vi.fn();
    const acquiring = (await createLocks(provider, { on: { backendFailed } })).acquire("k", { ttl: 1_000 });
    await vi.advanceTimersByTimeAsync(1_200);
    await (await acquiring).release();
    expect(backendFailed.mock.calls).toMatchObject([[{ error: { message: "cut" } }]]);
  });

  test("does not end a wait when the second reply is too late as well", async () => {
    const { asked, provider } = slow([1_100, "yes"], [1_100, "yes"]);
    const acquiring = (await createLocks(provider)).acquire("k", { ttl: 1_000 });
    await vi.advanceTimersByTimeAsync(2_300);
    await (await acquiring).release();
    expect(asked).toHaveLength(3);
  });

  test("is discarded when the server then reports that it is no longer held", async () => {
    const { asked, inner, provider } = slow([600, "yes"], [0, "no"]);
    const trying = (await createLocks(provider)).tryAcquire("k", { ttl: 1_000 });
    await vi.advanceTimersByTimeAsync(610);
    expect(await trying).toBeUndefined();
    expect(asked.length).toBe(2);
    await vi.advanceTimersByTimeAsync(1_000);
    expect((await inner.inspect!("k")).holders).toEqual([]);
  });

  test("is returned before the waiter's deadline, while still valid, when the second reply never arrives", async () => {
    const { provider } = slow([600, "yes"], [0, "never"]);
    const acquiring = (await createLocks(provider)).acquire("k", { ttl: 1_000, waitTimeout: 800 });
    await vi.advanceTimersByTimeAsync(790);
    const lock = await acquiring;
    lock.throwIfLost(150);
    await vi.advanceTimersByTimeAsync(3_000);
    lock.throwIfLost(600);
    await lock.release();
  });

  test.each([
    ["acquire", { waitTimeout: 900 }],
    ["tryAcquire", { backendTimeout: 900 }],
  ] as const)("is released if less of it remains than the retry waited in vain: %s", async (call, options) => {
    const { inner, provider } = slow([600, "yes"], [0, "never"], [0, "never"]);
    const locks = await createLocks(provider);
    const failure = locks[call]("k", { ttl: 1_000, ...options }).catch((error: unknown) => error);
    await vi.advanceTimersByTimeAsync(950);
    expect(await failure).toMatchObject({ code: "LOCK_BACKEND" });
    expect((await inner.inspect!("k")).holders).toEqual([]);
  });

  test.each([
    { roundTrip: 380, outcome: "LOCK_BACKEND" },
    { roundTrip: 200, outcome: "held" },
  ])("needs time for a renewal if the deadline cuts its retry short: $roundTrip ms", async ({ roundTrip, outcome }) => {
    const { inner, provider } = slow([roundTrip, "no"], [550, "yes"], [roundTrip, "yes"], [0, "never"]);
    const locks = await createLocks(provider);
    await Promise.all([locks.tryAcquire("other"), vi.advanceTimersByTimeAsync(roundTrip)]);
    const result = locks.acquire("k", { ttl: 1_000, waitTimeout: 700 }).then(
      () => "held",
      (error: { code: string }) => error.code,
    );
    await vi.advanceTimersByTimeAsync(750);
    expect(await result).toBe(outcome);
    expect((await inner.inspect!("k")).holders).toHaveLength(outcome === "held" ? 1 : 0);
  });

  test("goes to no waiter whose deadline has passed, and is released", async () => {
    const { asked, inner, provider, released } = slow([600, "yes"], [500, "yes"]);
    const acquiring = (await createLocks(provider)).acquire("k", { ttl: 2_000, waitTimeout: 550 });
    const failure = acquiring.catch((error: unknown) => error);
    await vi.advanceTimersByTimeAsync(2_000);
    expect(await failure).toMatchObject({ code: "LOCK_BACKEND" });
    expect(asked.length).toBe(1);
    expect(released.length).toBeGreaterThan(0);
    expect((await inner.inspect!("k")).holders).toEqual([]);
  });

  test("leaves nothing behind when the wait is cancelled during the retry", async () => {
    for (const call of ["acquire", "tryAcquire"] as const) {
      const { asked, inner, provider } = slow([600, "yes"], [600, "yes"]);
      const { abort, signal } = withAbort();
      const failure = (await createLocks(provider))[call]("k", { ttl: 1_000, signal }).catch((error: unknown) => error);
      await vi.advanceTimersByTimeAsync(700);
      expect(asked.length).toBe(2);
      abort();
      expect(await failure).toBe("enough");
      await vi.advanceTimersByTimeAsync(100);
      expect((await inner.inspect!("k")).holders).toEqual([]);
      await vi.advanceTimersByTimeAsync(2_000);
      expect((await inner.inspect!("k")).holders).toEqual([]);
      expect(asked.length).toBe(2);
    }
  });

  test("is not requested again when the wait was already cancelled", async () => {
    const { asked, inner, provider } = slow([600, "yes"], [0, "yes"]);
    const { abort, signal } = withAbort();
    const failure = (await createLocks(provider))
      .tryAcquire("k", { ttl: 1_000, signal })
      .catch((error: unknown) => error);
    await vi.advanceTimersByTimeAsync(500);
    abort();
    expect(await failure).toBe("enough");
    await vi.advanceTimersByTimeAsync(2_000);
    expect(asked.length).toBe(1);
    expect((await inner.inspect!("k")).holders).toEqual([]);
  });

  test("may be in doubt while an earlier attempt can take effect: a longer lease counts in full only after that", async () => {
    const { provider } = slow([600, "yes"], [0, "error"]);
    const acquiring = (await createLocks(provider)).acquire("k", { ttl: 1_000, backendTimeout: 3_000 });
    await vi.advanceTimersByTimeAsync(610);
    const lock = await acquiring;
    await lock.extend(20_000);
    expect(left(lock)).toBeLessThan(1_000);
    await vi.advanceTimersByTimeAsync(4_000);
    expect(left(lock)).toBeGreaterThan(12_000);
    await lock.release();
  });
});

test.each(["fails", "is slow too"])(
  "a late grant on a session gets its ttl without autoRenew, even if the second attempt %s",
  async (second) => {
    let attempts = 0;
    const slowProvider = faulty({
      async tryAcquire(send) {
        attempts += 1;
        if (attempts > 1 && second === "fails") throw Object.assign(new Error("cut"), { retryable: true });
        await sleep(1_100);
        return send();
      },
    });
    // The session is certain for less than half of the ttl, which causes the second attempt.
    const session = { lost: new AbortController().signal, certainUntil: () => monotonicNow() + 400 };
    const locks = await createLocks({
      guarantees: { ...slowProvider.guarantees, alive: "session" },
      claim: (request) => Object.assign(slowProvider.claim(request), session),
    });
    const acquiring = locks.acquire("k", { ttl: 1_000, autoRenew: false });
    await vi.advanceTimersByTimeAsync(second === "fails" ? 1_100 : 2_200);
    const lock = await acquiring;
    expect([attempts, Math.round(lock.certainFor())]).toEqual([2, 400]);
  },
);

function withAbort() {
  const controller = new AbortController();
  return { signal: controller.signal, abort: () => controller.abort("enough") };
}
