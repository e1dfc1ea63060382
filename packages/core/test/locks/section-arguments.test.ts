import { createLocks, LockConfigError } from "@dlock/core";
import { striped, withPermits } from "@dlock/core/recipes";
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

test.each([
  ["withLock", [5_000, task], "write withLock(key, { ttl: 5000 }, task)."],
  ["tryWithLock", [5_000, task], "write tryWithLock(key, { ttl: 5000 }, task)."],
  ["acquire", [5_000], "write acquire(key, { ttl: 5000 })."],
  ["acquire", [5_000, task], "write withLock(key, { ttl: 5000 }, task)."],
  ["tryAcquire", [5_000, task], "write tryWithLock(key, { ttl: 5000 }, task)."],
  ["acquire", [task], "Write withLock(key, task)."],
  ["tryAcquire", [task], "Write tryWithLock(key, task)."],
] as const)("%s with the arguments of another library answers with the right form", async (method, rest, advice) => {
  await using locks = await createLocks("memory:");
  const expected = { code: "LOCK_CONFIG", field: "options", message: expect.stringContaining(advice) };
  await expect(Reflect.apply(locks[method].bind(locks), undefined, ["k", ...rest])).rejects.toMatchObject(expected);
  expect(task).not.toHaveBeenCalled();
});

test("a number in place of the options of withPermits is taken for the permits", async () => {
  await using locks = await createLocks("memory:");
  const advice = "Write withPermits(locks, key, { permits: 3, limit }, task).";
  await expect(withPermits(locks, "gpu", 3 as never, task)).rejects.toThrow(advice);
});
