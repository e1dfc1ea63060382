import { acquireById, createTicket, once, wantedSignal, withLocks, withPermits } from "@dlock/core/recipes";
import { released } from "@dlock/testbed";
import { expect, test } from "vitest";

const versions = ["0.7.0", "0.8.0", "0.9.0", "0.10.0", "0.11.0", "0.12.0"].filter((version) => released(version));

test.each(versions)("recipes warn once on the locks of %s, and either work or name the cause", async (version) => {
  const { createLocks } = released(version)!("@dlock/core") as typeof import("@dlock/core");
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

test.each(versions)("permits work on the locks of %s", async (version) => {
  const { createLocks } = released(version)!("@dlock/core") as typeof import("@dlock/core");
  await using locks = await createLocks("memory:");
  expect(await withPermits(locks, "gpu", { limit: 3, permits: 2 }, () => "ran")).toBe("ran");
});
