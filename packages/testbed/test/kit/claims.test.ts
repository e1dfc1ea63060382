import { memoryProvider } from "@dlock/core/memory";
import { acquireClaim, requestFor, staysPending } from "@dlock/testbed/kit";
import { expect, test } from "vitest";

test("acquireClaim waits while somebody else holds the lock, and resolves with a larger token afterwards", async () => {
  const provider = memoryProvider();
  const [holder, waiter] = [provider.claim(requestFor("k")), provider.claim(requestFor("k"))];
  const token = await acquireClaim(holder);
  const won = acquireClaim(waiter);
  expect(await staysPending(won, 50)).toBe(true);
  await holder.release();
  expect(await won).toBeGreaterThan(token);
});
