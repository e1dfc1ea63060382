import { randomUUID } from "node:crypto";
import { createLocks, type Locks } from "@dlock/core";
import { once, runNow } from "@dlock/core/recipes";
import { isSelected, startPostgres, startZooKeeper } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";

const daily = { every: 86_400_000, ttl: 1_500, maxHold: 100 };

/** Runs a job until it is told that it is overdue, and resolves with its key. */
async function runOverdueJob(locks: Locks): Promise<string> {
  const key = randomUUID();
  const run = once(locks, key, daily, ({ signal }) => new Promise((end) => signal.addEventListener("abort", end)));
  await expect(run).rejects.toMatchObject({
    code: "LOCK_LOST",
    cause: { message: expect.stringContaining("maxHold") },
  });
  return key;
}

describe.for([
  { backend: "postgres", start: startPostgres, suffix: "?strategy=advisory", hasMarks: true },
  { backend: "postgres", start: startPostgres, suffix: "?strategy=for-update", hasMarks: false },
  { backend: "zookeeper", start: startZooKeeper, suffix: "/jobs", hasMarks: true },
] as const)("on $backend with $suffix", ({ backend, start, suffix, hasMarks }) => {
  test.runIf(isSelected(backend))("an overdue job keeps its tick until an operator steps in", async () => {
    const service = await start();
    onTestFinished(() => service.stop());
    await using instance = await createLocks(service.url + suffix);
    await using operator = await createLocks(service.url + suffix);

    const forced = await runOverdueJob(instance);
    expect(await once(operator, forced, daily, () => {})).toBeUndefined();
    const finished = await runOverdueJob(instance);
    expect(await operator.forceRelease(forced, { any: true })).toMatchObject({ certain: true });
    expect(await runNow(operator, forced, () => "ran")).toBe("ran");
    if (hasMarks) expect(await runNow(operator, finished, () => "ran")).toBe("ran");
  });
});
