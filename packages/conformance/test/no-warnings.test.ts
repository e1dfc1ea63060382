import { laws } from "@dlock/conformance";
import { expect, onTestFinished, test, vi } from "vitest";
import { memoryHarness } from "./memory-harness.js";
import { useVirtualTimeWithoutStalls } from "./model/virtual-time.js";

useVirtualTimeWithoutStalls();

test("the suite's own calls cause no warning on a correct provider with the default timing", async () => {
  const emitWarning = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => emitWarning.mockRestore());
  // The process emits a warning once for each kind of key, so the keys must differ from those of other tests.
  const harness = { ...memoryHarness(), name: "quiet", timing: { deadWaiter: 1_000 } };
  const tests = laws(harness).filter(({ skip }) => skip === undefined);
  for (const { run } of tests) await run();
  expect(emitWarning.mock.calls).toEqual([]);
});
