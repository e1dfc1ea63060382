import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { createLocks } from "@dlock/core";
import { expect, onTestFinished, test } from "vitest";
import { semaphoreBackends, urlOf } from "./semaphore-backends.js";

const limit = 3;
const instanceCount = 4;
const rounds = 25;

// A busy machine never excuses a task too many, so this is not rerun.
test.each(semaphoreBackends)(
  "on %s, instances that ask for permits while the last one is released stay within the limit",
  { retry: 0 },
  async (backend) => {
    const [url, key] = [await urlOf(backend), randomUUID()];
    const options = { limit, ttl: 120_000, backendTimeout: 60_000 };
    const instances = await Promise.all(Array.from({ length: instanceCount }, () => createLocks(url)));
    onTestFinished(async () => void (await Promise.all(instances.map((locks) => locks.close({ grace: 0 })))));
    const counts: number[] = [];
    for (let round = 0; round < rounds; round++) {
      const last = await instances[round % instanceCount]!.acquire(key, options);
      // The release arrives before, among and after the rivals' requests.
      const released = sleep(round % 5).then(() => last.release());
      const tries = instances.flatMap((locks) => Array.from({ length: limit }, () => locks.tryAcquire(key, options)));
      const permits = (await Promise.all(tries)).filter((permit) => permit !== undefined);
      await released;
      counts.push(permits.length);
      await Promise.all(permits.map((permit) => permit.release()));
    }
    expect(Math.max(...counts), `permits held at once, by round: ${counts.join()}`).toBeLessThanOrEqual(limit);
    expect(Math.max(...counts)).toBeGreaterThan(1);
  },
);
