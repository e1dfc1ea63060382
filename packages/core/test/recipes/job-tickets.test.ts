import { createLocks, type Locks } from "@dlock/core";
import { createTicket, once, releaseTicket, resumeTicket, runNow, withTicket } from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { sleep, useVirtualTime } from "../support.js";

useVirtualTime();

const [daily, ttl] = [{ every: 86_400_000 }, 60_000];

test.for<[string, string, (locks: Locks, ticket: string) => Promise<unknown>]>([
  ["a release", "ran", async (locks, ticket) => (await resumeTicket(locks, ticket))?.release()],
  ["withTicket", "ran", (locks, ticket) => withTicket(locks, ticket, { retryTtl: ttl }, () => {})],
  ["releaseTicket", "ran", releaseTicket],
  [
    "a failure that will be retried",
    "LOCK_TIMEOUT",
    (locks, ticket) =>
      Promise.allSettled([withTicket(locks, ticket, { retryTtl: ttl }, () => Promise.reject(new Error("failed")))]),
  ],
  [
    "a failure with a retryTtl of 0",
    "ran",
    (locks, ticket) =>
      Promise.allSettled([withTicket(locks, ticket, { retryTtl: 0 }, () => Promise.reject(new Error("failed")))]),
  ],
  [
    "a second ticket",
    "LOCK_TIMEOUT",
    async (locks, ticket) => createTicket((await resumeTicket(locks, ticket))!, { ttl }),
  ],
])("after %s, the tick stays locked and the outcome of runNow is %s", async ([, expected, work]) => {
  await using locks = await createLocks("memory:");
  const tick = await once(locks, "report", daily, (lock) => createTicket(lock, { ttl }));
  await work(locks, tick!.result);
  await sleep(10);
  expect(await once(locks, "report", daily, () => {})).toBeUndefined();
  expect(await runNow(locks, "report", () => "ran").catch(({ code }) => code)).toBe(expected);
  expect(await once(locks, "report", daily, () => {})).toBeUndefined();
});
