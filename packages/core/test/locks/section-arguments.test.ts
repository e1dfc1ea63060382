import { createLocks, LockConfigError } from "@dlock/core";
import { striped } from "@dlock/core/recipes";
import { expect, test, vi } from "vitest";

const task = vi.fn<() => void>();
const started = Promise.resolve();

test.each([
  ["a promise", [started], /needs a function but got a promise, so the work has already started without the lock/],
  ["a promise behind options", [{}, started], /got a promise/],
  ["a promise before options", [started, {}], /got a promise/],
  ["the result of a function that returns nothing", [undefined], /got undefined\. If you wrote .*work\(\)\)/],
  ["options behind the task", [task, { ttl: 5_000 }], /takes the options before the task/],
])("%s is refused with a message that names the mistake and the method", async (_, rest, message) => {
  await using locks = await createLocks("memory:");
  const stripes = striped(locks, "s", 2);
  const given = rest as [never];
  const calls = [
    ["withLock(key, ", () => locks.withLock("k", ...given)],
    ["tryWithLock(key, ", () => locks.tryWithLock("k", ...given)],
    ["withLock(key, ", () => stripes.withLock("k", ...given)],
    ["withAnyStripe(", () => stripes.withAnyStripe(...given)],
  ] as const;
  for (const [advice, call] of calls) {
    const error: unknown = await call().catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(LockConfigError);
    expect(error).toMatchObject({ field: "task", message: expect.stringMatching(message) });
    expect(error).toMatchObject({ message: expect.stringContaining(`Write ${advice}`) });
  }
  expect(task).not.toHaveBeenCalled();
});
