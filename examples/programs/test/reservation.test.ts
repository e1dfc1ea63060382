import { createLocks } from "@dlock/core";
import { isSelected, startPostgres, startRedis } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";
import { blocksOf } from "./import-block.js";
import { startInstance } from "./instance.js";

const [code = ""] = blocksOf("recipes/reservation.md", "# Reservation");

async function openShop() {
  const [postgres, redis] = await Promise.all([startPostgres(), startRedis()]);
  onTestFinished(async () => void (await Promise.all([postgres.stop(), redis.stop()])));
  await postgres.query("CREATE TABLE seat (id int PRIMARY KEY, buyer text, fence bigint)");
  await postgres.query("INSERT INTO seat SELECT generate_series(1, 12)");
  const link = await postgres.link();
  const prelude = `
    import { createLocks } from "@dlock/core";
    import pg from "pg";
    const locks = await createLocks(${JSON.stringify(redis.url)});
    const pool = new pg.Pool({ connectionString: ${JSON.stringify(link.url)} });`;
  const [a, b, c] = [startInstance(prelude, code), startInstance(prelude, code), startInstance(prelude, code)];
  const locks = await createLocks(redis.url);
  onTestFinished(() => locks.close());
  const buyers = async () => (await postgres.query("SELECT buyer FROM seat ORDER BY id")).map(({ buyer }) => buyer);
  const heldKeys = async () => {
    const keys: string[] = [];
    for await (const { key } of locks.list()) keys.push(key);
    return keys.toSorted();
  };
  return { a, b, c, link, locks, buyers, heldKeys };
}

describe.runIf(isSelected("postgres") && isSelected("redis"))("the reservation recipe of the manual", () => {
  test("reserves in one process and books in another, and a refused buyer holds nothing", async () => {
    const { a, b, c, buyers, heldKeys } = await openShop();
    expect(await Promise.all([a('reserve("ada", [3, 2])'), b('reserve("ada", [3, 2])')])).toEqual([true, true]);
    expect(await b('reserve("grace", [1, 2])')).toBe(false);
    expect(await heldKeys()).toEqual(["seat:2", "seat:3"]);
    expect(await b('book("grace", [1, 2])')).toBe(false);
    expect(await c('book("ada", [3, 2])')).toBe(true);
    expect(await b('reserve("grace", [1, 2])')).toBe(false);
    expect(await heldKeys()).toEqual([]);
    expect((await buyers()).slice(0, 4)).toEqual([null, "ada", "ada", null]);
  });

  test("gives each of many racing buyers all of their seats or none", async () => {
    const { a, b, c, buyers } = await openShop();
    const instances = [a, b, c];
    const orders = Array.from({ length: 12 }, (_, index) => [((index + 1) % 12) + 1, index + 1]);
    const booked = await Promise.all(
      orders.map(async (seats, index) => {
        const order = `"${index}", [${seats.join()}]`;
        return (await instances[index % 3]!(`reserve(${order})`)) && instances[(index + 1) % 3]!(`book(${order})`);
      }),
    );
    const sold = await buyers();
    const seatCounts = orders.map((_, index) => sold.filter((buyer) => buyer === String(index)).length);
    expect(seatCounts).toEqual(booked.map((isBooked) => (isBooked ? 2 : 0)));
    expect(booked).toContain(true);
  });

  test.for(["BEGIN", "COMMIT"])("can repeat a booking whose connection broke at its %s", async (statement) => {
    const { a, link, buyers, heldKeys } = await openShop();
    await a('reserve("ada", [1, 2])');
    const cut = link.cutAnswer(new RegExp(statement));
    await expect(a('book("ada", [1, 2])')).rejects.toThrow(/Connection terminated|ECONNRESET/);
    await cut;
    expect(await a('book("ada", [1, 2])')).toBe(true);
    expect((await buyers()).slice(0, 2)).toEqual(["ada", "ada"]);
    expect(await heldKeys()).toEqual([]);
  });

  test("books nothing if a seat goes to another buyer just before the write", async () => {
    const { a, b, locks, buyers } = await openShop();
    await a('reserve("ada", [1, 2])');
    // The booking stops after it has read its tokens.
    await a(`{
      const connect = pool.connect.bind(pool);
      pool.connect = () => new Promise((resolve) => (globalThis.resume = resolve)).then(() => connect());
      undefined;
    }`);
    const booking = a('book("ada", [1, 2])');
    await expect.poll(() => a("globalThis.resume !== undefined")).toBe(true);
    await locks.forceRelease("seat:2", { any: true, grace: 0 });
    expect(await b('reserve("grace", [2])')).toBe(true);
    await a("globalThis.resume()");
    expect(await booking).toBe(false);
    expect(await b('book("grace", [2])')).toBe(true);
    expect((await buyers()).slice(0, 2)).toEqual([null, "grace"]);
  });
});
