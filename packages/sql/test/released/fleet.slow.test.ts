import { join } from "node:path";
import { createLocks, type Lock, type Locks } from "@dlock/core";
import { type Release, released, releases } from "@dlock/testbed";
import { assertNoOverlap } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { freshDatabase } from "../helpers/fresh-database.js";
import { servedOrder } from "../helpers/order.js";
import { application, openServers } from "../helpers/server.js";
import { directory } from "../helpers/store.js";

const waitTimeout = 60_000;
const rounds = 20;

/** Databases without tables of dlock's. */
const fresh: Readonly<Record<string, () => Promise<string>>> = {
  sqlite: async () => `sqlite:${join(directory(), "locks.db")}`,
  ...Object.fromEntries(
    (await openServers("postgres", "mariadb")).map((server) => [
      server.name,
      async () => (await freshDatabase(server)).url,
    ]),
  ),
};
/** Who makes the tables. The first release knows no other tables than its own. */
const makers: readonly (readonly [Release, "old" | "new"])[] = [
  ...releases.map((release) => [release, "old"] as const),
  ["0.2.0", "new"],
  ["0.3.0", "new"],
];

describe.each(Object.entries(fresh))("on %s", (name, newDatabase) => {
  describe.each(makers)("processes of %s and of today, on tables that the %s ones made", (release, maker) => {
    const old = released(release);

    /** Two processes of the release and two of today, in turns; the one that made the tables is the first. */
    async function fleet(given?: string): Promise<readonly [Locks, Locks, Locks, Locks]> {
      const url = given ?? (await newDatabase());
      const core = old?.("@dlock/core") as { readonly createLocks: typeof createLocks };
      const open = async (version: typeof createLocks) => {
        const locks = await version(url);
        onTestFinished(() => locks.close());
        // Makes what is missing.
        await locks.withLock("first use", { mode: "shared" }, () => {});
        return locks;
      };
      const [one, other] = maker === "old" ? [core.createLocks, createLocks] : [createLocks, core.createLocks];
      return [await open(one), await open(other), await open(one), await open(other)];
    }

    test.runIf(old)("exclude each other: each gets its turns, and tokens grow", async () => {
      const tokens: bigint[] = [];
      let inside = 0;
      const hold = async ({ fencingToken }: Lock) => {
        assertNoOverlap(++inside);
        tokens.push(fencingToken);
        await new Promise((resolve) => setTimeout(resolve, 1));
        inside--;
      };
      const work = async (locks: Locks) => {
        for (let round = 0; round < rounds; round++) await locks.withLock("key", { waitTimeout }, hold);
      };
      await Promise.all((await fleet()).map(work));
      expect(tokens).toHaveLength(4 * rounds);
      for (const [place, token] of tokens.slice(1).entries()) expect(token).toBeGreaterThan(tokens[place] ?? 0n);
    });

    test.runIf(old && name !== "sqlite")("those of today keep their order, and the others ignore it", async () => {
      const url = await newDatabase();
      const all = await fleet(url);
      const [today, earlier] = maker === "new" ? [0, 1] : [1, 0];
      const knex = application(url);
      const waiting = async () =>
        (
          await knex({ lease: "dlock_leases" })
            .join({ place: "dlock_leases_holders" }, "lease.key", "place.key")
            .where("day", "<", 0)
        ).length;
      expect(await servedOrder([all[today]!, all[today + 2]!], "key", waiting)).toEqual([1, 0]);
      await knex("dlock_leases").where({ key: "key" }).update({ day: -20_000 });
      expect(await all[earlier]!.tryAcquire("key")).toBeDefined();
    });

    test.runIf(old)("read together, and a writer of either gets its turn between readers who come and go", async () => {
      const [one, other, ...writers] = await fleet();
      const readers = [await one.acquire("key", { mode: "shared" }), await other.acquire("key", { mode: "shared" })];
      expect((await one.inspect("key")).holders).toHaveLength(2);
      expect((await other.inspect("key")).holders).toHaveLength(2);
      for (const [index, reader] of readers.entries()) {
        for (const writer of writers) expect(await writer.tryAcquire("key"), `after ${index} left`).toBeUndefined();
        await reader.release();
      }
      let written = 0;
      const read = async (locks: Locks) => {
        while (written < writers.length) {
          await locks.withLock("key", { mode: "shared", waitTimeout }, async () => {
            await new Promise((resolve) => setTimeout(resolve, 20));
          });
        }
      };
      const reading = Promise.all([one, other, one, other].map(read));
      for (const writer of writers) {
        await writer.withLock("key", { waitTimeout }, () => {});
        written++;
      }
      await reading;
    });

    test.runIf(old)("count their permits together", async () => {
      const [one, other, ...others] = await fleet();
      const permits = [await one.acquire("key", { limit: 2 }), await other.acquire("key", { limit: 2 })];
      for (const locks of others) expect(await locks.tryAcquire("key", { limit: 2 })).toBeUndefined();
      let inside = 2;
      const hold = async () => {
        assertNoOverlap(++inside, 2);
        await new Promise((resolve) => setTimeout(resolve, 1));
        inside--;
      };
      const work = async (locks: Locks) => {
        for (let round = 0; round < rounds; round++) await locks.withLock("key", { limit: 2, waitTimeout }, hold);
      };
      const working = [one, other, ...others].map(work);
      for (const permit of permits) {
        inside--;
        await permit.release();
      }
      await Promise.all(working);
    });
  });
});
