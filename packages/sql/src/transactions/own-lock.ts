import { LockConfigError } from "@dlock/core";
import { monotonicNow } from "@dlock/core/adapter";
import type { OwnLock } from "../families/contract/statements/own-lock.js";
import { isReaderGroup } from "../lock/leases/holder-group.js";
import { corruptRow } from "../families/tables/corrupt-row.js";
import { pauses, type TransactionWait, tryUntilTaken } from "./lock-attempts.js";
import type { TransactionRunner } from "./transaction-runner.js";

/** ms of the first wait in the server. Each lasts twice as long as the one before: a call that is given up leaves one behind. */
const firstWait = 200;

/**
 * Takes a lock on the transaction's own connection, where it also waits: an application may have no other one left. Resolves with false where the lock
 * has to be taken in another way: `find` (by a deadline, monotonic ms) resolved with none, the server cannot wait for the transaction, or readers have
 * the lock, who have to hear of whoever waits.
 */
export async function takeOwnLock(
  trx: TransactionRunner,
  wait: TransactionWait,
  find: (deadline: number) => Promise<OwnLock | undefined>,
): Promise<boolean> {
  const { key, table, waitTimeout, signal } = wait;
  let lock: OwnLock | undefined;
  let isPossible = true;
  let enough = firstWait;
  const attempt = async (deadline: number) => {
    lock ??= await find(deadline);
    isPossible = lock !== undefined;
    if (lock === undefined) return true;
    const { take, names, prepare, wait: waiting } = lock;
    // Nothing may be sent once the call is over: the connection may have another transaction by then.
    const isTaken = async () => !signal?.aborted && (await trx.count(take, names)) > 0;
    if (await isTaken()) return true;
    const rest = waitTimeout === 0 ? 1 : Math.ceil(deadline - monotonicNow());
    if (signal?.aborted || rest <= 0) return false;
    const [name = "", gate = ""] = names;
    const [seen] = await trx.rows(prepare, [name, gate, String(rest), String(enough)]);
    const { holder, odd } = seen ?? {};
    if (odd === "version" || odd === "expires") throw corruptRow(table, key, odd);
    isPossible = seen !== undefined && !isReaderGroup(String(holder));
    if (!isPossible) return true;
    if (signal?.aborted) return false;
    enough *= 2;
    await trx.count(waiting);
    return isTaken();
  };
  await tryUntilTaken(wait, attempt, async () => {});
  return isPossible;
}

/** Takes a lock that can be had in no other way than on the transaction's own connection: where the server cannot wait, it asks again and again. */
export async function lockOnOwn(
  trx: TransactionRunner,
  wait: TransactionWait,
  find: (deadline: number) => Promise<OwnLock>,
): Promise<void> {
  let lock: OwnLock | undefined;
  const check = async (deadline: number) => {
    const level = await trx.strictIsolation();
    if (level === undefined) return (lock = await find(deadline));
    throw new LockConfigError("trx", level, "a transaction at READ COMMITTED, as this strategy waits inside of it");
  };
  if (await takeOwnLock(trx, wait, check)) return;
  await tryUntilTaken(wait, async () => lock !== undefined && (await trx.count(lock.take, lock.names)) > 0, pauses());
}

/** The strategy `advisory` in a transaction: the lock that its holders take, taken until the transaction ends. */
export async function lockAdvisory(trx: TransactionRunner, wait: TransactionWait): Promise<void> {
  const { own } = trx.family;
  const id = trx.server?.advisoryLocks.idOf(wait.table, wait.key);
  if (own !== undefined && id !== undefined) return lockOnOwn(trx, wait, async () => own.number(id));
  const accepted =
    "another one: MySQL and MariaDB free what GET_LOCK took with the connection, not with the transaction";
  throw new LockConfigError("strategy", "advisory", accepted, wait.key);
}
