import { createLocks } from "@dlock/core";
import { expect, test } from "vitest";
import { faulty, sleep, stall, useVirtualTime } from "../../support.js";

useVirtualTime();

test("a batch of free keys meets its waitTimeout although other code makes every turn long", async () => {
  await using locks = await createLocks(faulty({ tryAcquire: (inner) => sleep(1).then(inner) }));
  let isDone = false;
  const compute = (): void => {
    stall(500);
    if (!isDone) setTimeout(compute, 1);
  };
  setTimeout(compute, 0);
  const calls = Array.from({ length: 2_000 }, (_, index) => locks.acquire(`k${index}`, { waitTimeout: 5_000 }));
  const outcomes = await Promise.allSettled(calls);
  isDone = true;
  expect(outcomes.filter(({ status }) => status === "rejected").length).toBe(0);
});
