import { createLocks } from "@dlock/core";
import { sleep, until } from "@dlock/testbed/kit";
import { Client } from "pg";
import { describe, expect, onTestFinished, test } from "vitest";
import { startNat } from "../helpers/nat.js";
import { newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres"))("waiting for an advisory lock on $name", ({ database }) => {
  async function open(query: string, url = database.url) {
    const options = { connect: true, backendTimeout: 5_000, on: { warning() {} } };
    const locks = await createLocks(`${url}?strategy=advisory&keys=numeric&${query}`, options);
    onTestFinished(() => locks.close());
    return locks;
  }

  /** Acquires the lock as code without dlock does. */
  async function lockPlainly(id: number): Promise<Client> {
    const client = new Client(database.url);
    await client.connect();
    onTestFinished(() => client.end());
    await client.query(`SELECT pg_advisory_lock(${id})`);
    return client;
  }
  const unlock = (client: Client) => client.query("SELECT pg_advisory_unlock_all()");
  const untilQueued = (id: number, count: number) =>
    until(
      async () => (await database.query(`SELECT 1 FROM pg_locks WHERE objid = ${id} AND NOT granted`)).length === count,
    );

  test("poll lets the holder create an index concurrently", async () => {
    const [locks, holder, table] = [await open("waiting=poll"), await lockPlainly(901), newTable()];
    await holder.query(`CREATE TABLE ${table} (id integer)`);
    const waiting = locks.withLock("901", () => "held");
    // Once a blocked waiter is past its deadlock_timeout, the server makes the holder the victim.
    await sleep(1_500);
    await holder.query(`CREATE INDEX CONCURRENTLY ON ${table} (id)`);
    await unlock(holder);
    expect(await waiting).toBe("held");
  });

  test("queue keeps its place for longer than its ttl and the session's timeouts", { timeout: 60_000 }, async () => {
    const [locks, holder] = [await open("waiting=queue"), await lockPlainly(902)];
    const order: string[] = [];
    const first = locks.withLock("902", { ttl: 10_000 }, () => order.push("dlock"));
    await untilQueued(902, 1);
    const second = lockPlainly(902).then((client) => {
      order.push("plain");
      return unlock(client);
    });
    await untilQueued(902, 2);
    // The session's statement_timeout is 15 seconds.
    await sleep(15_500);
    await unlock(holder);
    await Promise.all([first, second]);
    expect(order).toEqual(["dlock", "plain"]);
  });

  test("queue leaves the server's queue when the call is aborted", async () => {
    const [locks, aborter] = [await open("waiting=queue"), new AbortController()];
    await lockPlainly(903);
    const waiting = locks.acquire("903", { mode: "shared", signal: aborter.signal });
    await untilQueued(903, 1);
    aborter.abort(new Error("enough"));
    await expect(waiting).rejects.toThrow("enough");
    await untilQueued(903, 0);
  });

  test("queue gets the lock although its connection went silent", async () => {
    const nat = await startNat(database);
    const [locks, holder] = [await open("waiting=queue", nat.url), await lockPlainly(904)];
    const waiting = locks.withLock("904", { waitTimeout: 25_000 }, () => "held");
    await untilQueued(904, 1);
    nat.forget(/pg_advisory_lock\(/);
    await unlock(holder);
    expect(await waiting).toBe("held");
  });

  test("queue gives its connection to a call that has none", async () => {
    const [locks, holder] = [await open("waiting=queue&connections=1"), await lockPlainly(905)];
    const waiting = locks.withLock("905", () => "held");
    await untilQueued(905, 1);
    await locks.withLock("906", { waitTimeout: 25_000 }, () => unlock(holder));
    expect(await waiting).toBe("held");
  });
});

test.each([
  "postgres://localhost/app?strategy=advisory&waiting=forever",
  "postgres://localhost/app?waiting=poll",
  "mysql://localhost/app?strategy=advisory&waiting=queue",
])("%s is rejected", async (url) => {
  await expect(createLocks(url)).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "waiting" });
});
