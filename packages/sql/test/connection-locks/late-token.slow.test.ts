import { createLocks } from "@dlock/core";
import { lockInTransaction } from "@dlock/sql";
import { until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { application, keyColumn, newTable, openServers, type Server } from "../helpers/server.js";

const servers = await openServers("postgres", "mariadb", "mysql");

/** Uncontended acquisitions that write their token on another connection than the one that holds the lock. */
const places = servers.flatMap((server) =>
  (server.postgres
    ? ([
        { strategy: "for-update", mode: "shared" },
        { strategy: "advisory", mode: "shared" },
      ] as const)
    : ([
        { strategy: "for-update", mode: "shared" },
        { strategy: "for-update", mode: "exclusive" },
      ] as const)
  ).map((place) => ({ ...server, ...place })),
);

/** Opens a link that holds back the first request that names `owner`, and all that follow it, until `deliver`. */
async function openStallingLink({ database }: Server, owner: string) {
  const link = await database.link();
  onTestFinished(() => link.close());
  let isStalled = false;
  let deliver = () => {};
  const delivered = new Promise<void>((resolve) => (deliver = resolve));
  link.intercept((data) => {
    isStalled ||= Buffer.from(data).includes(owner);
    return isStalled ? delivered : undefined;
  });
  return { url: link.url, untilStalled: () => until(() => isStalled), deliver };
}

describe.each(places)("with $strategy on $name, in $mode mode", (server) => {
  const { database, strategy, mode } = server;

  test.each([
    { counter: "follows the clock", aheadMicros: 0 },
    { counter: "is ahead of the clock", aheadMicros: 3_600_000_000 },
  ])(
    "a token request that outlives its lock does not hide the next holder, if the counter $counter",
    async (example) => {
      const table = newTable();
      const link = await openStallingLink(server, "former holder");
      await using locks = await createLocks(openProvider(database.url, { strategy, table }), { owner: "next holder" });
      await using former = await createLocks(openProvider(link.url, { strategy, table }), { owner: "former holder" });
      await locks.withLock("k", () => {});
      await database.query(
        `UPDATE ${table} SET version = version + ${example.aheadMicros} WHERE ${keyColumn(server)} = 'k'`,
      );

      const attempt = Promise.allSettled([former.tryAcquire("k", { mode, ttl: 2_000, backendTimeout: 60_000 })]);
      await link.untilStalled();
      // The server ends the silent session after its ttl.
      await using lock = await locks.acquire("k", { waitTimeout: 30_000 });
      link.deliver();
      await attempt;

      const { holders } = await locks.inspect("k");
      expect(holders).toMatchObject([{ owner: "next holder", fencingToken: lock.fencingToken }]);
    },
  );

  test.runIf(mode === "shared")("readers of earlier releases, which keep taking tokens, do not starve it", async () => {
    const table = newTable();
    const link = await database.link();
    onTestFinished(() => link.close());
    await using locks = await createLocks(openProvider(link.url, { strategy, table }), { owner: "new reader" });
    await locks.withLock("k", () => {});
    const takeToken = `UPDATE ${table} SET claim = 'old', version = version + 60000000 WHERE ${keyColumn(server)} = 'k'`;
    link.intercept((data) => (Buffer.from(data).includes("new reader") ? database.query(takeToken) : undefined));

    await using lock = await locks.tryAcquire("k", { mode });
    expect(lock).toBeDefined();
  });

  test("concurrent callers get distinct tokens above a counter that is ahead of the clock", async () => {
    const table = newTable();
    await using locks = await createLocks(openProvider(database.url, { strategy, table }));
    const floor = (await locks.withLock("k", (lock) => lock.fencingToken)) + 3_600_000_000n;
    await database.query(`UPDATE ${table} SET version = ${floor} WHERE ${keyColumn(server)} = 'k'`);

    const calls = Array.from({ length: 8 }, () => locks.withLock("k", { mode }, (lock) => lock.fencingToken));
    const tokens = await Promise.all(calls);
    expect(new Set(tokens.filter((token) => token > floor)).size).toBe(8);
  });
});

describe.each(servers.filter(({ postgres }) => !postgres))("with for-update on $name", (server) => {
  const { database } = server;

  test("a transaction that has lost its connection does not hide the next holder", async () => {
    const options = { strategy: "for-update", table: newTable() } as const;
    const link = await database.link();
    onTestFinished(() => link.close());
    await using locks = await createLocks(openProvider(database.url, options), { owner: "next holder" });
    await locks.withLock("k", () => {});
    let takeover: Promise<unknown> | undefined;

    const transaction = application(link.url).transaction(async (trx) => {
      const [[{ id }]] = await trx.raw("SELECT CONNECTION_ID() AS id");
      link.intercept((data) => {
        if (!Buffer.from(data).includes("a transaction")) return undefined;
        takeover ??= database.terminate(id).then(() => locks.acquire("k"));
        return takeover;
      });
      await lockInTransaction(trx, "k", options);
    });
    await Promise.allSettled([transaction]);
    await takeover;

    expect((await locks.inspect("k")).holders).toMatchObject([{ owner: "next holder" }]);
  });
});
