import { type AcquireOptions, createLocks, LockBackendError, type LocksOptions } from "@dlock/core";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { type Faults, faulty, left, useVirtualTime } from "../../support.js";

interface Sent {
  /** ms since the lock was asked for. */
  readonly at: number;
  readonly ttl: number;
  /** The answers of the claim. */
  readonly answer: (alive: boolean) => Promise<void>;
  readonly fail: (error: Error) => Promise<void>;
}

/** A hold whose renewals reach the server at once, and are answered when a test says so. */
async function held(options: AcquireOptions, faults: Faults = {}) {
  const since = performance.now();
  const sent: Sent[] = [];
  const eventLog: string[] = [];
  const provider = faulty({
    renew: (inner, ttl) => {
      void inner();
      const { promise, resolve, reject } = Promise.withResolvers<boolean>();
      const settled = () => vi.advanceTimersByTimeAsync(0).then(() => {});
      const answer = (alive: boolean) => (resolve(alive), settled());
      sent.push({ at: performance.now() - since, ttl, answer, fail: (error) => (reject(error), settled()) });
      return promise;
    },
    ...faults,
  });
  const on = {
    renewed: () => eventLog.push("renewed"),
    renewFailed: () => eventLog.push("renewFailed"),
    lost: () => eventLog.push("lost"),
  } satisfies LocksOptions["on"];
  const lock = await (await createLocks(provider, { on })).acquire("k", options);
  /** ms since the lock was asked for, of which the hold is certain; whole ones. */
  const certain = () => performance.now() - since + left(lock);
  const reach = (at: number) => vi.advanceTimersByTimeAsync(at - (performance.now() - since));
  return { lock, sent, eventLog, certain, reach };
}

/** The time up to which a lease that was asked for at `at` is trusted. */
const end = (at: number, ttl: number): number => at + ttl * 0.99 - 2;

useVirtualTime();
// These tests move the time themselves.
beforeEach(() => void vi.setTimerTickMode("manual"));

describe("a reply to a renewal", () => {
  test("that takes longer than a third of the ttl keeps the hold, for as long as replies arrive", async () => {
    for (const share of [0.36, 0.5, 0.6]) {
      const sent: number[] = [];
      const eventLog = { renewed: 0, renewFailed: 0, lost: 0 };
      const provider = faulty({
        renew: async (inner) => {
          sent.push(performance.now());
          await new Promise((resolve) => setTimeout(resolve, 500 * share));
          const alive = inner();
          await new Promise((resolve) => setTimeout(resolve, 500 * share));
          return alive;
        },
      });
      const on = {
        renewed: ({ took }: { readonly took: number }) => {
          eventLog.renewed++;
          expect(took).toBeGreaterThan(1_000 / 3);
        },
        renewFailed: () => eventLog.renewFailed++,
        lost: () => eventLog.lost++,
      };
      const locks = await createLocks(provider, { on });
      const lock = await locks.acquire("k", { ttl: 1_000 });
      await vi.advanceTimersByTimeAsync(60_000);
      lock.throwIfLost();
      expect(eventLog.lost).toBe(0);
      expect(eventLog.renewFailed).toBeGreaterThan(100);
      expect(eventLog.renewed).toBeGreaterThan(100);
      // One every third of the ttl, and no more, however many are on their way.
      expect(sent.length).toBeGreaterThan(175);
      expect(sent.length).toBeLessThanOrEqual(181);
      expect(await lock.release()).toBe(true);
      // A hold leaves no timer, given up during a renewal or after it.
      for (const heldFor of [20_100, 21_000]) {
        await vi.advanceTimersByTimeAsync(1_000);
        const next = await locks.acquire("k", { ttl: 60_000 });
        await vi.advanceTimersByTimeAsync(heldFor);
        expect(await next.release()).toBe(true);
        await vi.advanceTimersByTimeAsync(1_000);
        expect(vi.getTimerCount()).toBe(0);
      }
    }
  });

  test("extends the hold from the time the renewal was sent, however late it arrives", async () => {
    const { certain, lock, reach, sent, eventLog } = await held({ ttl: 3_000 });
    await reach(2_900);
    expect(sent.map(({ at }) => Math.round(at / 10) * 10)).toEqual([1_000, 2_000]);
    expect(eventLog).toEqual(["renewFailed"]);
    await sent[0]!.answer(true);
    expect(eventLog).toEqual(["renewFailed", "renewed"]);
    expect(Math.abs(certain() - end(1_000, 3_000))).toBeLessThan(3);
    await reach(3_950);
    expect(lock.signal.aborted).toBe(false);
    await reach(3_970);
    expect(lock.signal.aborted).toBe(true);
  });

  test("only ever extends the proven validity, in whatever order the replies arrive", async () => {
    const { certain, reach, sent } = await held({ ttl: 3_000 });
    await reach(2_100);
    await sent[1]!.answer(true);
    expect(Math.abs(certain() - end(2_000, 3_000))).toBeLessThan(3);
    await sent[0]!.answer(true);
    expect(Math.abs(certain() - end(2_000, 3_000))).toBeLessThan(3);
    await reach(4_500);
    expect(sent.length).toBe(4);
    await sent[2]!.answer(true);
    expect(Math.abs(certain() - end(3_000, 3_000))).toBeLessThan(3);
  });

  test("that the hold is gone ends it, even when it comes late, and whatever was acknowledged meanwhile", async () => {
    const { lock, reach, sent, eventLog } = await held({ ttl: 3_000 });
    await reach(2_100);
    await sent[1]!.answer(true);
    await sent[0]!.answer(false);
    expect(lock.signal.reason).toMatchObject({ code: "LOCK_LOST", message: expect.stringContaining("by the backend") });
    expect(eventLog).toEqual(["renewFailed", "renewed", "lost"]);
    const later = await held({ ttl: 3_000 });
    await later.reach(2_100);
    await later.sent[1]!.answer(false);
    expect(later.lock.signal.aborted).toBe(true);
    await later.sent[0]!.answer(true);
    expect(() => later.lock.throwIfLost()).toThrow("by the backend");
  });

  test("revives no hold whose deadline has passed", async () => {
    const { lock, reach, sent, eventLog } = await held({ ttl: 3_000 });
    await reach(2_980);
    expect(lock.signal.aborted).toBe(true);
    expect(sent.length).toBe(2);
    const before = [...eventLog];
    for (const { answer } of sent) await answer(true);
    await reach(4_000);
    expect(() => lock.throwIfLost()).toThrow("not renewed in time");
    expect(eventLog).toEqual(before);
    expect(sent.length).toBe(2);
    expect(vi.getTimerCount()).toBe(0);
  });

  test("revives no hold that was released, and starts no timer", async () => {
    const { lock, reach, sent, eventLog } = await held({ ttl: 3_000 });
    await reach(2_100);
    expect(await lock.release()).toBe(true);
    for (const { answer } of sent) await answer(true);
    expect(eventLog).toEqual(["renewFailed"]);
    expect(vi.getTimerCount()).toBe(0);
    await reach(9_000);
    expect(sent.length).toBe(2);
    expect(lock.signal.aborted).toBe(false);
  });

  test("revives no hold whose claim was lost", async () => {
    const gone = new AbortController();
    const gate = Promise.withResolvers<boolean>();
    const provider = faulty({
      claim: (_, make) => Object.assign(make(), { lost: gone.signal, renew: () => gate.promise }),
    });
    const lock = await (await createLocks(provider)).acquire("k", { ttl: 3_000 });
    await vi.advanceTimersByTimeAsync(2_100);
    gone.abort(new Error("forced"));
    gate.resolve(true);
    await vi.advanceTimersByTimeAsync(100);
    expect(() => lock.throwIfLost()).toThrow("ended by the backend");
    expect(lock.signal.aborted).toBe(true);
  });

  test("does not carry a hold beyond its maxHold", async () => {
    const { lock, reach, sent } = await held({ ttl: 3_000, maxHold: 1_500 });
    await reach(2_500);
    expect(sent.length).toBe(1);
    await sent[0]!.answer(true);
    await reach(3_900);
    lock.throwIfLost();
    await reach(3_970);
    expect(lock.signal.aborted).toBe(true);
  });

  test("does not shorten a hold that a later extend has lengthened beyond maxHold", async () => {
    const { certain, lock, reach, sent } = await held({ ttl: 3_000, maxHold: 1_500 });
    await reach(2_500);
    const extending = lock.extend();
    await reach(2_500);
    await sent[1]!.answer(true);
    await extending;
    await sent[0]!.answer(true);
    expect(Math.abs(certain() - end(2_500, 3_000))).toBeLessThan(3);
  });

  test("that is an error is not reported for a hold that was released", async () => {
    const { lock, reach, sent, eventLog } = await held({ ttl: 3_000 });
    await reach(1_100);
    await lock.release();
    await sent[0]!.fail(new Error("cut"));
    expect(eventLog).toEqual([]);
  });

  test("does not block further renewals, whose number stays small even if the backend is unresponsive", async () => {
    for (const ttl of [20, 300, 3_000, 60_000]) {
      const { lock, reach, sent } = await held({ ttl });
      await reach(2 * ttl);
      expect(lock.signal.aborted).toBe(true);
      expect(sent.length).toBeGreaterThanOrEqual(2);
      expect(sent.length).toBeLessThanOrEqual(8);
    }
  });

  test("that is an error does not undo what other renewals prove", async () => {
    const { certain, reach, sent } = await held({ ttl: 3_000 });
    await reach(2_100);
    await sent[0]!.fail(new Error("cut"));
    await sent[1]!.answer(true);
    expect(Math.abs(certain() - end(2_000, 3_000))).toBeLessThan(3);
  });
});

describe("the next renewal", () => {
  test("comes a tenth of the ttl after one that failed", async () => {
    const { reach, sent } = await held({ ttl: 3_000 });
    await reach(1_000);
    await sent[0]!.fail(new Error("cut"));
    await reach(1_400);
    expect(sent[1]?.at).toBeCloseTo(1_300, -1);
  });

  test.each([
    ["a tenth of the ttl after one without a reply", 30_000, 10_000, 13_000],
    ["at once after one that was waited for a third of the ttl", 6_000, 2_000, 4_000],
    ["a second after one that was waited for less than that", 30_000, 500, 11_500],
  ])("comes %s", async (_, ttl, backendTimeout, at) => {
    const { reach, sent } = await held({ ttl, backendTimeout });
    await reach(at + 100);
    expect(sent[1]?.at).toBeCloseTo(at, -1);
  });
});

describe("when a shorter ttl was requested", () => {
  test("a late reply to an earlier renewal proves no more than the shorter ttl allows", async () => {
    const { certain, lock, reach, sent } = await held({ ttl: 6_000 });
    await reach(4_100);
    const extending = lock.extend(600).catch((error: unknown) => error);
    await vi.advanceTimersByTimeAsync(0);
    // It waits for its turn: one renewal is under way.
    expect(sent.map(({ ttl }) => ttl)).toEqual([6_000, 6_000]);
    await sent[1]!.fail(new Error("cut"));
    expect(sent.map(({ ttl }) => ttl)).toEqual([6_000, 6_000, 600]);
    expect(Math.abs(certain() - end(4_100, 600))).toBeLessThan(3);
    await sent[0]!.answer(true);
    expect(Math.abs(certain() - end(4_100, 600))).toBeLessThan(3);
    expect(lock.ttl).toBe(600);
    await reach(4_700);
    expect(lock.signal.aborted).toBe(true);
    await vi.advanceTimersByTimeAsync(10_000);
    expect(await extending).toMatchObject({ code: expect.stringMatching(/LOCK_BACKEND|LOCK_LOST/) });
  });

  test("and gets no reply, renewals follow it, and a longer ttl counts in full only once it cannot be in force", async () => {
    const { certain, lock, reach, sent } = await held({ ttl: 6_000 });
    const shorter = lock.extend(600).catch((error: unknown) => error);
    await reach(250);
    expect(sent.map(({ ttl }) => ttl)).toEqual([600, 600]);
    await sent[1]!.answer(true);
    expect(Math.abs(certain() - end(200, 600))).toBeLessThan(3);
    const longer = lock.extend(6_000);
    await vi.advanceTimersByTimeAsync(0);
    await sent[2]!.answer(true);
    await longer;
    expect(lock.ttl).toBe(6_000);
    // The server may see them in the other order.
    expect(Math.abs(certain() - end(250, 600))).toBeLessThan(3);
    for (let at = 400; at < 11_000; at += 50) {
      await reach(at);
      for (const each of sent.slice(3)) await each.answer(true);
      lock.throwIfLost();
    }
    expect(await shorter).toBeInstanceOf(LockBackendError);
    expect(left(lock)).toBeGreaterThan(3_900);
    expect(await lock.release()).toBe(true);
  });

  test("and failed, it limits longer ones for ten seconds after its last failure, unless it had no effect", async () => {
    const provenAt = async (at: number, noEffect: boolean) => {
      let failing = false;
      const error = new LockBackendError("cut", { noEffect });
      const renew: Faults["renew"] = (inner) => (failing ? Promise.reject(error) : inner());
      const { lock, reach } = await held({ ttl: 60_000 }, { renew });
      for (const failsAt of [0, 2_000]) {
        await reach(failsAt);
        failing = true;
        await expect(lock.extend(6_000)).rejects.toStrictEqual(error);
        failing = false;
      }
      await reach(at);
      await lock.extend(60_000);
      return Math.round(lock.certainFor());
    };
    expect(await provenAt(11_900, false)).toBe(end(0, 6_000));
    expect(await provenAt(12_100, false)).toBe(end(0, 60_000));
    expect(await provenAt(2_100, true)).toBe(end(0, 60_000));
  });

  test("and acknowledged, a late reply to an earlier, longer extend restores neither its expiry nor its ttl", async () => {
    const { certain, lock, reach, sent } = await held({ ttl: 3_000, autoRenew: false });
    const longer = lock.extend(9_000).catch((error: unknown) => error);
    await reach(1_500);
    expect(await longer).toBeInstanceOf(LockBackendError);
    const shorter = lock.extend(800);
    await vi.advanceTimersByTimeAsync(0);
    await sent[1]!.answer(true);
    await shorter;
    await sent[0]!.answer(true);
    expect(lock.ttl).toBe(800);
    expect(Math.abs(certain() - end(1_500, 800))).toBeLessThan(3);
    await reach(2_300);
    expect(lock.signal.aborted).toBe(true);
  });
});

describe("extend", () => {
  test("waits no longer than backendTimeout", async () => {
    const { lock, reach } = await held({ ttl: 30_000, backendTimeout: 200 });
    const failed = vi.fn();
    lock.extend().catch(failed);
    await reach(201);
    expect(failed).toHaveBeenCalledWith(expect.any(LockBackendError));
  });

  test("is followed by no renewal that became due meanwhile, when the hold was released", async () => {
    const { lock, reach, sent } = await held({ ttl: 3_000 });
    await reach(900);
    const extending = lock.extend().catch(() => {});
    await reach(1_100);
    await lock.release();
    await sent[0]!.answer(true);
    await extending;
    expect(sent).toHaveLength(1);
  });

  test("rejects within its timeout, and its late reply still counts", async () => {
    for (const autoRenew of [true, false]) {
      const { certain, lock, reach, sent } = await held({ ttl: 3_000, autoRenew });
      await reach(500);
      const extending = lock.extend(9_000).catch((error: unknown) => error);
      await reach(1_499);
      expect(sent.map(({ ttl }) => ttl)).toEqual([9_000]);
      await reach(1_501);
      expect(await extending).toBeInstanceOf(LockBackendError);
      expect(Math.abs(certain() - end(0, 3_000))).toBeLessThan(3);
      await reach(2_500);
      await sent[0]!.answer(true);
      expect(lock.ttl).toBe(9_000);
      // A renewal at the ttl from before may have come after it.
      const proven = autoRenew ? end(1_500, 3_000) : end(500, 9_000);
      expect(Math.abs(certain() - proven)).toBeLessThan(3);
      expect(await lock.release()).toBe(true);
    }
  });
});

describe("a downgrade", () => {
  /** One that takes effect at once and is answered when a test says so. */
  async function downgrading(ttl: number) {
    const answers: ((shared: boolean) => void)[] = [];
    const provider = faulty({
      claim: (_, make) => {
        const claim = make();
        const inner = claim.downgrade!.bind(claim);
        const downgrade = async () => {
          await inner();
          return new Promise<boolean>((resolve) => answers.push(resolve));
        };
        return Object.assign(claim, { downgrade });
      },
    });
    const locks = await createLocks(provider);
    const lock = await locks.acquire("k", { ttl });
    const outcome = lock.downgrade().then(
      () => "done",
      (error: unknown) => error,
    );
    await vi.advanceTimersByTimeAsync(ttl / 2);
    return { answers, lock, locks, outcome };
  }

  test("whose reply is late keeps the hold, which counts as shared from the time of the request", async () => {
    const { answers, lock, locks, outcome } = await downgrading(3_000);
    expect(await outcome).toBeInstanceOf(LockBackendError);
    expect(lock.mode).toBe("shared");
    await vi.advanceTimersByTimeAsync(9_000);
    lock.throwIfLost(1_000);
    answers[0]!(true);
    await vi.advanceTimersByTimeAsync(0);
    // It is known now: nothing more is asked.
    await lock.downgrade();
    expect(answers.length).toBe(1);
    const reader = await locks.tryAcquire("k", { mode: "shared" });
    expect(reader).toBeDefined();
    expect(await lock.release()).toBe(true);
  });

  test("does not extend the hold, and a late reply that the hold is gone ends it", async () => {
    const { answers, lock, outcome } = await downgrading(3_000);
    await outcome;
    const before = left(lock);
    answers[0]!(false);
    await vi.advanceTimersByTimeAsync(0);
    expect(before).toBeGreaterThan(0);
    expect(() => lock.throwIfLost()).toThrow("ended by the backend");
  });
});
