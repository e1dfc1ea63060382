import { createLocks } from "@dlock/core";
import { expect, test } from "vitest";
import type { LockHandle } from "../../../src/engine/holds/lock-handle.js";
import { sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

test.each([
  [9_000, 10],
  [35_000, 15],
  [100_000, 10],
])("behind %d other renewals, a lock with the default ttl is renewed after %d seconds", async (others, seconds) => {
  await using locks = await createLocks("memory:");
  const startedAt = performance.now();
  const renewedAfter: number[] = [];
  locks.on("renewed", () => renewedAfter.push(Math.round((performance.now() - startedAt) / 1_000)));
  const lock = (await locks.acquire("k")) as LockHandle;
  await sleep(9_800);
  // Fake timers are too slow for that many real locks.
  const now = performance.now();
  for (let count = 0; count < others; count++) lock.hold.context.renewalPace.reserve(now, Infinity);

  await sleep(8_000);
  expect(renewedAfter).toEqual([seconds]);
});
