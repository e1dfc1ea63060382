import { createLocks } from "@dlock/core";
import { isSelected, startPostgres } from "@dlock/testbed";
import pg from "pg";
import { describe, expect, onTestFinished, test } from "vitest";
import { blocksOf, expectNoWarnings, importCode } from "./import-block.js";

const [schema = ""] = blocksOf("performance.md", "Hot keys", "sql");
const code = blocksOf("performance.md", "Hot keys").find((block) => block.includes("withAnyStripe")) ?? "";

type Shop = { buy: (item: number, buyer: string) => Promise<boolean> };

async function openShops(strategy: string) {
  const postgres = await startPostgres();
  onTestFinished(() => postgres.stop());
  const pool = new pg.Pool({ connectionString: postgres.url }).on("error", () => {});
  onTestFinished(() => pool.end());
  await pool.query(schema);
  const counts = { locks: 0 };
  async function open() {
    const locks = await createLocks(`${postgres.url}?strategy=${strategy}`);
    onTestFinished(() => locks.close());
    locks.on("released", () => void (counts.locks += 1));
    return { locks, ...(await importCode<Shop>(code, { locks, pool })) };
  }
  const shops = [await open(), await open()] as const;
  const rush = async (name: string, size: number): Promise<string[]> => {
    const buyers = Array.from({ length: size }, (_, index) => `${name} ${index}`);
    const answers = await Promise.all(buyers.map((buyer, index) => shops[index % 2]!.buy(42, buyer)));
    return buyers.filter((_, index) => answers[index]).toSorted();
  };
  const stored = async () => ({
    buyers: (await pool.query("SELECT buyer FROM sale")).rows.map(({ buyer }) => buyer as string).toSorted(),
    units: (await pool.query("SELECT sum(units)::int FROM segment")).rows[0].sum as number,
  });
  return { pool, shops, counts, rush, stored };
}

describe.runIf(isSelected("postgres"))("the segmented stock of the manual", () => {
  test.each(["version", "for-update"])("sells exactly the stock, and then a restock, with %s", async (strategy) => {
    const { pool, counts, rush, stored } = await openShops(strategy);
    const buyers = await rush("early", 400);
    expect(buyers).toHaveLength(200);
    expect(await stored()).toEqual({ buyers, units: 0 });
    // Without the read of the total, each of the 200 buyers that get nothing would lock all ten stripes.
    expect(counts.locks).toSatisfy((locks: number) => locks >= 200 && locks < 2_000);
    await pool.query("UPDATE segment SET units = 5 WHERE stripe = 7");
    expect(await rush("late", 20)).toHaveLength(5);
    expect((await stored()).units).toBe(0);
  });

  test("keeps the unit if the sale cannot be recorded", async () => {
    const { pool, shops, stored } = await openShops("version");
    expectNoWarnings(shops[0].locks);
    await pool.query("ALTER TABLE sale ADD CHECK (buyer <> 'banned')");
    await expect(shops[0].buy(42, "banned")).rejects.toMatchObject({ code: "23514" });
    expect(await stored()).toEqual({ buyers: [], units: 200 });
    expect(await shops[0].buy(42, "welcome")).toBe(true);
  });

  test("rolls a sale back if its stripe is lost before the COMMIT", async () => {
    const { pool, shops, stored } = await openShops("version");
    const [{ locks, buy }] = shops;
    const stripe = new Promise<string>((resolve) => locks.on("acquired", ({ key }) => resolve(key)));
    const blocker = await pool.connect();
    onTestFinished(() => blocker.release());
    await blocker.query("BEGIN; LOCK TABLE sale");
    const outcome = buy(42, "slow").catch((error: unknown) => error);
    const blocked = "SELECT FROM pg_locks WHERE relation = 'sale'::regclass AND NOT granted";
    await expect.poll(async () => (await pool.query(blocked)).rowCount, { timeout: 10_000 }).toBe(1);
    await locks.forceRelease(await stripe, { any: true, grace: 0 });
    await blocker.query("COMMIT");
    expect(await outcome).toMatchObject({ code: "LOCK_LOST", transactionOutcome: "rolled-back" });
    expect(await stored()).toEqual({ buyers: [], units: 200 });
  });
});
