import { type Harness, isTimingFailure, laws } from "@dlock/conformance";
import { createLocks, type LockProvider, LockTimeoutError } from "@dlock/core";
import type { Claim, LeaseClaim } from "@dlock/core/adapter";
import { quorum } from "@dlock/core/combinators";
import { memoryProvider, memoryStore } from "@dlock/core/memory";
import { expect, test, vi } from "vitest";
import { sleep } from "../../src/time/clock.js";
import { useVirtualTimeWithoutStalls } from "../model/virtual-time.js";

useVirtualTimeWithoutStalls();

/** Returns a harness for the memory provider, whose claims have the members that `override` returns. */
function harnessWith(
  override: (inner: Claim) => Partial<Pick<LeaseClaim, "tryAcquire" | "renew" | "release" | "waitTurn">>,
): Harness {
  const server = memoryProvider({ store: memoryStore() });
  const provider: LockProvider = {
    guarantees: server.guarantees,
    claim(request) {
      const inner = server.claim(request);
      return {
        tryAcquire: (deadline) => inner.tryAcquire(deadline),
        renew: async (ttl) => inner.renew?.(ttl) ?? true,
        release: () => inner.release(),
        waitTurn: async (signal) => inner.waitTurn?.(signal),
        ...override(inner),
      };
    },
  };
  return { name: "racy", guarantees: server.guarantees, open: async () => ({ provider, close: async () => {} }) };
}

async function failureOf(harness: Harness, id: string): Promise<{ message: string; isFinal: boolean }> {
  const { attempt } = laws(harness).find((law) => law.id === id)!;
  const error = await attempt().catch((reason: unknown) => reason);
  return { message: String(error), isFinal: error !== undefined && !isTimingFailure(error) };
}

/** The first release is confirmed at once, but takes effect only after `delayMs`. */
function delayingOneRelease(delayMs: number): Harness {
  let releaseCount = 0;
  return harnessWith((inner) => ({
    async release() {
      releaseCount += 1;
      if (releaseCount === 1) setTimeout(() => void inner.release(), delayMs);
      else await inner.release();
    },
  }));
}

test.for(["waiting/free-again", "renewal/in-flight", "order/first-come"])(
  "%s fails for good if a lock leaks once, and allows a rerun if it is freed late",
  async (id) => {
    const [never, late] = [
      await failureOf(delayingOneRelease(60_000), id),
      await failureOf(delayingOneRelease(500), id),
    ];
    expect(never).toEqual({ message: expect.stringContaining("nor in 10000 ms more"), isFinal: true });
    expect(late).toEqual({ message: expect.stringContaining("within 300 ms"), isFinal: false });
  },
);

test.for(["wake-ups/came-before", "wake-ups/none-lost", "shared/wakes-writer", "semaphore/wakes"])(
  "%s fails for good if one waiter is woken only by a fallback poll",
  async (id) => {
    let waitCount = 0;
    const harness = harnessWith((inner) => ({
      async waitTurn(signal) {
        waitCount += 1;
        await (waitCount === 1 ? sleep(1_000) : inner.waitTurn?.(signal));
      },
    }));
    expect(await failureOf(harness, id)).toEqual({ message: expect.stringContaining("was lost"), isFinal: true });
  },
);

test.for(["waiting/free-again", "text/prefixes"])("%s makes a LOCK_TIMEOUT final", async (id) => {
  const timeout = new LockTimeoutError("key", 30_000);
  const harness = harnessWith(() => ({ tryAcquire: () => Promise.reject(timeout) }));
  expect(isTimingFailure(timeout)).toBe(true);
  expect(await failureOf(harness, id)).toEqual({ message: expect.stringContaining(timeout.message), isFinal: true });
});

test("renewal/keeps fails an adapter whose renewals are all slow", async () => {
  const harness = harnessWith((inner) => ({
    async renew(ttl) {
      await sleep(1_000);
      return inner.renew?.(ttl) ?? true;
    },
  }));
  expect((await failureOf(harness, "renewal/keeps")).message).toContain("a renewal");
});

test("waiting/try-once fails an adapter whose refusals are all slow", async () => {
  const harness = harnessWith((inner) => ({
    async tryAcquire(deadline) {
      await sleep(700);
      return inner.tryAcquire(deadline);
    },
  }));
  expect((await failureOf(harness, "waiting/try-once")).message).toContain("tryAcquire");
});

test("order/first-come starts over if a waiter lost its position during a pause", async () => {
  let releaseCount = 0;
  const harness = harnessWith((inner) => ({
    async release() {
      await inner.release();
      releaseCount += 1;
      // The head of the queue has one second to take the lock.
      if (releaseCount === 1) await sleep(4_500);
    },
  }));
  const { attempt } = laws(harness).find(({ id }) => id === "order/first-come")!;
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  await expect(attempt()).resolves.toBeUndefined();
  expect(write).toHaveBeenCalledWith(expect.stringContaining("starting over"));
});

test("an extension that a quorum cannot confirm, because an earlier request had no reply, allows a rerun", async () => {
  const members = [0, 1, 2].map(async () => {
    // The grant is so slow that a second attempt has to restart the lease, and its reply comes too late.
    const delaysMs = [650, 5_000];
    const harness = harnessWith((inner) => ({
      tryAcquire: (deadline) => sleep(delaysMs.shift() ?? 0).then(() => inner.tryAcquire(deadline)),
    }));
    return (await harness.open()).provider;
  });
  const locks = await createLocks(quorum(await Promise.all(members)), { on: { warning() {} } });
  const lock = await locks.acquire("key", { ttl: 1_200, autoRenew: false });
  const error = await lock.extend(60_000).catch((reason: unknown) => reason);
  await locks.close({ grace: 0 });
  expect(String(error)).toContain("may still be in flight");
  expect(isTimingFailure(error)).toBe(true);
});
