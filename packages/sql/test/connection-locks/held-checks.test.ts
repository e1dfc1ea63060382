import { setImmediate } from "node:timers/promises";
import { deadlineIn } from "@dlock/testbed/kit";
import { expect, test } from "vitest";
import { HeldChecks } from "../../src/lock/connection-locks/held-checks.js";

function checksWithManualReplies() {
  const replies: (() => void)[] = [];
  const pool = { hasLock: () => false, hasReplySince: () => true };
  const tokens = { query: () => new Promise((resolve) => replies.push(() => resolve({ rows: [{}] }))) };
  const checks = new HeldChecks(pool as never, tokens as never, "SELECT 1");
  const check = (key: string, timeoutMs: number) =>
    checks.isKnownHeld({ id: key, key, claim: key, owner: "", mode: "exclusive" }, deadlineIn(timeoutMs));
  return { check, replies };
}

test("simultaneous checks use one connection", async () => {
  const { check, replies } = checksWithManualReplies();
  const results = [check("first", 60_000), check("second", 60_000)];
  for (const sent of [1, 2]) {
    await setImmediate();
    expect(replies).toHaveLength(sent);
    replies.at(-1)!();
  }
  expect(await Promise.all(results)).toEqual([true, true]);
});

test("a check whose attempt is over is not sent", async () => {
  const { check, replies } = checksWithManualReplies();
  const first = check("first", 60_000);
  const late = check("late", 0);
  await setImmediate();
  replies[0]!();
  await first;
  await setImmediate();
  expect(replies).toHaveLength(1);
  expect(await late).toBe(false);
});
