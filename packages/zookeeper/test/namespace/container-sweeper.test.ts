import { afterEach, expect, test, vi } from "vitest";
import type { Session } from "../../src/client/session.js";
import { ContainerSweeper } from "../../src/lock/namespace/container-sweeper.js";

afterEach(() => vi.useRealTimers());

test("the container of a long hold is read less and less often, and is deleted soon after the release", async () => {
  vi.useFakeTimers();
  const stat = { czxid: 1n, numChildren: 1 };
  const session = { isReady: true, exists: vi.fn(async () => stat), delete: vi.fn(async () => {}) };
  const sweeper = new ContainerSweeper(() => session as unknown as Session);
  sweeper.add("/key", 1n);
  await vi.advanceTimersByTimeAsync(20 * 60_000);
  // After 1, 3, 7 and 15 minutes.
  expect(session.exists).toHaveBeenCalledTimes(4);

  stat.numChildren = 0;
  sweeper.vacated("/key");
  await vi.advanceTimersByTimeAsync(2_000);
  expect(session.delete).toHaveBeenCalledExactlyOnceWith("/key", 0);
});
