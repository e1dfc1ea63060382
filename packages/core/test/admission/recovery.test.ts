import { createLocks } from "@dlock/core";
import { expect, test } from "vitest";
import { sleep, useOwnTime } from "../support.js";
import { errorsOf, keysOf, LimitedServer } from "./limited-server.js";

useOwnTime();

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
