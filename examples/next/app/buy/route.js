import { setTimeout as sleep } from "node:timers/promises";
import { isLockError } from "@dlock/core";
import { getLocks } from "../../locks.js";

/** Stands in for a row in a database. */
let stock = 10;

/** Sells one unit. If the client disconnects, the request stops waiting for the lock. */
export async function POST(request) {
  const locks = await getLocks();
  try {
    return await locks.withLock("stock:42", { waitTimeout: 2_000, signal: request.signal }, async () => {
      const left = stock;
      await sleep(5);
      if (left === 0) return new Response("sold out\n", { status: 409 });
      stock = left - 1;
      return new Response(`bought, ${stock} left\n`);
    });
  } catch (error) {
    // The lock was lost, but the sale completed. A retry would sell a second unit.
    if (isLockError(error) && "result" in error) return error.result;
    if (isLockError(error) || request.signal.aborted) return new Response("try again\n", { status: 503 });
    throw error;
  }
}
