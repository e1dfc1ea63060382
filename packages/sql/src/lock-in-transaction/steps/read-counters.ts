// MySQL cannot be asked whether a transaction has a snapshot. The session's status counters, which need no privilege, can
// prove that it has none: it had used no table at some point, and only dlock has sent a SELECT since. They also
// show that a connection has gone on to another transaction.
import type { TransactionRunner } from "../../executors/transaction-runner.js";
import { transactionState } from "./state.js";

const readCounters = `SHOW SESSION STATUS WHERE Variable_name LIKE 'Com_show%'
  OR Variable_name IN ('Handler_savepoint', 'Com_savepoint', 'Com_select', 'Com_ha_read', 'Com_checksum',
    'Com_begin', 'Com_commit', 'Com_rollback')`;
/** The counters of statements that can create a snapshot. A write cannot, and a SELECT in its trigger is counted. */
const mayRead = /^Com_(?!savepoint$|show_(?:status|variables|warnings)$)/;
/** A concurrent call that keeps polling overlaps with every reading. */
const maxReadings = 8;

/** A counter that the server lacks is NaN, which equals nothing. */
interface Counters {
  /** The statements that may have created a snapshot, without dlock's own. */
  readonly reads: number;
  readonly savepoints: number;
  /** Each SAVEPOINT adds the number of storage engines that its transaction has used. */
  readonly engines: number;
  readonly statusQueries: number;
  /** The statements that begin or end a transaction. Savepoints have counters of their own. */
  readonly boundaries: number;
}

/** It is `unobservable` if a proxy answers from another session, or if the library cannot send a SAVEPOINT. */
export type SnapshotState = "none" | "possible" | "unobservable";

/** Call this before dlock uses a table in the transaction. It sends nothing more once `isStopped` returns true. */
export function observeSnapshot(trx: TransactionRunner, isStopped: () => boolean): Promise<SnapshotState> {
  const state = transactionState(trx);
  const observe = async (): Promise<SnapshotState> => {
    if (isStopped()) return "possible";
    const before = await settledCountersOf(trx, isStopped);
    if (Number.isNaN(before.reads)) return "unobservable";
    if (before.reads === state.readsWithoutSnapshot) return "none";
    // No ROLLBACK TO follows, which would undo what a parallel branch of the transaction has written meanwhile.
    if (!isStopped()) await trx.trySavepoint();
    if (isStopped()) return "possible";
    const after = await countersOf(trx);
    const isOwnSession = after.savepoints > before.savepoints && after.statusQueries === before.statusQueries + 1;
    if (!isOwnSession) return "unobservable";
    if (after.engines !== before.engines || after.reads !== before.reads) return "possible";
    state.readsWithoutSnapshot = after.reads;
    return "none";
  };
  return inTurn(trx, observe);
}

/** Whether a transaction for which `observeSnapshot` found no snapshot still has none. */
export function isStillWithoutSnapshot(trx: TransactionRunner, isStopped: () => boolean): Promise<boolean> {
  const state = transactionState(trx);
  const check = async (): Promise<boolean> =>
    !isStopped() && (await settledCountersOf(trx, isStopped)).reads === state.readsWithoutSnapshot;
  return inTurn(trx, check);
}

/** Forgets the keys of earlier calls if the session has begun or ended a transaction since the last reading. */
export function forgetKeysIfEnded(trx: TransactionRunner, isStopped: () => boolean): Promise<void> {
  const state = transactionState(trx);
  const check = async (): Promise<void> => {
    if (isStopped()) return;
    const before = state.lastReading;
    const after = await countersOf(trx);
    // If a proxy answers from another session, the transaction must keep its keys, or it would wait for itself.
    const isOwnSession = before !== undefined && after.statusQueries === before.statusQueries + 1;
    if (isOwnSession && after.boundaries > before.boundaries) state.forgetKeys();
  };
  return inTurn(trx, check);
}

/** Concurrent calls take turns, or they would count each other's status queries. */
function inTurn<Result>(trx: TransactionRunner, step: () => Promise<Result>): Promise<Result> {
  const state = transactionState(trx);
  const result = state.lastObservation.then(step, step);
  state.lastObservation = result;
  return result;
}

/**
 * Prisma runs and answers concurrent statements in any order, so another call's SELECT that overlaps with the status
 * query can look like a read of the application. Such a reading is repeated.
 */
async function settledCountersOf(trx: TransactionRunner, isStopped: () => boolean): Promise<Counters> {
  const { ownSelects } = trx;
  for (let readings = 1; ; readings++) {
    const doneBefore = ownSelects.done;
    const counters = await countersOf(trx);
    if (counters.reads === transactionState(trx).readsWithoutSnapshot) return counters;
    const hasOverlapped = ownSelects.unanswered > 0 || ownSelects.done !== doneBefore;
    if (!hasOverlapped || readings === maxReadings || isStopped()) return counters;
  }
}

async function countersOf(trx: TransactionRunner): Promise<Counters> {
  const rows = (await trx.rows(readCounters, [])).map((row) => Object.values(row));
  const counters = new Map(rows.map(([name, value]) => [String(name), Number(String(value))]));
  let reads = counters.has("Com_select") ? -trx.ownSelects.done : Number.NaN;
  for (const [name, value] of counters) if (mayRead.test(name)) reads += value;
  const countOf = (name: string): number => Number(counters.get(name));
  const reading = {
    reads,
    savepoints: countOf("Com_savepoint"),
    engines: countOf("Handler_savepoint"),
    statusQueries: countOf("Com_show_status"),
    boundaries: countOf("Com_begin") + countOf("Com_commit") + countOf("Com_rollback"),
  };
  transactionState(trx).lastReading = reading;
  return reading;
}
