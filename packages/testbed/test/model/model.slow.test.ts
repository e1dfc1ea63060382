import { LockBackendError } from "@dlock/core";
import { memoryProvider, memoryStore } from "@dlock/core/memory";
import { modelCheck } from "@dlock/testbed";
import { expect, test, vi } from "vitest";

test("memory: readers, writers and permits match the model under random schedules", async () => {
  const store = memoryStore();
  await modelCheck({ providers: [memoryProvider({ store }), memoryProvider({ store })] });
  expect(store.size).toBe(0);
});

test("a release whose reply arrived too late is repeated, even at the end of a schedule", async () => {
  const store = memoryStore();
  const inner = memoryProvider({ store });
  const claim = (request: Parameters<typeof inner.claim>[0]) => {
    const one = inner.claim(request);
    vi.spyOn(one, "release").mockRejectedValueOnce(new LockBackendError("too late", { retryable: true }));
    return one;
  };
  const provider = { ...inner, guarantees: inner.guarantees, claim };
  await modelCheck({ providers: [provider, provider] });
  expect(store.size).toBe(0);
});

test("a backend that ignores the queue or the limit differs from the model", async () => {
  for (const defect of [{ join: false }, { limit: 5 }] as const) {
    const inner = memoryProvider();
    const provider = {
      ...inner,
      guarantees: inner.guarantees,
      claim: (request: Parameters<typeof inner.claim>[0]) =>
        inner.claim({ ...request, ...(request.mode === "shared" && "limit" in defect ? {} : defect) }),
    };
    await expect(modelCheck({ providers: [provider, provider] })).rejects.toThrow(/differ/);
  }
});
