import { createLocks, LockBackendError, type LockProvider } from "@dlock/core";
import { migrate, quorum } from "@dlock/core/combinators";
import { expect, test } from "vitest";
import { faulty, never, sleep, useVirtualTime } from "../support.js";
import { claimOf, deadlineIn, member } from "./member.js";

useVirtualTime();

const ahead = (name: string) => member(name, { now: () => Date.now() + 3_600_000 });

/** The first `raise` takes 900 ms, and the attempt after it meets a reset connection. */
function stallingOnce(provider: LockProvider): LockProvider {
  let next: "stall" | "reset" | undefined = "stall";
  return {
    ...provider,
    claim(request) {
      const claim = provider.claim(request);
      return {
        ...claim,
        async raise(floor) {
          if (next === "stall") {
            next = "reset";
            await sleep(900);
          }
          return claim.raise!(floor);
        },
        async tryAcquire(deadline) {
          if (next !== "reset") return claim.tryAcquire(deadline);
          next = undefined;
          throw new LockBackendError("connection reset", { retryable: true });
        },
      };
    },
  };
}

const backends = {
  async quorum() {
    const [a, b, c] = [ahead("a"), member("b"), member("c")];
    await claimOf(c, { ttl: 100 }).tryAcquire(deadlineIn());
    return { provider: quorum([a, stallingOnce(b), c]), rival: quorum([a, b, c]) };
  },
  async migration() {
    const to = member("b");
    return { provider: migrate({ from: ahead("a"), to: stallingOnce(to), names: { from: "a", to: "b" } }), rival: to };
  },
};

test.each(Object.entries(backends))(
  "%s: a call that has timed out does not release the next one's lock",
  async (_, open) => {
    const { provider, rival } = await open();
    await using locks = await createLocks(provider);
    const first = locks.acquire("k", { waitTimeout: 300 }).catch(() => "gave up");
    await sleep(100);
    const lock = await locks.acquire("k");
    await sleep(2_000);
    expect([await first, lock.signal.aborted]).toEqual(["gave up", false]);
    expect(await claimOf(rival, { join: false }).tryAcquire(deadlineIn())).toBeUndefined();
  },
);

test.each(Object.entries(backends))("%s: an attempt that is still running cannot undo a later one", async (_, open) => {
  const { provider, rival } = await open();
  const claim = claimOf(provider, { ttl: 60_000 });
  const first = claim.tryAcquire(deadlineIn());
  await sleep(200);
  expect(await claim.tryAcquire(deadlineIn()).catch(() => claim.tryAcquire(deadlineIn()))).toBeDefined();
  await first;
  await sleep(2_000);
  expect(await claimOf(rival, { join: false }).tryAcquire(deadlineIn())).toBeUndefined();
  await claim.release();
});

/** Acquires a migration's lock after a wait for its second backend, during which the first is renewed. */
async function acquireAfterRenewal(firstRenewal: (send: () => Promise<boolean>) => Promise<boolean>) {
  let renewals = 0;
  const from = faulty({ renew: (send) => (renewals++ === 0 ? firstRenewal(send) : send()) });
  const to = member("b");
  await claimOf(to, { ttl: 500 }).tryAcquire(deadlineIn());
  const locks = await createLocks(migrate({ from, to, names: { from: "a", to: "b" } }));
  const lock = await locks.acquire("k", { ttl: 1_000 });
  expect(renewals).toBe(1);
  return lock;
}

test("an unanswered renewal from the wait for a migration's lock limits a longer lease", async () => {
  await using lock = await acquireAfterRenewal(never);
  await expect(lock.extend(5_000)).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
  expect(lock.certainFor()).toBeLessThan(1_000);
});

test("a renewal from the wait for a migration's lock limits nothing once it has been answered", async () => {
  await using lock = await acquireAfterRenewal((send) => sleep(300).then(() => send()));
  await sleep(200);
  await lock.extend(5_000);
  expect(lock.certainFor()).toBeGreaterThan(4_000);
});
