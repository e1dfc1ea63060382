import { expect, test } from "vitest";
import type { LockRequest } from "../../../src/api/lock-request.js";
import { Ceiling } from "../../../src/engine/admission/ceiling.js";
import { Slot } from "../../../src/engine/admission/slot.js";

const request = { backendTimeout: 30_000, ttl: 30_000 } as LockRequest;
const latencyMs = 100;

test("a new declared size discards what the ceiling had gained under the old one", () => {
  const ceiling = new Ceiling();
  ceiling.setDeclaredSize(10, 0);
  const loads = [1, 10, 11, 12];
  for (const [index, load] of loads.entries()) {
    const slot = new Slot(request, "attempt", 0, index + 1, load, { lastLatencyMs: latencyMs, rises: 0 });
    ceiling.fit(slot, latencyMs, ceiling.size);
  }
  expect(ceiling.size).toBe(13);
  ceiling.setDeclaredSize(10, loads.length);
  expect(ceiling.size).toBe(13);
  ceiling.setDeclaredSize(4, loads.length);
  expect(ceiling.size).toBe(4);
});
