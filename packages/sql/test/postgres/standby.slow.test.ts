import { createLocks } from "@dlock/core";
import { isSelected, startPostgres } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";
import { newKey } from "../helpers/server.js";

describe.runIf(isSelected("postgres"))("during a failover", () => {
  test("whoever reaches the server that is still a standby waits until it is none", async () => {
    const database = await startPostgres();
    onTestFinished(() => database.stop());
    const options = ["strategy=version", "strategy=for-update", "strategy=advisory"];
    const all = await Promise.all(options.map((option) => createLocks(`${database.url}?${option}`)));
    onTestFinished(async () => void (await Promise.all(all.map((locks) => locks.close()))));
    const key = newKey();
    for (const locks of all) await locks.withLock(key, async () => {});
    await database.query("COPY (SELECT) TO PROGRAM 'touch standby.signal'");
    await database.query("CHECKPOINT");
    await database.server.restart({ keepData: true });
    expect(await database.query("SELECT pg_is_in_recovery() AS standby")).toEqual([{ standby: true }]);
    // Its tables are yet to be created.
    const fresh = await createLocks(`${database.url}?table=fresh`);
    onTestFinished(() => fresh.close());
    all.push(fresh);
    for (const locks of all) {
      await expect(locks.tryAcquire(key)).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
    }
    const waiting = all.map((locks) => locks.acquire(key, { waitTimeout: 20_000 }));
    await database.query("SELECT pg_promote()");
    for (const lock of await Promise.all(waiting)) await lock.release();
  });
});
