import { createLocks } from "@dlock/core";
import { acquireById, wantedSignal } from "@dlock/core/recipes";
import { expect, test, vi } from "vitest";
import { useVirtualTime } from "../support.js";
import { FaultyTransfers, sleep } from "./faulty-transfers.js";

useVirtualTime();

const keys = Array.from({ length: 200 }, (_, index) => `k${index}`);
const maxInFlightFor = (): number => 64;

test("many wanted signals send few requests at a time, and each gets its turn", async () => {
  const { direct } = new FaultyTransfers();
  const inspect = vi.fn((key: string) => sleep(100).then(() => direct.inspect!(key)));
  await using locks = await createLocks({ ...direct, inspect, maxInFlightFor });
  await using remote = await createLocks(direct);
  const signals = await Promise.all(keys.map(async (key) => wantedSignal(await locks.acquire(key))));
  void Promise.allSettled(keys.map((key) => remote.acquire(key)));
  await sleep(550);
  expect(inspect).toHaveBeenCalledTimes(64);
  await sleep(400);
  expect(signals.filter(({ aborted }) => !aborted)).toEqual([]);
});

test("many calls that wait under an id send few polls at a time", async () => {
  const backend = new FaultyTransfers();
  await using locks = await createLocks({ ...backend.provider, maxInFlightFor });
  await locks.acquire("k");
  const calls = Promise.allSettled(keys.map((id) => acquireById(locks, "k", id, { ttl: 1_000, waitTimeout: 900 })));
  await sleep(10);
  backend.always = vi.fn(() => "slow" as const);
  await calls;
  await sleep(5_000);
  expect(vi.mocked(backend.always).mock.calls.length).toBeLessThan(keys.length);
});
