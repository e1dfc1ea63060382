import { createLocks, LockBackendError, type LockProvider } from "@dlock/core";
import type { Claim } from "@dlock/core/adapter";
import { acquireById, extendById, releaseById } from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { useVirtualTime } from "../../support.js";
import { callAtRates, errorsOf, keysOf, LimitedServer } from "./limited-server.js";

useVirtualTime();

const ttl = 600_000;

function withTransfers(server: LimitedServer): LockProvider {
  return {
    guarantees: server.direct.guarantees,
    maxInFlightFor: server.provider.maxInFlightFor,
    claim(request): Claim {
      const claim = server.direct.claim(request);
      return {
        tryAcquire: (deadline) => server.serve(() => claim.tryAcquire(deadline)),
        transfer: (transfer, deadline) => server.serve(() => claim.transfer!(transfer, deadline)),
        renew: (ms) => claim.renew!(ms),
        release: () => claim.release(),
      };
    },
  };
}

test("bursts of calls under an id outlast backendTimeout", async () => {
  await using locks = await createLocks(withTransfers(new LimitedServer(100)), { backendTimeout: 2_000 });
  const keys = keysOf(300);
  expect(await errorsOf(keys.map((key) => acquireById(locks, key, "id", { ttl })))).toEqual([]);
  expect(await Promise.all(keys.map((key) => extendById(locks, key, "id", { ttl })))).not.toContain(false);
  expect(await Promise.all(keys.map((key) => releaseById(locks, key, "id")))).not.toContain(false);
});

test("a surge of calls under an id keeps its throughput", async () => {
  // Each call takes three requests.
  await using locks = await createLocks(withTransfers(new LimitedServer(90)), { waitTimeout: 2_000 });
  const { successes } = await callAtRates(Array(10).fill(90), (index) => acquireById(locks, `${index}`, "id", { ttl }));
  expect(successes.slice(5).reduce((sum, count) => sum + count) / 5).toBeGreaterThanOrEqual(0.7 * 30);
});

test("the abort reason of one call does not become the cause of another call's error", async () => {
  const server = new LimitedServer(100);
  const locks = await createLocks(withTransfers(server), { on: { warning() {} } });
  server.outage = "silent";
  const aborter = new AbortController();
  const aborted = errorsOf([extendById(locks, "mine", "id", { ttl, signal: aborter.signal })]);
  const others = errorsOf(keysOf(70).map((key) => locks.acquire(key)));
  const queued = locks.acquire("queued", { waitTimeout: 500 });
  aborter.abort(new Error("the user has left"));
  await expect(queued).rejects.toThrow("the backend did not answer");
  await Promise.all([aborted, others]);
});

test("acquireById does not report noEffect once the id holds the lock", async () => {
  const server = new LimitedServer(100, 600);
  const locks = await createLocks(withTransfers(server), { on: { warning() {} } });
  // The slow reply to the third request, which moves the lock to the id, makes a fourth one necessary.
  setTimeout(() => (server.outage = new LockBackendError("refused", { noEffect: true })), 1_500);
  await expect(acquireById(locks, "key", "id", { ttl: 1_000 })).rejects.toMatchObject({ noEffect: false });
  expect((await server.direct.inspect!("key")).holders).toHaveLength(1);
});
