import { createLocks } from "@dlock/core";
import { describe, expect, onTestFinished, test } from "vitest";
import { as, newName } from "../helpers/fresh-database.js";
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

describe.each(await openServers("postgres"))("a restore on $name", ({ database }) => {
  test.each(["version", "for-update", "advisory"])("is an outage until its GRANT with %s", async (strategy) => {
    const [schema, role] = [newName("s"), newName("r")];
    const run = async (...statements: string[]) => {
      for (const sql of statements) await database.query(sql);
    };
    const grant = `GRANT ALL ON SCHEMA ${schema} TO ${role}`;
    await run(`CREATE ROLE ${role} LOGIN PASSWORD 'x'`, `CREATE SCHEMA ${schema}`, grant);
    onTestFinished(() => run(`DROP SCHEMA IF EXISTS ${schema} CASCADE`, `DROP ROLE ${role}`));
    const url = `${as(role, database.url)}?schema=${schema}&strategy=${strategy}`;
    await using locks = await createLocks(url, { backendTimeout: 1_000 });
    locks.on("warning", () => {});
    const lock = () => locks.withLock("k", { backendTimeout: 20_000 }, () => "held");
    await lock();

    const outage = { code: "LOCK_BACKEND", retryable: true };
    await run(`DROP SCHEMA ${schema} CASCADE`);
    await expect(locks.tryAcquire("k")).rejects.toMatchObject(outage);
    await run(`CREATE SCHEMA ${schema}`);
    await expect(locks.tryAcquire("k")).rejects.toMatchObject(outage);
    await run(grant);
    expect(await lock()).toBe("held");

    // The restore is over, so a missing privilege is a mistake again.
    await run(`DROP TABLE ${schema}.dlock_leases`, `REVOKE CREATE ON SCHEMA ${schema} FROM ${role}`);
    await expect(lock()).rejects.toMatchObject({ code: "LOCK_CONFIG" });
  });
});
