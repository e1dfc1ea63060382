import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

interface Stock {
  left: number;
  /** The fencing token of the most recent write. */
  token: string;
}

const fileOf = (folder: string) => join(folder, "stock.json");

/** Creates the stock file, unless another process already has. */
export async function stockUp(folder: string, left: number): Promise<void> {
  const stock: Stock = { left, token: "0" };
  await writeFile(fileOf(folder), JSON.stringify(stock), { flag: "wx" }).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "EEXIST") throw error;
  });
}

/**
 * Sells one unit, or resolves with false if the stock is empty. This is a read-modify-write, so without a lock two
 * buyers would get the same unit.
 */
export async function sell(folder: string, token: bigint): Promise<boolean> {
  const stock = JSON.parse(await readFile(fileOf(folder), "utf8")) as Stock;
  if (token <= BigInt(stock.token)) throw new Error(`Stale lock holder: token ${token} is not above ${stock.token}.`);
  await sleep(1);
  const sold = stock.left > 0;
  await writeFile(fileOf(folder), JSON.stringify({ left: stock.left - Number(sold), token: String(token) }));
  return sold;
}
