import { createLocks } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import {
  acquireById,
  createTicket,
  extendById,
  extendTicket,
  releaseById,
  releaseTicket,
  resumeTicket,
} from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { sleep, useVirtualTime } from "../support.js";

useVirtualTime();

const minute = { ttl: 60_000 };
const closedError = { code: "LOCK_CLOSED" };

/** Holds "cart" under an id. Transfers then take `link.delayMs`. */
async function holdCart() {
  const memory = memoryProvider();
  const link = { delayMs: 0 };
  const warnings: string[] = [];
  const claim: typeof memory.claim = (request) => {
    const inner = memory.claim(request);
    const send = inner.transfer!.bind(inner);
    const transfer: typeof send = (...args) => sleep(link.delayMs).then(() => send(...args));
    return Object.defineProperty(inner, "transfer", { value: transfer });
  };
  const locks = await createLocks(
    { ...memory, claim },
    { on: { warning: ({ code, key }) => warnings.push(`${code} ${key}`) } },
  );
  await acquireById(locks, "cart", "id", minute);
  return { locks, link, warnings, holdersOf: async (key: string) => (await memory.inspect!(key)).holders };
}

test("during the grace period, ids and tickets can be extended and released, but start no new work", async () => {
  const { locks, warnings, holdersOf } = await holdCart();
  const ticket = await createTicket(await locks.acquire("order"), minute);
  await locks.acquire("report");
  const closed = locks.close({ grace: 1_000 });
  await sleep(500);
  await expect(acquireById(locks, "other", "id", minute)).rejects.toMatchObject(closedError);
  await expect(resumeTicket(locks, ticket)).rejects.toMatchObject(closedError);
  expect(await extendById(locks, "cart", "id", minute)).toBe(true);
  expect(await extendTicket(locks, ticket, minute)).toBe(true);
  expect(await releaseById(locks, "cart", "id")).toBe(true);
  expect(await releaseTicket(locks, ticket)).toBe(true);
  await closed;
  expect([await holdersOf("cart"), await holdersOf("order"), warnings]).toEqual([[], [], []]);
  await expect(releaseById(locks, "cart", "id")).rejects.toMatchObject(closedError);
});

test("close waits for the release of an id that is in flight", async () => {
  const { locks, link, holdersOf } = await holdCart();
  link.delayMs = 300;
  const released = releaseById(locks, "cart", "id");
  await locks.close({ grace: 100 });
  expect(await holdersOf("cart")).toEqual([]);
  expect(await released).toBe(true);
});

test("an id can be released right after the last task that close waits for", async () => {
  const { locks, holdersOf } = await holdCart();
  const request = locks
    .withLock("stock", () => sleep(200))
    .then(async () => {
      for (let layers = 0; layers < 50; layers++) await Promise.resolve();
      return releaseById(locks, "cart", "id");
    });
  await sleep(100);
  await locks.close({ grace: 1_000 });
  expect(await request).toBe(true);
  expect(await holdersOf("cart")).toEqual([]);
});

test("close reports the release of an id that its time limit cuts off", async () => {
  const { locks, link, warnings } = await holdCart();
  link.delayMs = 1_000;
  const released = releaseById(locks, "cart", "id").catch((error: unknown) => error);
  await locks.close({ grace: 50, timeout: 100 });
  expect(warnings).toEqual(["NOT_RELEASED cart"]);
  expect(await released).toMatchObject(closedError);
});
