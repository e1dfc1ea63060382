import { type ClaimRequest, delay, LocalHolds, monotonicNow } from "@dlock/core/adapter";
import { expect, test } from "vitest";
import { useVirtualTime } from "../../virtual-time.js";

useVirtualTime();

const request: ClaimRequest = { key: "k", id: "a", owner: "o", ttl: 1_000, mode: "exclusive", limit: 1, join: true };
const sleep = (ms: number) => delay(ms, { background: false });

function holding(options: Partial<ClaimRequest> = {}): LocalHolds {
  const holds = new LocalHolds();
  holds.recordGrant({ ...request, ...options }, monotonicNow());
  return holds;
}

test("a waiter relies on a hold only until its last confirmed lease ends", async () => {
  const holds = holding();
  await sleep(900);
  holds.recordRenewal(request, monotonicNow(), request.ttl);
  expect(holds.get("k")?.pollDelayMs).toBe(250);
  await sleep(900);
  expect(holds.get("k")?.pollDelayMs).toBeLessThanOrEqual(100);
  await sleep(100);
  expect(holds.get("k")).toBeUndefined();
});

test("a cooldown leaves no record, even if an earlier renewal is confirmed later", () => {
  const holds = holding();
  holds.recordRenewal(request, monotonicNow(), 60_000);
  holds.recordRenewal(request, monotonicNow(), request.ttl);
  expect(holds.get("k")).toBeUndefined();
});

test("a stale release does not affect the next holder's record", () => {
  const holds = holding({ id: "next" });
  holds.end(request);
  expect(holds.get("k")?.id).toBe("next");
});

test.each([{ mode: "shared" }, { limit: 2 }] as const)("a hold with %j is not recorded", (options) => {
  expect(holding(options).get("k")).toBeUndefined();
});

test("holds that are never released do not pile up", () => {
  const holds = holding();
  for (let index = 0; index < 1_000; index++) holds.recordGrant({ ...request, key: `k${index}` }, monotonicNow());
  expect(holds.get("k")).toBeUndefined();
});
