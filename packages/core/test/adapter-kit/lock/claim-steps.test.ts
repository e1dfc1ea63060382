import { ClaimSteps, monotonicNow } from "@dlock/core/adapter";
import { expect, test, vi } from "vitest";
import { until, useVirtualTime } from "../../support.js";

useVirtualTime();

const later = () => monotonicNow() + 60_000;

/** An answer of the backend that comes when the test says so. */
function slowAnswer() {
  let give: (token: bigint) => void = () => {};
  const answer = new Promise<bigint>((resolve) => (give = resolve));
  return { take: () => answer, give };
}

test("an unanswered attempt rejects at its deadline, and its late grant is undone before the next step", async () => {
  const steps = new ClaimSteps("the store");
  const { take, give } = slowAnswer();
  const done: string[] = [];
  const attempt = steps.tryAcquire(monotonicNow() + 5, take, async (token) => void done.push(`undo ${token}`));
  await expect(attempt).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
  const next = steps.run(async () => done.push("next"));
  give(7n);
  await next;
  expect(done).toEqual(["undo 7", "next"]);
});

test("a late reply does not affect the claim's existing hold", async () => {
  const steps = new ClaimSteps("the store");
  const undo = vi.fn<() => Promise<void>>(async () => {});
  expect(await steps.tryAcquire(later(), async () => 7n, undo)).toBe(7n);
  const { take, give } = slowAnswer();
  await expect(steps.tryAcquire(monotonicNow() + 5, take, undo)).rejects.toThrow("the store did not answer in time");
  give(7n);
  await steps.run(async () => {});
  expect(undo).not.toHaveBeenCalled();
});

test("a release waits for the in-flight attempt, which gets no token, and no attempt starts after it", async () => {
  const steps = new ClaimSteps("the store");
  const { take, give } = slowAnswer();
  const taking = vi.fn<typeof take>(take);
  const free = vi.fn<() => Promise<void>>(async () => {});
  const attempt = steps.tryAcquire(later(), taking, async () => {});
  await until(() => taking.mock.calls.length > 0);
  const released = steps.release(free);
  await new Promise(setImmediate);
  expect(free).not.toHaveBeenCalled();
  give(7n);
  await released;
  expect(free).toHaveBeenCalledOnce();
  expect(await attempt).toBeUndefined();
  expect(await steps.tryAcquire(later(), taking, async () => {})).toBeUndefined();
  expect(taking).toHaveBeenCalledOnce();
});

test("a pipelined release is sent immediately, and again after every attempt that it may have overtaken", async () => {
  const steps = new ClaimSteps("the store", { pipelined: true });
  const [first, second] = [slowAnswer(), slowAnswer()];
  const free = vi.fn<() => Promise<void>>(async () => {});
  const attempts = [first, second].map(({ take }) => steps.tryAcquire(later(), take));
  const released = steps.release(free);
  second.give(7n);
  await new Promise(setImmediate);
  expect(free).toHaveBeenCalledOnce();
  first.give(7n);
  await released;
  expect(free).toHaveBeenCalledTimes(2);
  expect(await Promise.all(attempts)).toEqual([undefined, undefined]);
  await steps.release(free);
  expect(free).toHaveBeenCalledTimes(3);
});

test("only a late or failed attempt is withdrawn before the next one starts", async () => {
  const done: string[] = [];
  const steps = new ClaimSteps(() => new Error("late"), { withdraw: async () => void done.push("withdraw") });
  const { take, give } = slowAnswer();
  await expect(steps.tryAcquire(monotonicNow() + 5, take)).rejects.toThrow("late");
  const failed = steps.tryAcquire(later(), () => Promise.reject(new Error(`after ${done.join()}`)));
  const refused = steps.tryAcquire(later(), async () => void done.push("refused"));
  expect(done).toEqual([]);
  give(7n);
  await expect(failed).rejects.toThrow("after withdraw");
  await refused;
  await steps.release(async () => {});
  expect(done).toEqual(["withdraw", "withdraw", "refused"]);
});
