import { memoryStore } from "@dlock/core/memory";
import { expect, test } from "vitest";
import { useVirtualTime } from "../support.js";

useVirtualTime();

/** Counts how often the store steps through a map while each claim acquires, renews and releases. */
function stepsPerClaim(count: number, kind: object, isBehindHolders: boolean): number {
  const store = memoryStore();
  const requests = (prefix: string, length: number, fields: object) =>
    Array.from({ length }, (_, index) => {
      const request = { key: "k", id: prefix + index, owner: "o", ttl: 60_000, limit: 1, join: true };
      return { ...request, mode: "exclusive" as const, ...fields };
    });
  const claims = requests("claim", count, kind);
  const blockers = "limit" in kind ? requests("first", count, kind) : requests("first", 1, {});
  const iterator = Object.getPrototypeOf(new Map().values()) as { next: (this: unknown) => unknown };
  const { next } = iterator;
  let steps = 0;
  iterator.next = function () {
    steps += 1;
    return next.call(this);
  };
  try {
    if (isBehindHolders) {
      for (const request of [...blockers, ...claims]) store.tryAcquire(request);
      for (const request of blockers) store.release(request);
    }
    for (const request of claims) store.tryAcquire(request);
    const renewals = claims.map((request) => store.renew(request, 60_000));
    for (const request of claims) store.release(request);
    expect(renewals).not.toContain(false);
    return steps / count;
  } finally {
    iterator.next = next;
  }
}

test.each([
  { holders: "readers", kind: { mode: "shared" }, isBehindHolders: false },
  { holders: "readers that had to wait", kind: { mode: "shared" }, isBehindHolders: true },
  { holders: "permits", kind: { limit: 500 }, isBehindHolders: false },
  { holders: "permits that had to wait", kind: { limit: 500 }, isBehindHolders: true },
])("one of 500 $holders does not walk through the others", ({ kind, isBehindHolders }) => {
  expect(stepsPerClaim(500, kind, isBehindHolders)).toBeLessThan(25);
});
