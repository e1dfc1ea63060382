import { lockInTransaction } from "@dlock/sql";
import { deadlineIn, now, sleep } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { ConnectionPool } from "../../src/client/pool/connection-pool.js";
import { ConnectionQueue } from "../../src/client/pool/connection-queue.js";
import { Connector } from "../../src/client/connector.js";
import { urlSource } from "../../src/client/server-source.js";
import { createProvider } from "../../src/index.js";
import { PreparedTable } from "../../src/lock/leases/prepared-table.js";
import { callTimeoutMs } from "../../src/lock/version/turn-wait.js";
import { application, newKey, newTable, openServers, provide } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

describe.each(await openServers("postgres", "mariadb"))("a busy pool on $name", ({ database, postgres }) => {
  test("keeps releases queued beyond their timeout, and then sends them", async () => {
    const link = await database.link();
    onTestFinished(() => link.close());
    const provider = provide(link.url, { table: newTable(), connections: 1 });
    // Of each three, one is released alone and two in a batch.
    const holders = [
      ...["a", "b", "c"].map((key) => claim(provider, key)),
      ...["d", "d", "d"].map((key) => claim(provider, key, 60_000, { mode: "shared" })),
    ];
    for (const holder of holders) await tryAcquire(holder, 20_000);

    link.freeze("replies");
    const { touched } = link;
    const blocker = tryAcquire(claim(provider, newKey()), 60_000);
    await expect.poll(() => link.touched, { timeout: 20_000 }).toBeGreaterThan(touched);
    const releases = Promise.allSettled(holders.map((holder) => holder.release()));
    await sleep(callTimeoutMs + 100);
    link.heal();
    await blocker;

    // On a stalled machine a reply can be late, but every release must have been sent.
    const errors = (await releases).flatMap((result) => (result.status === "rejected" ? [result.reason as Error] : []));
    expect(errors.map(({ message }) => message).filter((message) => /in use|not sent/.test(message))).toEqual([]);
    await Promise.all(holders.map((holder) => holder.release()));
    for (const key of "abcd") expect((await provider.inspect?.(key))?.holders).toEqual([]);
  });

  test("names the outage when attempts to connect occupy the pool", async () => {
    const link = await database.link();
    await link.close();
    const connector = new Connector(urlSource({ url: link.url }));
    onTestFinished(() => connector.close());
    const pool = new ConnectionPool(connector, 1);
    const failureOf = (ms: number) => pool.acquire({ deadline: deadlineIn(ms) }).then(() => "connected", String);
    expect(await failureOf(20_000)).toMatch(/ECONNREFUSED/);

    const [, queued] = await Promise.all([failureOf(20_000), failureOf(0)]);
    expect(queued).toMatch(/ECONNREFUSED/);
  });

  describe("with a long queue for its only connection", () => {
    async function openCrowdedProvider() {
      const link = await database.link();
      onTestFinished(() => link.close());
      const provider = provide(link.url, { table: newTable(), connections: 1 });
      await tryAcquire(claim(provider, newKey()), 20_000);
      link.delay(50);
      // These calls only fill the pool's queue, so their results do not matter.
      for (let calls = 0; calls < 200; calls += 1) provider.inspect?.(newKey()).catch(() => {});
      await sleep(0);
      return { link, provider };
    }

    test("reports an overload to a waiting call, and no outage", async () => {
      const { provider } = await openCrowdedProvider();
      const waiting = claim(provider, newKey(), 60_000, { join: true });
      expect(await tryAcquire(waiting, 2_000)).toBeUndefined();
      expect(waiting).toHaveProperty("isOverCapacity", true);
    });

    test("rejects a call that does not wait, because its key may be free", async () => {
      const { provider } = await openCrowdedProvider();
      const trying = claim(provider, newKey(), 60_000, { join: false });
      await expect(tryAcquire(trying, 2_000)).rejects.toMatchObject({ code: "LOCK_BACKEND" });
    });

    // On PostgreSQL, a transaction takes a free key without the pool.
    test.skipIf(postgres)("rejects a transaction with a backend error, because its key may be free", async () => {
      const { provider } = await openCrowdedProvider();
      const options = { locks: provider, waitTimeout: 3_000 };
      const locked = application(database.url).transaction((trx) => lockInTransaction(trx, newKey(), options));
      await expect(locked).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
    });

    test("rejects a waiting call if the server is silent", async () => {
      const { link, provider } = await openCrowdedProvider();
      link.freeze();
      const waiting = claim(provider, newKey(), 60_000, { join: true });
      await expect(tryAcquire(waiting, 3_000)).rejects.toMatchObject({ code: "LOCK_BACKEND" });
    });
  });

  test("checks the table once for a burst of first calls", async () => {
    const table = newTable();
    await tryAcquire(claim(provide(database.url, { table }), newKey()), 20_000);
    const create = vi.spyOn(PreparedTable.prototype, "create");
    onTestFinished(() => create.mockRestore());
    const provider = createProvider({ url: database.url, table }, { emit() {} });
    onTestFinished(() => provider.close?.());
    const tokens = await Promise.all(Array.from({ length: 20 }, () => tryAcquire(claim(provider, newKey()), 60_000)));
    expect(tokens).not.toContain(undefined);
    expect(create).toHaveBeenCalledTimes(1);
  });

  test("stops queueing a call while there would still be time for its reply", async () => {
    const connector = new Connector(urlSource({ url: database.url }));
    onTestFinished(() => connector.close());
    const pool = new ConnectionPool(connector, 1);
    const taken = await pool.acquire({ deadline: deadlineIn(20_000) });
    const wait = vi.spyOn(ConnectionQueue.prototype, "wait");
    onTestFinished(() => wait.mockRestore());
    const deadline = now() + 60_000;
    const queued = pool.acquire({ deadline });
    pool.release(taken);
    await queued;
    expect(wait.mock.calls[0]?.[0].deadline).toBeCloseTo(deadline - 500);
  });
});
