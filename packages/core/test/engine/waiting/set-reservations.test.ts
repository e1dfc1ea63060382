import { createLocks, type Locks } from "@dlock/core";
import { withLocks } from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { callAtRates, errorsOf, keysOf, LimitedServer } from "../admission/limited-server.js";
import { faulty, sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

/** Locks on a backend where each attempt and each hold needs one of six connections. */
async function pooled(): Promise<{ locks: Locks; other: Locks; server: LimitedServer }> {
  const server = new LimitedServer(10_000);
  const capacity = { most: 6 };
  const connected = new Set<string>();
  const provider = faulty(
    {
      waitTurn: () => sleep(100),
      async tryAcquire(inner, _, { id }) {
        if (connected.size === capacity.most) return undefined;
        connected.add(id);
        const token = await inner();
        if (token === undefined) connected.delete(id);
        return token;
      },
      release: (inner, { id }) => inner().finally(() => connected.delete(id)),
    },
    server.provider,
  );
  const locks = await createLocks({ ...provider, capacityFor: () => capacity }, { on: { warning() {} } });
  return { locks, other: await createLocks(server.direct), server };
}

function transfers(locks: Locks, keysFor = (id: string) => keysOf(2, id)): Promise<unknown[]> {
  return errorsOf(keysOf(15).map((id) => withLocks(locks, keysFor(id), () => sleep(50))));
}

test.each([2, 3, 6])("simultaneous sets of %i free keys all succeed", async (size) => {
  const { locks } = await pooled();
  expect(await transfers(locks, (id) => keysOf(size, id))).toEqual([]);
});

test("sets that share their last key all succeed", async () => {
  const { locks } = await pooled();
  expect(await transfers(locks, (id) => [id, "shop"])).toEqual([]);
});

test("sets leave room for the locks that the process already holds", async () => {
  const { locks } = await pooled();
  expect(await withLocks(locks, keysOf(4, "outer"), () => transfers(locks))).toEqual([]);
});

test("sets that wait for a held key do not block the sets of free keys", async () => {
  const { locks, other } = await pooled();
  const held = await other.acquire("busy", { autoRenew: false });
  const blocked = transfers(locks, (id) => ["busy", `then:${id}`]);
  expect(await transfers(locks)).toEqual([]);
  expect(await held.release()).toBe(true);
  expect(await blocked).toEqual([]);
});

test("a surge of sets keeps its throughput", async () => {
  const { locks } = await pooled();
  const { successes } = await callAtRates([150, 150, 150, 150], (index) =>
    withLocks(locks, keysOf(2, `${index}`), { waitTimeout: 1_000 }, () => {}),
  );
  expect(successes[3]).toBeGreaterThan(0.9 * successes[0]!);
});

test("an outage fails the waiting sets together", async () => {
  const { locks, server } = await pooled();
  server.outage = "silent";
  const since = performance.now();
  expect(await transfers(locks)).toHaveLength(15);
  expect(performance.now() - since).toBeLessThan(11_000);
});
