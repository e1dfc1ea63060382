import { createLocks } from "@dlock/core";
import type { ReconnectListener } from "@dlock/core/adapter";
import { expect, test } from "vitest";
import type { LockHandle } from "../../../src/engine/holds/lock-handle.js";
import { faulty, sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

test.each([
  [9_000, 10],
  [35_000, 15],
  [100_000, 10],
])("behind %d other renewals, a lock with the default ttl is renewed after %d seconds", async (others, seconds) => {
  await using locks = await createLocks("memory:");
  const startedAt = performance.now();
  const renewedAfter: number[] = [];
  locks.on("renewed", () => renewedAfter.push(Math.round((performance.now() - startedAt) / 1_000)));
  const lock = (await locks.acquire("k")) as LockHandle;
  await sleep(9_800);
  // Fake timers are too slow for that many real locks.
  const now = performance.now();
  for (let count = 0; count < others; count++) lock.hold.context.renewalPace.reserve(now, Infinity);

  await sleep(8_000);
  expect(renewedAfter).toEqual([seconds]);
});

test("after a reconnect, the holds are checked in slices, and the shortest lease waits for only one of them", async () => {
  const listeners: ReconnectListener[] = [];
  const reconnects = { subscribe: (listener: ReconnectListener) => (listeners.push(listener), () => {}) };
  await using locks = await createLocks(faulty({ claim: (_, make) => Object.assign(make(), { reconnects }) }));
  for (let count = 0; count < 1_499; count++) await locks.acquire(`seat:${count}`, { ttl: 600_000 });
  await locks.acquire("short", { ttl: 30_000 });
  const renewals: { key: string; at: number }[] = [];
  locks.on("renewed", ({ key }) => renewals.push({ key, at: performance.now() }));

  for (const listener of listeners) listener.onReconnect();
  await sleep(100);
  expect(renewals).toHaveLength(1_500);
  // The first slice and the timer of the second can share a tick of the virtual clock.
  const perTick = Map.groupBy(renewals, ({ at }) => at);
  expect(Math.max(...perTick.values().map(({ length }) => length))).toBeLessThanOrEqual(600);
  expect(renewals.findIndex(({ key }) => key === "short")).toBeLessThan(600);
});
