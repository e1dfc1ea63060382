import { Random } from "@dlock/testbed/random";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Environment } from "../../src/environments/environment.js";
import type { Fault } from "../../src/faults/fault.js";
import type { Event } from "../../src/history/event.js";
import { injectFaults } from "../../src/run/nemesis.js";
import type { WorkerPool } from "../../src/workers/worker-pool.js";

const recovery = 500;

// Time advances only while the nemesis sleeps.
vi.mock("node:timers/promises", () => ({
  setTimeout: (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms)),
}));
beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout", "hrtime"] });
  vi.setTimerTickMode("nextTimerAsync");
});
afterEach(() => {
  vi.useRealTimers();
});

/** Returns the milliseconds between the end of each injected fault and the start of the next. */
async function gaps(injectFault: Fault["inject"], faults: number): Promise<readonly number[]> {
  const events: Event[] = [];
  const environment = { ttl: 1, maxRecoveryMs: recovery } as Environment;
  const options = {
    environment,
    workers: {} as WorkerPool,
    random: new Random(1),
    record: (event: Event) => void events.push(event),
  };
  await injectFaults(
    { ...options, faults: [{ name: "a", isInstant: true, inject: injectFault }] },
    (injected) => injected >= faults,
  );
  const faultEvents = events.flatMap((event) => (event.op === "fault" ? [event] : []));
  return faultEvents.flatMap(({ phase, ts }, at) =>
    phase === "healed" && faultEvents[at + 1] ? [(faultEvents[at + 1]?.ts ?? 0) - ts] : [],
  );
}

test("pauses for recovery after every seventh fault", async () => {
  const found = await gaps(async () => async () => {}, 16);
  const pauses = found.flatMap((gap, at) => (gap >= recovery ? [at + 1] : []));
  expect(pauses).toEqual([7, 14]);
});

test("faults without a target do not count towards the next pause", async () => {
  let injections = 0;
  const found = await gaps(async () => (++injections % 2 === 0 ? async () => {} : undefined), 16);
  const pauses = found.flatMap((gap, at) => (gap >= recovery ? [at + 1] : []));
  expect(pauses).toEqual([7, 14]);
});

test("no kind of fault repeats before all others have occurred", async () => {
  const injected: string[] = [];
  const names = ["a", "b", "c", "d", "e", "f"];
  const faults = names.map((name): Fault => ({ name, inject: async () => async () => void injected.push(name) }));
  const environment = { ttl: 1, maxRecoveryMs: recovery } as Environment;
  const options = { environment, workers: {} as WorkerPool, random: new Random(1), record: () => {} };
  await injectFaults({ ...options, faults }, (effective) => effective >= 12);
  expect([injected.slice(0, 6).toSorted(), injected.slice(6).toSorted()]).toEqual([names, names]);
});

test("faults without an effect do not count towards the minimum", async () => {
  let injections = 0;
  await gaps(async () => async () => ++injections % 2 === 0, 5);
  expect(injections).toBe(10);
});
