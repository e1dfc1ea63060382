import { createLocks, type LockProvider } from "@dlock/core";
import { quorum } from "@dlock/core/combinators";
import { describe, expect, test } from "vitest";
import { faulty, sleep, useVirtualTime } from "../support.js";
import { claimOf, deadlineIn, member } from "./member.js";

const threeMembers = () => [member("a"), member("b"), member("c")] as const;

function delayed(provider: LockProvider, ms: number): LockProvider {
  const later = <Value>(call: () => Promise<Value>): Promise<Value> => sleep(ms).then(call);
  return faulty(
    {
      claim(_, create) {
        const claim = create();
        return {
          ...claim,
          tryAcquire: (deadline) => later(() => claim.tryAcquire(deadline)),
          release: () => later(() => claim.release()),
        };
      },
    },
    provider,
  );
}

describe("a split vote that only an unresponsive member could decide", () => {
  useVirtualTime();

  test.each([8, 12, 40])("does not hold up a waiter with a latency of %i ms", async (latencyMs) => {
    const members = threeMembers();
    await using near = await createLocks(quorum(members));
    await using far = await createLocks(quorum(members.map((provider) => delayed(provider, latencyMs))));
    const held = await near.acquire("k");
    const waiting = far.withLock("k", () => performance.now());
    await sleep(180);
    members[1].state = "silent";
    await held.release();
    const releasedAt = performance.now();
    const grants = await Promise.all([waiting, near.withLock("k", () => performance.now())]);
    members[1].state = "up";
    expect(Math.max(...grants) - releasedAt).toBeLessThan(700);
  });

  test.each([0, 100])("is won with a member that is merely slow, at a waitTimeout of %i", async (waitTimeout) => {
    const members = threeMembers();
    await claimOf(members[0].inner, { ttl: 60_000 }).tryAcquire(deadlineIn());
    members[1].delay = 30;
    await using locks = await createLocks(quorum(members));
    expect(await locks.withLock("k", { waitTimeout }, () => "served")).toBe("served");
  });
});
