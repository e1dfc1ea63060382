import { createLocks } from "@dlock/core";
import { describe, expect, onTestFinished, test } from "vitest";
import { newName } from "../helpers/fresh-database.js";
import { openServers } from "../helpers/server.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", ({ database, postgres }) => {
  test.each(["version", "for-update", "advisory"])("a dropped schema is an outage with %s", async (strategy) => {
    const schema = newName("s");
    const drop = async () =>
      void (await database.query(`DROP SCHEMA IF EXISTS ${schema}${postgres ? " CASCADE" : ""}`));
    const open = () => createLocks(`${database.url}?schema=${schema}&strategy=${strategy}`, { backendTimeout: 1_000 });
    await database.query(`CREATE SCHEMA ${schema}`);
    onTestFinished(drop);
    await using locks = await open();
    locks.on("warning", () => {});
    await locks.withLock("k", { backendTimeout: 20_000 }, () => {});

    await drop();
    await expect(locks.tryAcquire("k")).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
    // A new process cannot tell this from a misspelled name.
    await using starting = await open();
    const refusal = { code: "LOCK_CONFIG", field: "schema" };
    await expect(starting.tryAcquire("k", { backendTimeout: 20_000 })).rejects.toMatchObject(refusal);

    await database.query(`CREATE SCHEMA ${schema}`);
    expect(await locks.withLock("k", { backendTimeout: 20_000 }, () => "held")).toBe("held");
  });
});
