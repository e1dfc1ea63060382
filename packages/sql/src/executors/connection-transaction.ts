// A library's savepoints, and the objects that it derives from a transaction, all lead to one connection of the driver.
// So the connection identifies the transaction best.
import type { SqlExecutor } from "../families/contract/sql-executor.js";
import { trackerOf } from "./pg-tracker.js";

interface Mysql2Connection {
  /** A promise wrapper keeps the connection here. Each call of `promise()` creates another wrapper. */
  readonly connection?: Mysql2Connection;
  /** When the connection last returned to its pool. This member is undocumented, and mysql2 2 lacks it. */
  readonly lastActiveTime?: number;
}

/** One use of a mysql2 connection. mysql2 does not report when a transaction ends, so it may span several of them. */
export class Checkout {
  readonly since: number | undefined;

  constructor(since: number | undefined) {
    this.since = since;
  }
}

const checkouts = new WeakMap<Mysql2Connection, Checkout>();

/** Returns the object that stands for the open transaction on a driver's connection, if the driver allows that. */
export function transactionOn(connection: unknown, dialect: SqlExecutor["dialect"]): object | undefined {
  if (dialect === "postgres") return trackerOf(connection)?.current;
  if (typeof connection !== "object" || connection === null) return undefined;
  const core = (connection as Mysql2Connection).connection ?? (connection as Mysql2Connection);
  const last = checkouts.get(core);
  if (last === undefined || last.since !== core.lastActiveTime) checkouts.set(core, new Checkout(core.lastActiveTime));
  return checkouts.get(core);
}

/** Call this when the server reports that a mysql2 connection is outside a transaction. */
export function endCheckout(connection: object): void {
  checkouts.delete(connection);
}
