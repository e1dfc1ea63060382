import { createLocks, type LockProvider } from "@dlock/core";
import type { Claim } from "@dlock/core/adapter";
import { acquireById, extendById, releaseById } from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { useOwnTime } from "../support.js";
import { callAtRates, errorsOf, keysOf, LimitedServer } from "./limited-server.js";

useOwnTime();

const ttl = 600_000;

function withTransfers(server: LimitedServer): LockProvider {
  return {
    guarantees: server.direct.guarantees,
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
