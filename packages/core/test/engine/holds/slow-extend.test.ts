import { createLocks } from "@dlock/core";
import { expect, test } from "vitest";
import { faulty, sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

test("automatic renewals do not pile up behind extensions on a slow link, and go on after them", async () => {
  const roundTripMs = 850;
  const provider = faulty({ renew: (send) => send().then((reply) => sleep(roundTripMs).then(() => reply)) });
  await using locks = await createLocks(provider);
  await using lock = await locks.acquire("k", { ttl: 3_000 });
  const roundTrips: number[] = [];
  for (let call = 0; call < 6; call++) {
    const startedAt = performance.now();
    await lock.extend();
    roundTrips.push(Math.round((performance.now() - startedAt) / roundTripMs));
  }
  expect(roundTrips).toEqual([1, 1, 1, 1, 1, 1]);
  await sleep(10_000);
  expect(lock.signal.aborted).toBe(false);
});
