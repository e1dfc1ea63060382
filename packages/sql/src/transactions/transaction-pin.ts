import { LockConfigError, type Signal } from "@dlock/core";
import { monotonicNow, onAbort, withAnySignal } from "@dlock/core/adapter";
import type { CompanionLeases } from "./companion-leases.js";
import { mustStop, type TransactionWait } from "./lock-attempts.js";
import type { TransactionRunner } from "./transaction-runner.js";

/**
 * The ttl of the lease, within which the transaction must pin it. It also bounds how long a crashed transaction blocks
 * the lock.
 */
export const pinTtlMs = 2_000;
/** Prefixes the claim id of a transaction that got the lock by waiting for the row, and so never had a lease. */
export const rowWaitPrefix = "row/";

/** The leases that one transaction has pinned. */
interface Pins {
  /** For each lease, the last claim that pinned it or is about to. */
  readonly claims: Map<string, string>;
  /** Aborts when another pin is added. */
  added: AbortController;
}

const pins = new WeakMap<object, Pins>();

/**
 * Tracks a transaction's pin on one lease (see `LeasePinning`), across all calls in that transaction. Without this, a
 * second call for the same key would wait for its own transaction.
 */
export class TransactionPin {
  readonly #trx: TransactionRunner;
  readonly #wait: TransactionWait;
  readonly #leases: CompanionLeases;
  readonly #pins: Pins;
  /** The lease's key in `Pins.claims`. It is set once `isHeld` has found the schema. */
  #name = "";
  /** The claim that `isHeld` checked last. */
  #checkedClaim: string | undefined;

  constructor(trx: TransactionRunner, wait: TransactionWait, leases: CompanionLeases) {
    this.#trx = trx;
    this.#wait = wait;
    this.#leases = leases;
    this.#pins = pins.get(trx.outermost) ?? { claims: new Map(), added: new AbortController() };
    pins.set(trx.outermost, this.#pins);
  }

  /** Whether the transaction has pinned a lease for any key. */
  get hasAny(): boolean {
    return this.#pins.claims.size > 0;
  }

  /** The claim that pinned this lease last, or is about to. */
  get claim(): string | undefined {
    return this.#pins.claims.get(this.#name);
  }

  set claim(claim: string | undefined) {
    const { claims, added } = this.#pins;
    if (claim === undefined) {
      claims.delete(this.#name);
    } else {
      claims.set(this.#name, claim);
      this.#pins.added = new AbortController();
      added.abort();
    }
  }

  /** Whether a different call in this transaction may have acquired the lock since the last `isHeld` check. */
  isChangedByOtherCall(ownClaim: string): boolean {
    const { claim } = this;
    return claim !== undefined && claim !== ownClaim && claim !== this.#checkedClaim;
  }

  /** Resolves when the transaction pins another lease, or when the signal aborts. */
  nextPin(signal: Signal): Promise<void> {
    return withAnySignal([signal, this.#pins.added.signal], (any) => new Promise((resolve) => onAbort(any, resolve)));
  }

  /**
   * Whether the transaction already holds the lock. This queries the database, because rolling back to a savepoint
   * undoes pins.
   */
  async isHeld(deadline: number): Promise<boolean> {
    const { key, table } = this.#wait;
    const { family } = this.#trx;
    const schema = await this.#leases.locate(deadline);
    this.#name = JSON.stringify([schema, table, key]);
    const pinnedClaim = this.claim;
    this.#checkedClaim = pinnedClaim;
    if (pinnedClaim === undefined) return false;
    // Some libraries use the same object for consecutive transactions, so the lease may have a new holder by now. Check
    // from outside first, because InnoDB would lock that holder's row even if it does not match.
    const isKnown = family.singleWriter !== undefined || pinnedClaim.startsWith(rowWaitPrefix);
    if (!isKnown && (await this.#leases.provider.lastAcquisition(key, deadline))?.claim !== pinnedClaim) return false;
    if (mustStop(this.#wait, deadline)) return false;
    await this.#trx.checkPermissions(schema, table, key);
    if (family.singleWriter !== undefined) return this.pin(schema, pinnedClaim);
    // Use SKIP LOCKED, because an UPDATE would block if another transaction has the row.
    const sql = `SELECT 1 AS pinned FROM ${this.#trx.tableIn(schema, table)} WHERE ${this.#pinCondition} FOR UPDATE SKIP LOCKED`;
    const isOurs = await this.#matchesLease(sql, [family.stored(key), pinnedClaim, pinnedClaim]);
    // Ignore the result: some connections do not count a row that an UPDATE leaves unchanged.
    if (isOurs) await this.pin(schema, pinnedClaim);
    return isOurs;
  }

  /**
   * Pins the lease by releasing it in the transaction, uncommitted. Resolves with false if the claim had already lost
   * the lease. It is idempotent, because a pinned row keeps the claim id in its `owner` column.
   */
  async pin(schema: string, claim: string): Promise<boolean> {
    const trx = this.#trx;
    const table = trx.tableIn(schema, this.#wait.table);
    await trx.family.singleWriter?.takeWriteLock(
      await trx.client.acquireConnection(),
      table,
      monotonicNow() + pinTtlMs / 2,
    );
    const sql = `UPDATE ${table} SET claim = ${trx.family.empty}, owner = ?, expires = 0
WHERE ${this.#pinCondition}`;
    const pinned = await this.#matchesLease(sql, [claim, trx.family.stored(this.#wait.key), claim, claim]);
    if (pinned) await notify(trx, this.#wait);
    return pinned;
  }

  /** An SQL condition that matches the key's lease if the claim holds it or has already pinned it. */
  get #pinCondition(): string {
    const { family } = this.#trx;
    return `${family.quote("key")} = ? AND (claim = ? OR (claim = ${family.empty} AND owner = ?))`;
  }

  /**
   * Whether the statement found or updated the lease. Rejects with `LockConfigError` if the transaction's snapshot is
   * too old.
   */
  async #matchesLease(sql: string, bindings: readonly unknown[]): Promise<boolean> {
    try {
      return (await this.#trx.count(sql, bindings)) === 1;
    } catch (error) {
      throw this.#trx.family.isBehindSnapshot(error) ? staleSnapshotError(this.#wait.key, error) : error;
    }
  }
}

/** Queues a NOTIFY for the commit that frees the lock. Waiters that rely on notifications poll only rarely. */
export async function notify(trx: TransactionRunner, { key, table }: TransactionWait): Promise<void> {
  const { family, locks } = trx;
  if (family.notify !== undefined && locks?.settings.notify) {
    await trx.count(family.notify, [table, family.stored(key)]);
  }
}

export function staleSnapshotError(key: string, cause?: unknown): LockConfigError {
  const accepted = "a transaction that takes a single lock before its first read, or a transaction at READ COMMITTED";
  const message =
    "The transaction reads a snapshot from before the lock was acquired. Take a single lock before the first read, or use READ COMMITTED.";
  return new LockConfigError("trx", "a snapshot", accepted, key, cause, message);
}
