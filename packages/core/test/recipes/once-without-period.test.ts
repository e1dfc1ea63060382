import { createLocks } from "@dlock/core";
import { once, runNow } from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { useVirtualTime } from "../support.js";

useVirtualTime();

async function open() {
  const warnings: string[] = [];
  const locks = await createLocks("memory:");
  locks.on("warning", ({ code, severity, key }) => warnings.push(`${code} ${severity} ${key}`));
  return { locks, warnings };
}

test("a job with only a ttl runs every time, and each Locks warns once", async () => {
  for (const { locks, warnings } of [await open(), await open()]) {
    for (const key of ["a", "a", "b"]) expect(await once(locks, key, { ttl: 60_000 }, () => 1)).toEqual({ result: 1 });
    expect(warnings).toEqual(["ONCE_WITHOUT_PERIOD warning a"]);
  }
});

test.each([{ ttl: 60_000, atLeast: 0 }, { ttl: 60_000, atLeast: 5_000 }, { every: 60_000 }, { next: null }])(
  "a job with %o does not warn, and neither does runNow",
  async (options) => {
    const { locks, warnings } = await open();
    await once(locks, "a", options, () => {});
    await runNow(locks, "b", { ttl: 60_000 }, () => {});
    expect(warnings).toEqual([]);
  },
);
