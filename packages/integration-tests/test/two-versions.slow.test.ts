import { acquireById, createTicket, once, wantedSignal, withLocks, withPermits } from "@dlock/core/recipes";
import { released } from "@dlock/testbed";
import { expect, test } from "vitest";

const old = released();

test.runIf(old)("recipes warn once on the locks of the latest release, and either work or name the cause", async () => {
  const { createLocks } = old!("@dlock/core") as typeof import("@dlock/core");
  const warnings: string[] = [];
  await using locks = await createLocks("memory:");
  locks.on("warning", ({ code, severity }) => warnings.push(`${code} ${severity}`));
  expect(await withLocks(locks, ["a", "b"], () => "ran")).toBe("ran");
  expect(warnings).toEqual(["TWO_COPIES warning"]);
  expect(await once(locks, "job", { every: 60_000 }, () => "ran")).toEqual({ result: "ran" });

  const advice = /two copies.*serverExternalPackages/;
  await using lock = await locks.acquire("k");
  expect(() => wantedSignal(lock)).toThrow(advice);
  await expect(createTicket(lock, { ttl: 5_000 })).rejects.toThrow(advice);
  await expect(acquireById(locks, "cart", "id", { ttl: 5_000 })).rejects.toThrow(advice);
  expect(warnings).toHaveLength(1);
});

test.runIf(old)("permits work on the locks of the latest release", async () => {
  const { createLocks } = old!("@dlock/core") as typeof import("@dlock/core");
  await using locks = await createLocks("memory:");
  expect(await withPermits(locks, "gpu", { limit: 3, permits: 2 }, () => "ran")).toBe("ran");
});
