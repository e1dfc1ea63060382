import { createLocks } from "@dlock/core";
import { lockInTransaction } from "@dlock/sql";
import { sleep } from "@dlock/testbed/kit";
import { describe, expect, test } from "vitest";
import { application, newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres"))("on $name", ({ database }) => {
  test.each(["commit", "rollback"] as const)(
    "waiters for the new keys of a transaction keep no connection until its %s",
    async (end) => {
      const table = newTable();
      await using locks = await createLocks(`${database.url}?table=${table}`, { connect: true });
      const keys = ["a", "b", "c", "d", "e", "f"];
      const trx = await application(database.url).transaction();
      await lockInTransaction(trx, keys, { locks });
      let granted = 0;
      const waiting = Promise.all(keys.map((key) => locks.withLock(key, () => (granted += 1))));
      const findBlocked = `SELECT 1 FROM pg_locks JOIN pg_stat_activity USING (pid)
WHERE NOT granted AND waitstart < clock_timestamp() - interval '50 ms' AND query LIKE '%${table}%'`;
      let blockedSamples = 0;
      for (let sample = 0; sample < 15; sample++) {
        await sleep(40);
        if ((await database.query(findBlocked)).length > 0) blockedSamples += 1;
      }
      const grantedEarly = granted;
      await trx[end]();
      await waiting;
      expect(grantedEarly).toBe(0);
      // A busy machine can keep a session from noticing its timeout.
      expect(blockedSamples).toBeLessThan(5);
    },
  );
});
