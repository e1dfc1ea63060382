import { createLocks, LockBackendError, type ProviderNotice } from "@dlock/core";
import { expect, test } from "vitest";
import { type Faults, faulty, never, sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

async function open(faults: Faults) {
  const warnings: ProviderNotice[] = [];
  const locks = await createLocks(faulty(faults), { on: { warning: (notice) => warnings.push(notice) } });
  return { locks, warnings };
}

const refuse = (): Promise<void> => Promise.reject(new LockBackendError("The client is closed."));

test.for([
  { backend: "does not answer", release: () => never<void>() },
  { backend: "refuses", release: refuse },
])("close warns once about all locks whose release the backend $backend", async ({ release }) => {
  const { locks, warnings } = await open({ release: (inner, { key }) => (key === "fine" ? inner() : release()) });
  await (await locks.acquire("failed before")).release();
  await locks.acquire("held");
  await locks.acquire("fine");
  void (await locks.acquire("in flight", { backendTimeout: 25_000 })).release();
  await locks.close();
  expect(warnings).toMatchObject([{ code: "NOT_RELEASED", message: expect.stringContaining("3 locks") }]);
});

test("close does not warn about a lock that a retry has released or that has expired", async () => {
  const faults: Faults = { release: refuse };
  const { locks, warnings } = await open(faults);
  await (await locks.acquire("expired", { ttl: 1_000 })).release();
  await sleep(1_000);
  faults.release = () => Promise.reject(new Error("The connection was reset."));
  expect(await (await locks.acquire("retried")).release()).toBe(false);
  delete faults.release;
  await locks.close();
  expect(warnings).toEqual([]);
});
