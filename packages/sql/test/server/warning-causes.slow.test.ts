import { createLocks, type ProviderNotice } from "@dlock/core";
import { addPostgresUser, isSelected, startPgbouncer, startPostgres } from "@dlock/testbed";
import { until } from "@dlock/testbed/kit";
import pg from "pg";
import { describe, expect, onTestFinished, test } from "vitest";
import { application, newKey, newTable, openServers } from "../helpers/server.js";

async function open(url: string) {
  const warnings: ProviderNotice[] = [];
  const locks = await createLocks(url, { on: { warning: (warning) => void warnings.push(warning) } });
  onTestFinished(() => locks.close({ grace: 0, timeout: 500 }));
  const untilWarned = async (code: string) => {
    const find = () => warnings.find((warning) => warning.code === code);
    await until(() => find() !== undefined, 20_000);
    return find();
  };
  return { locks, warnings, untilWarned };
}

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", ({ database, postgres }) => {
  test("a rebuild that waits for a for-update lock, and blocks all others, is reported as critical", async () => {
    const table = newTable();
    const { locks, untilWarned } = await open(`${database.url}?strategy=for-update&table=${table}`);
    const held = await locks.acquire(newKey());
    const statement = `${postgres ? "VACUUM FULL" : "OPTIMIZE TABLE"} ${table}_rows`;
    const rebuild = Promise.resolve(application(database.url).raw(statement));
    // Otherwise, a failed test could not close the connection of the rebuild.
    onTestFinished(async () => void (await held.release()));
    const isBlocked = async () =>
      (await database.sessions()).some(
        (session) => session.statement === statement && (session.waits || session.state.includes("metadata lock")),
      );
    await until(isBlocked);

    const blocked = locks.withLock(newKey(), { waitTimeout: 60_000, backendTimeout: 60_000 }, () => "granted");
    expect(await untilWarned("TABLE_LOCKED")).toMatchObject({
      severity: "critical",
      message: expect.stringMatching(/cannot be acquired.*VACUUM FULL, OPTIMIZE TABLE/),
    });
    await held.release();
    await rebuild;
    expect(await blocked).toBe("granted");
  });
});

test.runIf(isSelected("postgres"))("a missing synchronous standby is named, and no backup is blamed", async () => {
  const database = await startPostgres();
  onTestFinished(() => database.stop());
  const { locks, untilWarned } = await open(await addPostgresUser(database));
  const lock = await locks.acquire(newKey(), { ttl: 60_000 });
  await database.query("ALTER SYSTEM SET synchronous_standby_names = 'away'");
  await database.query("SELECT pg_reload_conf()");
  // The first renewal waits for the standby, and a later one waits for the row that the first has locked.
  const renewals = setInterval(() => void lock.extend(60_000).catch(() => {}), 300);
  onTestFinished(() => clearInterval(renewals));

  const warning = await untilWarned("TABLE_LOCKED");
  expect(warning).toMatchObject({ severity: "warning", message: expect.stringContaining("Bring the standby back") });
  expect(warning?.message).not.toContain("backup");
});

test.runIf(isSelected("pgbouncer"))("the warning during a pause of pgbouncer names the pause", async () => {
  const database = await startPostgres();
  onTestFinished(() => database.stop());
  const pooler = await startPgbouncer(database, { admin_users: "console,postgres" });
  onTestFinished(() => pooler.stop());
  const admin = new pg.Client(pooler.url.replace(/postgres$/, "pgbouncer"));
  await admin.connect();
  onTestFinished(() => admin.end());
  const { locks, untilWarned } = await open(pooler.url);
  await locks.withLock(newKey(), () => {});

  await admin.query("PAUSE");
  const blocked = locks.withLock(newKey(), () => "granted");
  expect((await untilWarned("CONNECTIONS_TAKEN"))?.message).toContain("it is paused, cannot reach its server, or");
  await admin.query("RESUME");
  expect(await blocked).toBe("granted");
});
