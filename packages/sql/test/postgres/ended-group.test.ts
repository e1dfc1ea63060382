import { createLocks, type Lock } from "@dlock/core";
import { isSelected } from "@dlock/testbed";
import { until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { newTable } from "../helpers/server.js";
import { sharedDatabase } from "../helpers/shared-database.js";

const limit = 2;

describe.each(isSelected("postgres") ? ["postgres" as const] : [])(
  "on %s, a semaphore whose last permit has just been released",
  async (name) => {
    const database = await sharedDatabase(name);
    const table = newTable();

    async function open(url: string) {
      const locks = await createLocks({ url, table }, { backendTimeout: 60_000 });
      onTestFinished(() => locks.close({ grace: 0 }));
      await locks.withLock("warm-up", { limit }, () => {});
      return locks;
    }

    /** Opens an instance that has read the semaphore's group, and whose statement to join that group is held back. */
    async function aboutToJoin(owner: string): Promise<() => Promise<number>> {
      const link = await database.link();
      const locks = await open(link.url);
      let proceed: (() => void) | undefined;
      const gate = new AbortController();
      link.intercept((request) => {
        // Only the join carries the owner.
        if (gate.signal.aborted || !Buffer.from(request).includes(owner)) return undefined;
        return new Promise<void>((resolve) => (proceed = resolve));
      });
      const tries = Array.from({ length: limit }, () => locks.tryAcquire("key", { limit, owner }));
      await until(() => proceed !== undefined);
      return async () => {
        gate.abort();
        proceed?.();
        return (await Promise.all(tries)).filter((lock: Lock | undefined) => lock !== undefined).length;
      };
    }

    /**
     * Stalls the next join after it has taken its snapshot and before it locks the lease, as a busy server may. A sequence
     * is the switch, because its changes are visible at once.
     */
    async function stallNextJoin() {
      await database.query(`CREATE SEQUENCE ${table}_joins;
      CREATE FUNCTION ${table}_stall() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        IF nextval('${table}_joins') = 1 THEN
          FOR step IN 1..6000 LOOP
            EXIT WHEN (SELECT last_value FROM ${table}_joins) >= 1000;
            PERFORM pg_sleep(0.01);
          END LOOP;
        END IF;
        RETURN NULL;
      END $$;
      CREATE TRIGGER stall BEFORE INSERT ON ${table}_holders EXECUTE PROCEDURE ${table}_stall()`);
      return {
        hasBegun: async () => (await database.query(`SELECT 1 FROM ${table}_joins WHERE is_called`)).length > 0,
        end: () => database.query(`SELECT setval('${table}_joins', 1000)`),
      };
    }

    test(
      "stays within its limit if two instances join the ended group, one in an old snapshot",
      { retry: 0 },
      async () => {
        const locks = await open(database.url);
        const last = await locks.acquire("key", { limit });
        const [joinSlowly, joinFast] = [await aboutToJoin("slow-owner"), await aboutToJoin("fast-owner")];
        await last.release();
        const stall = await stallNextJoin();

        const slowCount = joinSlowly();
        await until(stall.hasBegun);
        const fastCount = await joinFast();
        await stall.end();

        expect({ fast: fastCount, slow: await slowCount }).toEqual({ fast: limit, slow: 0 });
        expect((await locks.inspect("key")).holders).toHaveLength(limit);
      },
    );
  },
);
