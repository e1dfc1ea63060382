import { createLocks, type LockLostError } from "@dlock/core";
import { expect, test } from "vitest";
import { stall, useVirtualTime } from "../support.js";

useVirtualTime();

test("a task does not begin when its lock is over, because tasks before it kept the process busy", async () => {
  const locks = await createLocks("memory:");
  const begun: string[] = [];
  const calls = ["a", "b", "c", "d"].map((key) => {
    const task = () => {
      begun.push(key);
      stall(60);
    };
    return key === "d" ? locks.tryWithLock(key, { ttl: 100 }, task) : locks.withLock(key, { ttl: 100 }, task);
  });
  const outcomes = await Promise.allSettled(calls);
  expect(begun).toEqual(["a", "b"]);
  for (const outcome of outcomes.slice(2)) {
    const { reason } = outcome as { readonly reason: LockLostError };
    expect(reason.message).toContain("was lost before its task began");
    expect("result" in reason).toBe(false);
  }
});

test("a task does not begin when the locks were closed after it was granted its lock", async () => {
  const locks = await createLocks("memory:");
  let begun = false;
  const call = locks.withLock("key", () => (begun = true));
  const closed = locks.close();
  await expect(call).rejects.toThrow();
  await closed;
  expect(begun).toBe(false);
});
