import { aroundEach, vi } from "vitest";

// A Vitest setup file that marks the tests that use fake timers. A busy machine cannot explain their failures, so the
// verdict does not rerun them. A hook of the test file may restore the timers before any hook here could see them.
aroundEach(async (run, { task }) => {
  // Concurrent tests share the timers, so they cannot fake them.
  if (task.concurrent) return run();
  const { useFakeTimers } = vi;
  const mark = (): void => {
    Object.assign(task.meta, { usesVirtualTime: true });
  };
  if (vi.isFakeTimers()) mark();
  vi.useFakeTimers = (config) => {
    mark();
    return useFakeTimers(config);
  };
  await run();
  vi.useFakeTimers = useFakeTimers;
});
