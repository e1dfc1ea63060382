import { createLocks } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { runTick } from "../../src/workers/activities/scheduler.js";
import type { WorkerContext } from "../../src/workers/worker-context.js";

test.each([
  ["as reported if its lock has an hour left", 3_600_000, "info"],
  ["as silent if its lock outlasts only a few ticks", 60_000, "skipped"],
])("a skipped tick is recorded %s", async (_, ttl, phase) => {
  await using holder = await createLocks(`memory:scheduler-${ttl}`);
  await using locks = await createLocks(`memory:scheduler-${ttl}`);
  await holder.acquire("job", { ttl });
  const events: unknown[] = [];
  const record = (event: unknown) => events.push(event);
  const context = { config: { keys: { job: "job" }, ttl: 5_000 }, opened: { locks, once }, record };
  // A tick uses only these members.
  await runTick(context as unknown as WorkerContext, 1, 15_000);
  expect(events).toMatchObject([{ phase: "invoke" }, { phase }]);
});
