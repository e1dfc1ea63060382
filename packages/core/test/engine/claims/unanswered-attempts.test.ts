import { monotonicNow } from "@dlock/core/adapter";
import { expect, test } from "vitest";
import { UnansweredAttempts } from "../../../src/engine/claims/unanswered-attempts.js";
import { useVirtualTime } from "../../support.js";

useVirtualTime();

test("once the attempt with the latest deadline gets a reply, nothing waits for that deadline", async () => {
  const attempts = new UnansweredAttempts();
  const now = monotonicNow();
  attempts.begin(now, now + 1);
  const latest = now + 600_000;
  attempts.begin(now, latest);
  const over = attempts.waitUntilSettled();
  attempts.end(latest);
  expect(await over).toBe(false);
});

test("attempts that can no longer take effect are forgotten, however long a backend fails", () => {
  const attempts = new UnansweredAttempts();
  for (let now = 1_000; now < 100_000; now += 1_000) attempts.begin(now, now + 900);
  // The last but one still counts, because the server's clock may be behind.
  expect(attempts.size).toBe(2);
});
