import { acquireById, createTicket, once, wantedSignal, withLocks } from "@dlock/core/recipes";
import { released } from "@dlock/testbed";
import { expect, test } from "vitest";

const old = released("0.7.0");

test.runIf(old)("recipes warn once on the locks of another version, and either work or name the cause", async () => {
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
