import { channel } from "node:diagnostics_channel";
import { expect, onTestFinished, test, vi } from "vitest";
import { checkTransition } from "../../../src/engine/holds/hold-state.js";

test("an illegal transition is refused, and reported on the channel that fails the tests", () => {
  const illegal = channel("dlock:illegal-transition");
  expect(illegal.hasSubscribers).toBe(true);
  const publish = vi.spyOn(illegal, "publish").mockImplementation(() => {});
  onTestFinished(() => publish.mockRestore());
  expect([checkTransition("held", "stopping"), checkTransition("ended", "held")]).toEqual([true, false]);
  expect(publish.mock.calls).toEqual([[new Error('A hold cannot go from "ended" to "held".')]]);
});
