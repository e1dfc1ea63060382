import { createLocks } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import { released } from "@dlock/testbed";
import { expect, test } from "vitest";

const load = released();

test.runIf(load)("the latest release reads the mark of a failed run, and can replace that run", async () => {
  const old = load!("@dlock/core") as typeof import("@dlock/core");
  const oldRecipes = load!("@dlock/core/recipes") as typeof import("@dlock/core/recipes");
  await using theirs = await old.createLocks("memory:failed-mark");
  await using ours = await createLocks("memory:failed-mark");
  const failing = once(ours, "job", { every: 86_400_000 }, () => Promise.reject(new Error("broken")));
  await expect(failing).rejects.toThrow("broken");
  expect(await oldRecipes.isFinished(theirs, await theirs.inspect("job"))).toBe(true);
  expect(await oldRecipes.runNow(theirs, "job", () => "again")).toBe("again");
});
