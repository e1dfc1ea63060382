import { monotonicNow } from "@dlock/core/adapter";
import { expect, test } from "vitest";
import { UnansweredAttempts } from "../../src/claims/unanswered-attempts.js";

test("once the attempt with the latest deadline was answered, nobody waits for that deadline", async () => {
  const attempts = new UnansweredAttempts();
  const now = monotonicNow();
  attempts.begin(now, now + 1);
  const latest = now + 600_000;
  attempts.begin(now, latest);
  const over = attempts.over();
  attempts.end(latest);
  expect(await over).toBe(false);
});
