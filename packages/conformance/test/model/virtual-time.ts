import { conformance, type Harness, laws, StallMonitor } from "@dlock/conformance";
import { beforeEach, test, vi } from "vitest";
import { useVirtualTime } from "../../../core/test/virtual-time.js";

/** Runs the tests beside it in the virtual time of core's tests. The load of the real machine does not count there. */
export function useVirtualTimeWithoutStalls(): void {
  useVirtualTime();
  beforeEach(() => {
    vi.spyOn(StallMonitor.prototype, "stalls").mockResolvedValue([]);
    vi.spyOn(StallMonitor.prototype, "slowness").mockReturnValue(1);
    vi.spyOn(StallMonitor.prototype, "queued").mockReturnValue(0);
  });
}

/** Declares the conformance tests in virtual time. Each gets a new harness, because timers end with their test. */
export function virtualConformance(makeHarness: () => Harness, isWanted: (id: string) => boolean): void {
  useVirtualTimeWithoutStalls();
  for (const { id } of laws(makeHarness())) {
    if (isWanted(id)) conformance(test, makeHarness(), (other) => other === id);
  }
}
