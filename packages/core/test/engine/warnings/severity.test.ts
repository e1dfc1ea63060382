import { readFileSync } from "node:fs";
import { createLocks, LockBackendError, type LockProvider } from "@dlock/core";
import { Notices } from "@dlock/core/adapter";
import { memoryProvider } from "@dlock/core/memory";
import { once, runNow } from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { faulty, request, sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

async function open(provider: LockProvider = memoryProvider()) {
  const warnings: string[] = [];
  const locks = await createLocks(provider, {
    on: { warning: ({ code, severity }) => warnings.push(`${code} ${severity}`) },
  });
  return { locks, warnings };
}

test.each([
  ["Critical warnings", "critical"],
  ["Other warnings", "warning"],
  ["Informational warnings", "info"],
])("the codes under %s in the error reference have the severity %s", async (heading, severity) => {
  const page = readFileSync(new URL("../../../../../docs/errors.md", import.meta.url), "utf8");
  const codes = page
    .split("\n## ")
    .find((section) => section.startsWith(heading))!
    .match(/(?<=^### )\w+/gm)!;
  const notices = new Notices();
  const { warnings } = await open(notices.attachTo(memoryProvider()));
  for (const code of codes) notices.emit({ code, message: "" });
  expect(warnings).toEqual(codes.map((code) => `${code} ${severity}`));
});

test.each([
  [undefined, []],
  [120_000, ["JOB_BLOCKED info"]],
])("a tick during runNow with a ttl of %s emits %j", async (ttl, expected) => {
  const { locks, warnings } = await open();
  const run = runNow(locks, "job", { ttl }, () => sleep(3_000));
  await sleep(1_000);
  expect(await once(locks, "job", { every: 2_000 }, () => {})).toBeUndefined();
  await run;
  expect(warnings).toEqual(expected);
});

test("a job that is blocked for a day is critical, but an outage during the check is not", async () => {
  const backend = memoryProvider();
  await backend.claim({ ...request, key: "job", ttl: 86_400_000 }).tryAcquire(Number.POSITIVE_INFINITY);
  const inspect = () => Promise.reject(new LockBackendError("the connection broke", { retryable: true }));
  const instances = [await open(backend), await open({ ...backend, inspect })];
  for (const { locks } of instances) await once(locks, "job", { every: 2_000 }, () => {});
  expect(instances.map(({ warnings }) => warnings)).toEqual([["JOB_BLOCKED critical"], ["JOB_BLOCKED info"]]);
});

test("a job that is refused in time skips its tick without a warning, and one without a reply in its tick rejects", async () => {
  let delayMs = 100;
  const { locks, warnings } = await open(faulty({ tryAcquire: () => sleep(delayMs).then(() => undefined) }));
  expect(await once(locks, "report", { every: 3_000 }, () => {})).toBeUndefined();
  expect(warnings).toEqual([]);
  delayMs = 3_500;
  await expect(once(locks, "report", { every: 3_000 }, () => {})).rejects.toMatchObject({ code: "LOCK_BACKEND" });
});
