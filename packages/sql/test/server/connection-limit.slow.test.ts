import { createLocks, type Locks } from "@dlock/core";
import { isSelected, startMariadb, startPostgres } from "@dlock/testbed";
import { sleep } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";

/** Servers that limit the number of connections per role. */
const families = {
  postgres: {
    start: startPostgres,
    create: [
      "CREATE ROLE app LOGIN PASSWORD 'x' SUPERUSER",
      "ALTER ROLE app NOSUPERUSER",
      "GRANT ALL ON SCHEMA public TO app",
    ],
    limit: (count: number) => `ALTER ROLE app CONNECTION LIMIT ${count}`,
    count: "SELECT count(*) AS count FROM pg_stat_activity WHERE usename = 'app'",
  },
  mariadb: {
    start: startMariadb,
    create: ["CREATE USER app@'%' IDENTIFIED BY 'x'", "GRANT ALL ON *.* TO app@'%'"],
    limit: (count: number) => `GRANT USAGE ON *.* TO app@'%' WITH MAX_USER_CONNECTIONS ${count}`,
    count: "SELECT count(*) AS count FROM information_schema.processlist WHERE user = 'app'",
  },
};
const selected = Object.entries(families).filter(([name]) => isSelected(name as keyof typeof families));

test.each(selected)("on %s, holds survive when the server accepts no more connections", async (_, family) => {
  const server = await family.start();
  onTestFinished(() => server.stop());
  for (const statement of [...family.create, family.limit(3)]) await server.query(statement);
  const url = Object.assign(new URL(server.url), { username: "app", password: "x" }).href;
  const failed: unknown[] = [];
  const locksOf = async (options: object): Promise<Locks> => {
    const locks = await createLocks(
      { url, ...options },
      { ttl: 6_000, backendTimeout: 60_000, on: { renewFailed: ({ error }) => failed.push(error) } },
    );
    onTestFinished(() => locks.close());
    return locks;
  };
  // None of these locks is contended, but they must share a few connections.
  const bursts = await locksOf({ strategy: "for-update" });
  await bursts.withLock("first", () => {});
  const tries = Array.from({ length: 10 }, (__, place) => bursts.tryWithLock(`try ${place}`, () => sleep(50)));
  expect((await Promise.all(tries)).filter(Boolean)).toHaveLength(10);
  await bursts.close();
  // The first has one connection, the second wants four and gets two.
  await (await locksOf({ connections: 1 })).acquire("neighbour");
  const locks = await locksOf({});
  const held = await Promise.all(Array.from({ length: 150 }, (__, place) => locks.acquire(`key ${place}`)));
  await sleep(7_000);
  for (const lock of held) lock.throwIfLost();
  expect(failed).toEqual([]);
  expect(await Promise.all(held.map((lock) => lock.release()))).not.toContain(false);
});
