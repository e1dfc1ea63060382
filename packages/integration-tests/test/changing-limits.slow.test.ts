import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { type AcquireOptions, createLocks, type Locks } from "@dlock/core";
import { withPermits } from "@dlock/core/recipes";
import { released } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";
import { semaphoreBackends, urlOf } from "./semaphore-backends.js";

const old = released()?.("@dlock/core") as typeof import("@dlock/core") | undefined;
const waitTimeout = 20_000;

async function open(url: string, create = createLocks): Promise<Locks> {
  const locks = await create(url, { connect: true, waitTimeout, backendTimeout: waitTimeout });
  onTestFinished(() => locks.close());
  return locks;
}

/** Runs `call` while six workers keep the key so busy that their holds overlap. */
async function amidLoad(locks: Locks, key: string, load: AcquireOptions, call: () => Promise<unknown>): Promise<void> {
  const stop = new AbortController();
  const busy = Promise.withResolvers<void>();
  async function work(_: unknown, index: number): Promise<void> {
    while (!stop.signal.aborted) await locks.withLock(key, load, () => sleep(100 + 17 * index).then(busy.resolve));
  }
  const calling = busy.promise.then(call).finally(() => stop.abort());
  await Promise.all([calling, ...Array.from({ length: 6 }, work)]);
}

describe.each(semaphoreBackends)("on %s", (backend) => {
  test("no call starves behind a stream of calls with another limit", { timeout: 90_000 }, async () => {
    const url = await urlOf(backend);
    const [busy, lone] = [await open(url), await open(url)];
    const reader = { mode: "shared" } as const;
    const pairs = [
      [{ limit: 8 }, { limit: 2 }],
      [{ limit: 8 }, {}],
      [{ limit: 8 }, reader],
      [reader, { limit: 8 }],
      [{}, { limit: 8 }],
    ] as const;
    const holderCounts: number[] = [];
    const calls = pairs.map(([load, options]) => {
      const key = randomUUID();
      const count = async () => holderCounts.push((await lone.inspect(key)).holders.length);
      const isLowered = "limit" in load && "limit" in options;
      return amidLoad(busy, key, load, () => lone.withLock(key, options, isLowered ? () => {} : count));
    });
    const key = randomUUID();
    calls.push(amidLoad(busy, key, { limit: 2 }, () => withPermits(lone, key, { permits: 4, limit: 4 }, () => {})));
    await Promise.all(calls);
    expect(holderCounts).toEqual([1, 1, 1, 1]);
  });

  test("a waiter enters only under its own limit, although later calls have a larger one", async () => {
    const url = await urlOf(backend);
    const [a, b, key] = [await open(url), await open(url), randomUUID()];
    const first = await Promise.all([1, 2, 3].map(() => a.acquire(key, { limit: 8 })));
    const small = b.withLock(key, { limit: 2 }, () => "ran");
    // The waiter holds back later calls as soon as the backend knows of it.
    await expect
      .poll(async () => (await a.tryAcquire(key, { limit: 8 }))?.release(), { timeout: 10_000 })
      .toBe(undefined);
    await first[0]!.release();
    expect(await Promise.race([small, sleep(300, "waits")])).toBe("waits");
    await first[1]!.release();
    expect(await small).toBe("ran");
  });

  test.runIf(old && backend !== "memory")("the latest release shares a semaphore with this build", async () => {
    const url = await urlOf(backend);
    const [theirs, ours, key] = [await open(url, old!.createLocks), await open(url), randomUUID()];
    const take = (locks: Locks, limit: number) => locks.tryAcquire(key, { limit });
    const held = [await take(theirs, 2), await take(ours, 2)];
    expect([await take(theirs, 2), await take(ours, 2), await take(ours, 1)]).toEqual([
      undefined,
      undefined,
      undefined,
    ]);

    held.push(await take(ours, 3));
    expect(await take(ours, 3)).toBeUndefined();
    for (const limit of [1, 2, 3]) expect(await take(theirs, limit)).toBeUndefined();

    for (const lock of held) expect(await lock?.release()).toBe(true);
    expect(await theirs.withLock(key, { limit: 3 }, () => "ran")).toBe("ran");
  });
});
