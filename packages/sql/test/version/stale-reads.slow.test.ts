import { createTicket, withTicket } from "@dlock/core/recipes";
import { deadlineIn } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { locksOf } from "../helpers/fresh-database.js";
import { newTable, openServers, provide } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

const isHolderRead = (data: Uint8Array): boolean => Buffer.from(data).includes("claim, owner, version AS token");
const lease = { owner: "test", ttl: 60_000 };

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", ({ database }) => {
  /** The provider `split` reads holders from a copy of the table, which stands in for a replica that lags. */
  async function splitReads() {
    const table = newTable();
    const copy = table.replace("t", "r");
    const direct = provide(database.url, { table });
    await direct.createSchema();
    await database.query(`CREATE TABLE ${copy} AS SELECT * FROM ${table}`);
    const link = await database.link();
    onTestFinished(() => link.close());
    link.intercept((data) => {
      if (isHolderRead(data)) data[Buffer.from(data).indexOf(table)] = copy.charCodeAt(0);
      return undefined;
    });
    const replicate = async () => {
      await database.query(`DELETE FROM ${copy}`);
      await database.query(`INSERT INTO ${copy} SELECT * FROM ${table}`);
    };
    return { direct, split: provide(link.url, { table }), replicate };
  }

  describe.each([
    ["has the ticket", true],
    ["lacks the ticket", false],
  ])("with a replica that %s", (_, hasTicket) => {
    async function setUp() {
      const { direct, split, replicate } = await splitReads();
      const [producer, worker] = [await locksOf(direct), await locksOf(split)];
      const ticket = await producer.withLock("key", (lock) => createTicket(lock, { ttl: 60_000 }));
      if (hasTicket) await replicate();
      return { producer, worker, ticket, replicate };
    }

    test("a job runs once the replica has caught up", async () => {
      const { worker, ticket, replicate } = await setUp();
      const hasFailed = new Promise((resolve) => worker.on("backendFailed", resolve));
      const running = withTicket(worker, ticket, { retryTtl: 60_000, backendTimeout: 20_000 }, () => "ran");
      await Promise.race([hasFailed, running]);
      await replicate();
      expect(await running).toEqual({ result: "ran" });
    });

    test("a call that never sees its transfer names the replica, and the ticket stays valid", async () => {
      const { producer, worker, ticket } = await setUp();
      await expect(withTicket(worker, ticket, { retryTtl: 60_000 }, () => "ran")).rejects.toMatchObject({
        code: "LOCK_BACKEND",
        message: expect.stringContaining("reads to a replica"),
        noEffect: false,
      });
      const redeem = () => withTicket(producer, ticket, { retryTtl: 60_000 }, () => "ran");
      await expect.poll(redeem, { timeout: 10_000 }).toEqual({ result: "ran" });
    });
  });

  test("a used ticket that the replica still shows is not called corrupt", async () => {
    const { direct, split, replicate } = await splitReads();
    const holder = claim(direct, "key");
    await tryAcquire(holder);
    await holder.transfer?.({ ...lease, toTicket: "id" }, deadlineIn(10_000));
    await replicate();
    await claim(direct, "key").transfer?.({ ...lease, fromTicket: "id" }, deadlineIn(10_000));
    const late = claim(split, "key");
    const resume = async () => late.transfer?.({ ...lease, fromTicket: "id" }, deadlineIn(10_000));
    await expect(resume()).rejects.toMatchObject({ message: expect.stringContaining("replica"), retryable: true });
    await replicate();
    expect(await resume()).toBeUndefined();
  });

  test("a lease that ends between the update and the read is reported as not held", async () => {
    const table = newTable();
    const link = await database.link();
    onTestFinished(() => link.close());
    const holder = claim(provide(link.url, { table }), "key");
    await tryAcquire(holder);
    const endLease = () => database.query(`UPDATE ${table} SET claim = '', expires = 0 WHERE claim = 'ticket/id'`);
    link.intercept((data) => (isHolderRead(data) ? endLease() : undefined));
    expect(await holder.transfer?.({ ...lease, toTicket: "id" }, deadlineIn(10_000))).toBeUndefined();
  });
});
