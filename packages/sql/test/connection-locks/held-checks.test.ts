import { deadlineIn } from "@dlock/testbed/kit";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { HeldChecks } from "../../src/lock/connection-locks/held-checks.js";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] }));
afterEach(() => void vi.useRealTimers());

/** Each query finds its key held, once the test calls its entry in `replies`. */
function openChecks({ isServerAnswering = true } = {}) {
  const replies: (() => void)[] = [];
  const results: Record<string, boolean> = {};
  const pool = { hasLock: () => false, hasReplySince: () => isServerAnswering };
  const tokens = { query: () => new Promise((resolve) => replies.push(() => resolve({ rows: [{}] }))) };
  const checks = new HeldChecks(pool as never, tokens as never, "SELECT 1");
  const check = async (key: string, timeoutMs: number) => {
    const target = { id: key, key, claim: key, owner: "", mode: "exclusive" } as const;
    results[key] = await checks.isKnownHeld(target, deadlineIn(timeoutMs));
  };
  return { check, replies, results };
}

test("simultaneous checks use one connection", async () => {
  const { check, replies, results } = openChecks();
  const checks = [check("first", 10_000), check("second", 10_000)];
  for (const sent of [1, 2]) {
    await vi.advanceTimersByTimeAsync(500);
    expect(replies).toHaveLength(sent);
    replies.at(-1)!();
  }
  await Promise.all(checks);
  expect(results).toEqual({ first: true, second: true });
});

test("a stuck check delays the next one by a second", async () => {
  const { check, replies } = openChecks();
  for (const key of ["stuck", "next"]) void check(key, 10_000);
  await vi.advanceTimersByTimeAsync(1_001);
  expect(replies).toHaveLength(2);
});

test("on a busy server, a check ends before its deadline and is not sent afterwards", async () => {
  const { check, replies, results } = openChecks();
  void check("slow", 10_000);
  void check("queued", 500);
  await vi.advanceTimersByTimeAsync(450);
  expect(results).toEqual({ queued: false });
  replies[0]!();
  await vi.advanceTimersByTimeAsync(1);
  expect(replies).toHaveLength(1);
});

test("on a silent server, a check misses its deadline", async () => {
  const { check, results } = openChecks({ isServerAnswering: false });
  void check("unanswered", 500);
  await vi.advanceTimersByTimeAsync(600);
  expect(results).toEqual({});
});
