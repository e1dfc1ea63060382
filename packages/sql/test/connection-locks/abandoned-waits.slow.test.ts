import { createLocks } from "@dlock/core";
import { isSelected, startPostgres } from "@dlock/testbed";
import { paced } from "@dlock/testbed/kit";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import type { StartedDatabase } from "@dlock/testbed";
import { newKey } from "../helpers/server.js";

describe.runIf(isSelected("postgres"))("waits that end without the lock", () => {
  let database: StartedDatabase;
  beforeAll(async () => void (database = await startPostgres()));
  afterAll(() => database.stop());

  const expectNoFatalLog = (strategy: string) => async (pace: number) => {
    // Connecting while the server is starting also logs a FATAL.
    const { length: before } = await database.server.log();
    const [holder, waiter] = [1, 2].map(() => createLocks(`${database.url}?strategy=${strategy}`));
    const [one, other] = [await holder!, await waiter!];
    onTestFinished(async () => void (await Promise.all([one.close(), other.close()])));
    const key = newKey();
    // Each wait has to open a connection first.
    const waitTimeout = pace * 1_000;
    const held = await one.acquire(key);
    for (const mode of ["exclusive", "shared", "exclusive"] as const) {
      await expect(other.acquire(key, { mode, waitTimeout })).rejects.toMatchObject({
        code: "LOCK_TIMEOUT",
      });
    }
    const signal = AbortSignal.timeout(waitTimeout);
    await expect(other.acquire(key, { signal })).rejects.toThrow();
    await held.release();
    // Wait until the abandoned sessions have ended.
    await (await other.acquire(key)).release();
    const log = (await database.server.log()).slice(before);
    expect(log.split("\n").filter((line) => line.includes("FATAL"))).toEqual([]);
  };
  for (const strategy of ["advisory", "for-update"]) {
    test(`leave no FATAL in the log of PostgreSQL, under ${strategy}`, paced(expectNoFatalLog(strategy)));
  }
});
