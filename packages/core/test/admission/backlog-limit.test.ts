import v8 from "node:v8";
import { expect, onTestFinished, test, vi } from "vitest";
import { checkDefaults, checkLockRequest } from "../../src/api/lock-request.js";

const request = checkLockRequest("key", {}, checkDefaults({}), false);
const sender = { deadline: Infinity, send() {}, fail() {} };

test.each([
  { heapMb: 176, min: 10_000, max: 15_000 },
  { heapMb: 1_072, min: 100_000, max: 150_000 },
])("with a heap of $heapMb MB, a call beyond a backlog of $min to $max is refused", async ({ heapMb, min, max }) => {
  const statistics = { ...v8.getHeapStatistics(), heap_size_limit: heapMb * 2 ** 20 };
  const spy = vi.spyOn(v8, "getHeapStatistics").mockReturnValue(statistics);
  onTestFinished(() => {
    spy.mockRestore();
    vi.resetModules();
  });
  // Core reads the size of the heap only once.
  vi.resetModules();
  const { Emitter } = await import("../../src/api/emitter.js");
  const { memoryProvider } = await import("../../src/memory.js");
  const { LockCoordinator } = await import("../../src/waiting/lock-coordinator.js");
  const coordinator = new LockCoordinator(memoryProvider(), new Emitter());
  const admission = coordinator.admissionFor("key");
  // Real calls would take too much time and memory, so this fills the backlog directly.
  let size = 0;
  for (; size <= max && !admission.isFull; size++) admission.enqueue(request, "new", sender);

  expect(size).toBeGreaterThanOrEqual(min);
  expect(size).toBeLessThanOrEqual(max);
  const message = expect.stringContaining(`backlog of ${size} calls`);
  await expect(coordinator.acquire(request)).rejects.toMatchObject({ message, retryable: true, noEffect: true });
  const other = new LockCoordinator(memoryProvider(), new Emitter());
  expect(await (await other.acquire(request))?.release()).toBe(true);
});
