import { createLocks, type Lock, type Locks, type LockSet } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { acquirePermits } from "@dlock/core/recipes";
import { describe, expect, test } from "vitest";
import { sleep, stall, useVirtualTime } from "../../support.js";

useVirtualTime();

const short = { ttl: 2_000, autoRenew: false };
const expire = (): Promise<void> => sleep(3_000);
const firstOf = (held: Lock | LockSet): Lock => ("locks" in held ? held.locks[0]! : held);

type Block = (held: Lock | LockSet, locks: Locks, evict: () => Promise<unknown>) => unknown;

describe.each<[string, (locks: Locks) => Promise<Lock | LockSet>]>([
  ["a lock", (locks) => locks.acquire("k", short)],
  ["a set", (locks) => locks.acquireAll(["k", "l"], short)],
  ["permits", (locks) => acquirePermits(locks, "k", { permits: 2, limit: 2, ...short })],
])("the end of a block with %s", (_, acquire) => {
  async function run(block: Block): Promise<void> {
    const provider = memoryProvider();
    await using locks = await createLocks(provider);
    await using held = await acquire(locks);
    await block(held, locks, () => provider.forceRelease!("k"));
  }

  test.each<[string, Block]>([
    ["the lease has run out", expire],
    ["the event loop was blocked", () => stall(3_000)],
    ["only the release finds the lock gone", (_held, _locks, evict) => evict()],
    ["the holder has only read its token", (held) => sleep(firstOf(held).fencingToken > 0n ? 3_000 : 0)],
    ["the holder's check came before the loss", (held) => Promise.resolve(held.throwIfLost()).then(expire)],
    ["the holder's signal has had no turn to abort", (held) => stall(held.signal.aborted ? 0 : 3_000)],
    ["close came after the loss", (_held, locks) => expire().then(() => locks.close())],
  ])("throws if %s", async (_, block) => {
    await expect(run(block)).rejects.toMatchObject({ code: "LOCK_LOST", key: "k" });
  });

  test.each<[string, Block]>([
    ["nothing was lost", () => sleep(100)],
    ["the holder has released", (held) => expire().then(() => held.release())],
    ["close has ended the lock", (_held, locks) => locks.close()],
    ["the holder's signal has aborted", (held) => sleep(held.signal.aborted ? 0 : 3_000)],
    ["certainFor has reported the loss", (held) => expire().then(() => firstOf(held).certainFor())],
    ["extend has reported the loss", (held) => expire().then(() => Promise.allSettled([firstOf(held).extend()]))],
  ])("stays silent if %s", async (_, block) => {
    await expect(run(block)).resolves.toBeUndefined();
  });

  test("does not hide the error of throwIfLost", async () => {
    await expect(run((held) => expire().then(() => held.throwIfLost()))).rejects.toMatchObject({
      name: "LockLostError",
      message: expect.not.stringContaining("block"),
    });
  });
});
