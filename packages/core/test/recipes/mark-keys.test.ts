import { createLocks } from "@dlock/core";
import { route } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { once, runNow } from "@dlock/core/recipes";
import { expect, test } from "vitest";

test("list shows a finished job, and not its mark", async () => {
  await using locks = await createLocks(memoryProvider());
  await once(locks, "job", { every: 3_600_000 }, () => {});
  const keys: string[] = [];
  for await (const { key } of locks.list()) keys.push(key);
  expect(keys).toEqual(["job"]);
});

test.for(["report", "*port"])("the mark of a job follows the route %s", async (pattern) => {
  await using locks = await createLocks(route({ routes: { [pattern]: memoryProvider() } }));
  await once(locks, "report", { every: 3_600_000 }, () => {});
  expect(await runNow(locks, "report", () => "ran")).toBe("ran");
});
