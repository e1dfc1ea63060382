import { createLocks } from "@dlock/core";
import { expect, test } from "vitest";
import { sleep, useVirtualTime } from "../../support.js";
import { callAtRates, errorsOf, keysOf, LimitedServer } from "./limited-server.js";

useVirtualTime();

test("a slow period that is over does not make a burst look doomed", async () => {
  const server = new LimitedServer(10_000, 2_000);
  await using locks = await createLocks(server.provider, { on: { warning() {} } });
  for (const key of keysOf(5, "slow")) await (await locks.acquire(key)).release();
  server.roundTripMs = 2;
  expect(await errorsOf(keysOf(100).map((key) => locks.acquire(key, { waitTimeout: 500 })))).toHaveLength(0);
});

test("a call that misses a short waitTimeout does not get patient calls refused", async () => {
  await using locks = await createLocks(new LimitedServer(200).provider, { waitTimeout: 3_000 });
  const burst = errorsOf(keysOf(450).map((key) => locks.acquire(key)));
  await sleep(500);
  await expect(locks.acquire("impatient", { waitTimeout: 10 })).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  expect(await errorsOf([locks.acquire("patient")])).toEqual([]);
  expect(await burst).toEqual([]);
});

test("in a flood of refusals, each call gets an error with its own key, and emits abandoned", async () => {
  await using locks = await createLocks(new LimitedServer(100).provider, { waitTimeout: 2_000 });
  const surge = callAtRates([300, 300, 300, 300], (index) => locks.withLock(`${index}`, () => {}));
  await sleep(3_050);
  const abandoned = new Set<string>();
  locks.on("abandoned", ({ key }) => abandoned.add(key));
  const errors = await errorsOf(keysOf(300).map((key) => locks.acquire(key)));
  expect(errors.length).toBeGreaterThan(250);
  expect(new Set(errors.map(({ key }) => key)).size).toBe(errors.length);
  expect(errors.at(-1)).toMatchObject({ code: "LOCK_BACKEND", key: "key:299", retryable: true, noEffect: true });
  expect([...abandoned].filter((key) => key.startsWith("key:"))).toHaveLength(errors.length);
  await surge;
});
