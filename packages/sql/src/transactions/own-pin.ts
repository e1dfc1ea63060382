import { LockConfigError, type Signal } from "@dlock/core";
import { monotonicNow, onAbort, withAnySignal } from "@dlock/core/adapter";
import type { CompanionLeases } from "./companion-leases.js";
import { isOver, type TransactionWait } from "./lock-attempts.js";
import type { TransactionRunner } from "./transaction-runner.js";

/** ms in which the transaction has to pin its lease. For as long, nobody can have a lock that a dead transaction had pinned. */
export const pinTtl = 2_000;
/** With this begins what stands for the claim of a transaction that has waited for the row: it had no lease. */
export const waited = "row/";

/** The pins of one transaction. */
interface Pins {
  /** The last claim of each lease that it has pinned, or is about to pin. */
  readonly claims: Map<string, string>;
  /** Aborts when there is a further one. */
  added: AbortController;
}

const pins = new WeakMap<object, Pins>();

/** The pin that a transaction has on one lease, by this call or by another. A transaction that has pinned the lease must not wait for itself. */
export class OwnPin {
  readonly #trx: TransactionRunner;
  readonly #wait: TransactionWait;
  readonly #leases: CompanionLeases;
  readonly #pins: Pins;
  /** The name of the lease among the pins; known once `holds` has found the schema. */
  #name = "";
  /** The claim that `holds` looked at last. */
  #seen: string | undefined;

  constructor(trx: TransactionRunner, wait: TransactionWait, leases: CompanionLeases) {
    this.#trx = trx;
    this.#wait = wait;
    this.#leases = leases;
    this.#pins = pins.get(trx.outermost) ?? { claims: new Map(), added: new AbortController() };
    pins.set(trx.outermost, this.#pins);
  }

  /** True if the transaction has pinned any lease, also that of another key. */
  get hasAny(): boolean {
    return this.#pins.claims.size > 0;
  }

  /** The claim that has pinned the lease last, or is about to. */
  get claim(): string | undefined {
    return this.#pins.claims.get(this.#name);
  }

  set claim(claim: string | undefined) {
    const { claims, added } = this.#pins;
    if (claim === undefined) claims.delete(this.#name);
    else {
      claims.set(this.#name, claim);
      this.#pins.added = new AbortController();
      added.abort();
    }
  }

  /** True if another call in the transaction than the one with this claim may have taken the lock since `holds` looked. */
  isNewTo(own: string): boolean {
    const { claim } = this;
    return claim !== undefined && claim !== own && claim !== this.#seen;
  }

  /** Resolves when the transaction pins a further lease, or when the signal aborts. */
  next(signal: Signal): Promise<void> {
    return withAnySignal([signal, this.#pins.added.signal], (any) => new Promise((resolve) => onAbort(any, resolve)));
  }

  /** Resolves with true if the transaction has the lock already. It asks, because a savepoint that was rolled back has undone its pins. */
  async holds(deadline: number): Promise<boolean> {
    const { key, table } = this.#wait;
    const { family } = this.#trx;
    const schema = await this.#leases.locate(deadline);
    this.#name = JSON.stringify([schema, table, key]);
    const before = (this.#seen = this.claim);
    if (before === undefined) return false;
    // Some libraries do not tell one transaction from the next, so the lease may be somebody else's by now. InnoDB would lock his row all the same.
    const isKnown = family.soleWriter !== undefined || before.startsWith(waited);
    if (!isKnown && (await this.#leases.provider.last(key, deadline))?.claim !== before) return false;
    if (isOver(this.#wait, deadline)) return false;
    await this.#trx.checkRights(schema, table, key);
    if (family.soleWriter !== undefined) return this.pin(schema, before);
    // An update would wait for that other holder.
    const sql = `SELECT 1 AS pinned FROM ${this.#trx.tableIn(schema, table)} WHERE ${this.#pinnable} FOR UPDATE SKIP LOCKED`;
    const isOurs = await this.#finds(sql, [family.stored(key), before, before]);
    // Whatever it counts: some connections do not count a row that the update leaves as it is.
    if (isOurs) await this.pin(schema, before);
    return isOurs;
  }

  /**
   * Gives the lease up in the transaction, uncommitted. Resolves with false if the lease had ended before. A lease that is pinned already
   * stays so: its claim stands in `owner` then.
   */
  async pin(schema: string, claim: string): Promise<boolean> {
    const trx = this.#trx;
    const table = trx.tableIn(schema, this.#wait.table);
    await trx.family.soleWriter?.become(await trx.client.acquireConnection(), table, monotonicNow() + pinTtl / 2);
    const sql = `UPDATE ${table} SET claim = ${trx.family.empty}, owner = ?, expires = 0
WHERE ${this.#pinnable}`;
    const pinned = await this.#finds(sql, [claim, trx.family.stored(this.#wait.key), claim, claim]);
    if (pinned) await notify(trx, this.#wait);
    return pinned;
  }

  /** A condition that is true of the lease of a key if it is the claim's, or if the claim has pinned it. */
  get #pinnable(): string {
    const { family } = this.#trx;
    return `${family.quote("key")} = ? AND (claim = ? OR (claim = ${family.empty} AND owner = ?))`;
  }

  /** Resolves with true if a statement finds or writes the lease. Rejects with `LockConfigError` where the transaction sees an older state. */
  async #finds(sql: string, bindings: readonly unknown[]): Promise<boolean> {
    try {
      return (await this.#trx.count(sql, bindings)) === 1;
    } catch (error) {
      throw this.#trx.family.isBehindSnapshot(error) ? tooLate(this.#wait.key, error) : error;
    }
  }
}

/** The commit frees the lock, and those who wait for a notification hardly look by themselves. */
export async function notify(trx: TransactionRunner, { key, table }: TransactionWait): Promise<void> {
  const { family, locks } = trx;
  if (family.notify !== undefined && locks?.settings.notify) {
    await trx.count(family.notify, [table, family.stored(key)]);
  }
}

export function tooLate(key: string, cause?: unknown): LockConfigError {
  const accepted =
    "a transaction that takes its lock, a single one, before it reads, or one at READ COMMITTED: this one goes on seeing what was there before";
  return new LockConfigError("trx", "a snapshot", accepted, key, cause);
}
