import { createLocks } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { createTicket, releaseTicket, resumeTicket, withTicket } from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { sleep, useVirtualTime } from "../support.js";

useVirtualTime();

const minute = { ttl: 60_000 };
const retry = { retryTtl: 60_000 };
const fail = () => Promise.reject(new Error("failed"));

test.for(["new", "returned"])("a %s ticket, and no other, can release during a forced release", async (kind) => {
  await using locks = await createLocks("memory:");
  const used = await createTicket(await locks.acquire("k"), minute);
  await releaseTicket(locks, used);
  const ticket = await createTicket(await locks.acquire("k"), minute);
  if (kind === "returned") await expect(withTicket(locks, ticket, retry, fail)).rejects.toThrow("failed");
  const forced = locks.forceRelease("k", { any: true });
  await sleep(1_000);
  expect(await releaseTicket(locks, used)).toBe(false);
  expect(await releaseTicket(locks, ticket)).toBe(true);
  expect(await Promise.race([forced, sleep(1_000)])).toMatchObject({ certain: true });
  expect((await locks.inspect("k")).holders).toEqual([]);
});

test("a release does not mistake a ticket that is between two attempts for a revoked one", async () => {
  const memory = memoryProvider();
  const inspect: typeof memory.inspect = async (key) => {
    await sleep(200);
    const status = await memory.inspect!(key);
    await sleep(200);
    return status;
  };
  await using worker = await createLocks(memory);
  await using slow = await createLocks({ ...memory, inspect });
  const ticket = await createTicket(await worker.acquire("k"), minute);
  const attempt = withTicket(worker, ticket, retry, () => sleep(100).then(fail));
  await sleep(10);
  const released = releaseTicket(slow, ticket);
  await expect(attempt).rejects.toThrow("failed");
  await sleep(200);
  const lock = await resumeTicket(worker, ticket);
  expect(await released).toBe(false);
  expect((await worker.inspect("k")).holders).toMatchObject([{ fencingToken: lock!.fencingToken }]);
});
