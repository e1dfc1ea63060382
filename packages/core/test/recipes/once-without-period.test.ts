import { createLocks } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import { expect, test, vi } from "vitest";
import { faulty, useVirtualTime } from "../support.js";

useVirtualTime();

test("a job without a period is refused by its types and by the call, and takes no lock", async () => {
  const provider = faulty({});
  await using locks = await createLocks(provider);
  const refusal = { code: "LOCK_CONFIG", field: "every", message: expect.stringContaining("atLeast: 0") };
  // @ts-expect-error A ttl is no period.
  await expect(once(locks, "job", { ttl: 60_000 }, vi.fn())).rejects.toMatchObject(refusal);
  // Schedulers type their next tick as optional, so only the call can refuse this.
  await expect(once(locks, "job", { next: undefined }, vi.fn())).rejects.toMatchObject(refusal);
  expect(provider.claims).toEqual([]);
});

test("a task in place of the options is told what it lacks", async () => {
  await using locks = await createLocks("memory:");
  // @ts-expect-error The options are required.
  await expect(once(locks, "job", vi.fn())).rejects.toMatchObject({
    code: "LOCK_CONFIG",
    message: expect.stringContaining("needs every, next or atLeast"),
  });
});

test.each([-3_600_000, 0, 20])("a next that is %d ms away is refused, and takes no lock", async (ms) => {
  const provider = faulty({});
  await using locks = await createLocks(provider);
  const call = once(locks, "job", { next: new Date(Date.now() + ms) }, vi.fn());
  await expect(call).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "next", key: "job" });
  expect(provider.claims).toEqual([]);
});

test("a next that is 21 ms away is accepted", async () => {
  await using locks = await createLocks("memory:");
  expect(await once(locks, "job", { next: new Date(Date.now() + 21) }, () => 1)).toEqual({ result: 1 });
});

test("atLeast: 0 alone prevents overlaps but not repeats, with the default ttl", async () => {
  await using locks = await createLocks("memory:");
  const overlap = () => once(locks, "job", { atLeast: 0 }, () => "overlapped");
  expect(await once(locks, "job", { atLeast: 0 }, overlap)).toEqual({ result: undefined });
  expect(await once(locks, "job", { atLeast: 0 }, ({ ttl }) => ttl)).toEqual({ result: 30_000 });
});
