import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLocks } from "@dlock/core";
import { expect, onTestFinished, test } from "vitest";
import { releaseProlongedHolds } from "../../src/run/probe.js";

test("after a clock fault, frees the holds with an hour left and keeps ordinary ones for the checks", async () => {
  const folder = mkdtempSync(join(tmpdir(), "dlock-probe-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const url = `sqlite:${join(folder, "locks.db")}`;
  await using locks = await createLocks(url, { ttl: 3_600_000 });
  await locks.acquire("prolonged");
  await locks.acquire("read", { mode: "shared" });
  await locks.acquire("ordinary", { ttl: 60_000 });

  const keys = { exclusive: ["prolonged", "ordinary"], shared: ["read"], limited: [], longHeld: [], job: "job" };
  await releaseProlongedHolds({ directEntry: { url } }, keys);
  await using other = await createLocks(url);
  expect(await other.tryAcquire("prolonged")).toBeTruthy();
  expect(await other.tryAcquire("read")).toBeTruthy();
  expect((await other.inspect("ordinary")).holders).toHaveLength(1);
});
