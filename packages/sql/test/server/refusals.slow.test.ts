import { createLocks, type Locks } from "@dlock/core";
import { isSelected, startMariadb, startMysql, startPostgres } from "@dlock/testbed";
import { expect, onTestFinished, test } from "vitest";

const mysql = { create: ["CREATE USER app@'%'", "GRANT ALL ON *.* TO app@'%'"], disconnect: "KILL USER app" };
const families = {
  postgres: {
    start: startPostgres,
    create: ["CREATE ROLE app LOGIN SUPERUSER"],
    disconnect: "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'app'",
    setPassword: (password: string) => `ALTER ROLE app PASSWORD '${password}'`,
    setLogin: (mayLogIn: boolean) => `ALTER ROLE app ${mayLogIn ? "LOGIN" : "NOLOGIN"}`,
  },
  mariadb: { ...mysql, start: startMariadb, setPassword: setMysqlPassword, setLogin: setMysqlLogin },
  mysql: {
    ...mysql,
    start: startMysql,
    setPassword: setMysqlPassword,
    setLogin: setMysqlLogin,
    // Only MariaDB can end all of a user's sessions in one statement.
    disconnect: "SELECT CONCAT('KILL ', id) AS kill_it FROM information_schema.processlist WHERE user = 'app'",
  },
};
function setMysqlPassword(password: string): string {
  return `ALTER USER app@'%' IDENTIFIED BY '${password}'`;
}
function setMysqlLogin(mayLogIn: boolean): string {
  return `ALTER USER app@'%' ACCOUNT ${mayLogIn ? "UNLOCK" : "LOCK"}`;
}

async function locksAt(url: string, waiting: () => void = () => {}): Promise<Locks> {
  const locks = await createLocks(url, { on: { contended: waiting } });
  onTestFinished(() => locks.close());
  return locks;
}

const selected = Object.entries(families).filter(([name]) => isSelected(name as keyof typeof families));

test.each(selected.flatMap(([name, family]) => ["password", "account"].map((what) => ({ name, what, family }))))(
  "when $name rejects a $what that worked before, holds survive and waiters are served once it works again",
  async ({ what, family: { start, create, setPassword, setLogin, disconnect } }) => {
    const refuse = what === "password" ? setPassword("new") : setLogin(false);
    const accept = what === "password" ? setPassword("old") : setLogin(true);
    const server = await start();
    onTestFinished(() => server.stop());
    for (const statement of [...create, setPassword("old")]) await server.query(statement);
    const url = Object.assign(new URL(server.url), { username: "app", password: "old" }).href;
    let waits = false;
    const locks = await locksAt(url, () => (waits = true));
    const other = await (await locksAt(server.url)).acquire("busy");
    const lock = await locks.acquire("held", { ttl: 60_000 });
    const waiting = locks.acquire("busy", { waitTimeout: 60_000 });
    waiting.catch(() => {});
    await expect.poll(() => waits).toBe(true);

    await server.query(refuse);
    for (const { kill_it: kill } of await server.query(disconnect)) if (kill) await server.query(kill as string);
    const extended = () => lock.extend().then(() => undefined, String);
    await expect
      .poll(extended)
      .toMatch(/cannot be reached: The login .*\(.*(?:password|Access denied|not permitted to log in|locked).*\)/);
    await expect(locks.tryAcquire("free")).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
    lock.throwIfLost();
    await other.release();

    await server.query(accept);
    await (await waiting).release();
    await lock.extend();
    expect(await lock.release()).toBe(true);
  },
);
