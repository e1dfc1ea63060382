import { createLocks, type Lock, type Locks } from "@dlock/core";
import { isSelected, openZooKeeper, released } from "@dlock/testbed";
import { assertNoOverlap, sleep, until } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { reaping } from "../harness.js";

const waitTimeout = 30_000;

describe.runIf(isSelected("zookeeper"))("a fleet of two versions", async () => {
  const zookeeper = await openZooKeeper(reaping);
  afterAll(() => zookeeper.stop());

  describe("with processes of the latest release", () => {
    const old = released();

    /** Opens four clients that alternate between the versions. Each version comes first in one test case. */
    async function fleet(oldIsFirst: boolean): Promise<Locks[]> {
      const core = old?.("@dlock/core") as { createLocks: typeof createLocks };
      const versions = oldIsFirst ? [core.createLocks, createLocks] : [createLocks, core.createLocks];
      const all = await Promise.all([...versions, ...versions].map((open) => open(`${zookeeper.url}/`)));
      onTestFinished(async () => void (await Promise.all(all.map((locks) => locks.close()))));
      return all;
    }

    describe.runIf(old).each([false, true])("(old is first: %s)", (oldIsFirst) => {
      const key = `old-first:${oldIsFirst}`;

      test("waiters get the lock in their order, with growing tokens", async () => {
        const all = await fleet(oldIsFirst);
        const [first, ...others] = all as [Locks, ...Locks[]];
        const held = await first.acquire(key);
        const grants: { turn: number; token: bigint }[] = [];
        const waiting: Promise<void>[] = [];
        for (const [turn, locks] of others.entries()) {
          expect(await locks.tryAcquire(key)).toBeUndefined();
          const note = ({ fencingToken: token }: Lock) => void grants.push({ turn, token });
          waiting.push(locks.withLock(key, { waitTimeout }, note));
          await until(async () => (await first.inspect(key)).waiters.length === turn + 1);
        }
        await held.release();
        await Promise.all(waiting);
        expect(grants.map(({ turn }) => turn)).toEqual([0, 1, 2]);
        const tokens = [held.fencingToken, ...grants.map(({ token }) => token)];
        for (const [place, token] of tokens.slice(1).entries()) expect(token).toBeGreaterThan(tokens[place] ?? 0n);
      });

      test("readers share the lock, and a writer waits for all of them", async () => {
        const [one, other, writer] = (await fleet(oldIsFirst)) as [Locks, Locks, Locks];
        const readers = [await one.acquire(key, { mode: "shared" }), await other.acquire(key, { mode: "shared" })];
        const written = writer.acquire(key, { waitTimeout });
        for (const reader of readers) {
          expect(await writer.tryAcquire(key)).toBeUndefined();
          await reader.release();
        }
        await (await written).release();
      });

      test("locks exclude and tokens grow while empty lock nodes are deleted", async () => {
        const all = await fleet(oldIsFirst);
        const useKey = async (index: number): Promise<void> => {
          const own = `${key}:swept:${index}`;
          let [holders, lastToken] = [0, 0n];
          const section = async ({ fencingToken }: Lock): Promise<void> => {
            holders += 1;
            assertNoOverlap(holders);
            expect(fencingToken).toBeGreaterThan(lastToken);
            lastToken = fencingToken;
            await sleep(2);
            holders -= 1;
          };
          for (let round = 0; round < 2; round++) {
            await Promise.all(all.map((locks) => locks.withLock(own, { waitTimeout }, section)));
            // The keys return before, during and after the sweep, which begins after a second.
            await sleep(900 + 25 * index);
          }
        };
        await Promise.all(Array.from({ length: 20 }, (_, index) => useKey(index)));
      });

      test("permits are counted together", async () => {
        const [one, other, third, fourth] = (await fleet(oldIsFirst)) as [Locks, Locks, Locks, Locks];
        const options = { limit: 2, waitTimeout };
        const permits = [await one.acquire(key, options), await other.acquire(key, options)];
        for (const locks of [third, fourth]) expect(await locks.tryAcquire(key, { limit: 2 })).toBeUndefined();
        const waiting = [third, fourth].map((locks) => locks.withLock(key, options, () => {}));
        for (const permit of permits) await permit.release();
        await Promise.all(waiting);
      });
    });
  });
});
