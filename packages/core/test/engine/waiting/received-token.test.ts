import { createLocks, type LockProvider } from "@dlock/core";
import type { Claim, LeaseClaim } from "@dlock/core/adapter";
import { observe } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { expect, test } from "vitest";
import { sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

/** Waits for a lock that is released after `heldMs`. The backend gives it to the waiter together with the wake-up. */
async function receive(heldMs: number, wrap: (provider: LockProvider) => LockProvider = (provider) => provider) {
  const memory = memoryProvider();
  let attempts = 0;
  const provider: LockProvider = {
    guarantees: memory.guarantees,
    claim(request) {
      const inner = memory.claim(request) as LeaseClaim;
      const claim: LeaseClaim & { received?: Claim["received"] } = {
        tryAcquire(deadline) {
          attempts += 1;
          claim.received = undefined;
          return inner.tryAcquire(deadline);
        },
        async waitTurn(signal) {
          await inner.waitTurn!(signal);
          const token = await inner.tryAcquire(performance.now() + 100);
          if (token !== undefined) claim.received = { claim, token };
        },
        renew: (ttl) => inner.renew(ttl),
        release: () => inner.release(),
      };
      return claim;
    },
  };
  const held = await (await createLocks(memory)).acquire("k");
  void sleep(heldMs).then(() => held.release());
  const locks = await createLocks(wrap(provider), { ttl: 10_000 });
  return locks.withLock("k", (lock) => ({ attempts, certainMs: Math.round(lock.certainFor() / 100) * 100 }));
}

test("a received token starts the task, whose lease counts from the last attempt", async () => {
  expect(await receive(900)).toEqual({ attempts: 1, certainMs: 9_000 });
});

test("a token whose lease may be half over needs another attempt", async () => {
  expect(await receive(6_000)).toEqual({ attempts: 2, certainMs: 9_900 });
});

test("an observed claim keeps its token", async () => {
  expect(await receive(10, (provider) => observe(provider, () => {}))).toMatchObject({ attempts: 1 });
});

test.each<[string, (claim: Claim) => Claim]>([
  ["a proxy", (claim) => new Proxy(claim, {})],
  ["an heir", (claim) => Object.create(claim) as Claim],
])("a wrapper that forwards every member, such as %s, makes its own attempt", async (_, wrap) => {
  const wrapped = (provider: LockProvider): LockProvider => ({
    ...provider,
    claim: (request) => wrap(provider.claim(request)),
  });
  expect(await receive(10, wrapped)).toMatchObject({ attempts: 2 });
  expect(await receive(10, (provider) => observe(wrapped(provider), () => {}))).toMatchObject({ attempts: 2 });
});
