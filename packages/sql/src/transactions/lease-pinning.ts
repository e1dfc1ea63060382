import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import { type FencingToken, LockBackendError, type Signal } from "@dlock/core";
import { delay, type LeaseClaim } from "@dlock/core/adapter";
import { inTransaction } from "../families/contract/statements/queue.js";
import { clusterNode } from "./cluster-node.js";
import type { CompanionLeases } from "./companion-leases.js";
import { isOver, pauses, type TransactionWait } from "./lock-attempts.js";
import { type OwnPin, pinTtl, tooLate, waited } from "./own-pin.js";
import { isRolledBack } from "./rollback-watch.js";
import { RowWait } from "./row-wait.js";
import type { TransactionRunner } from "./transaction-runner.js";

/** ms of the lease where several servers accept writes: the others learn only by the lease that a transaction has the lock, until its COMMIT. */
const clusterTtl = 10_000;

/**
 * Takes an ordinary lease on another connection. The transaction then pins it: it gives the lease up, uncommitted, so that the row stays locked
 * and keeps everybody out until the transaction ends, however long the lease. To lock the row of a lease that others hold would be wrong: they
 * could not renew it, and InnoDB never lets go of it. Deadlines are monotonic ms.
 */
export class LeasePinning {
  readonly #trx: TransactionRunner;
  readonly #wait: TransactionWait;
  readonly #leases: CompanionLeases;
  readonly #ownPin: OwnPin;
  readonly #id: string = randomUUID();
  readonly #claim: LeaseClaim;
  readonly #rowWait: RowWait;
  readonly #pause = pauses();
  /** The last attempt. It resolves with the way in which the transaction got the lock: by the lease of this claim, or without it. */
  #attempt: Promise<"pinned" | "without lease" | undefined> = Promise.resolve(undefined);
  #hasLookedAtPin = false;
  #hasRights = false;
  /** Where several servers accept writes: a condition that is true on that of the transaction. */
  #here: string | undefined;
  /** The version of the row at the last look, if another transaction had locked it. */
  #lockedVersion: string | undefined;

  constructor(trx: TransactionRunner, wait: TransactionWait, leases: CompanionLeases, ownPin: OwnPin) {
    this.#trx = trx;
    this.#wait = wait;
    this.#leases = leases;
    this.#ownPin = ownPin;
    const owner = `${hostname()}:${process.pid} ${inTransaction}`;
    const request = { key: wait.key, id: this.#id, owner, ttl: pinTtl, limit: 1, join: true };
    this.#claim = leases.provider.claimOutsideQueue({ ...request, mode: "exclusive" });
    this.#rowWait = new RowWait(trx, wait);
  }

  /** Resolves with true if the transaction has the lock now. */
  async tryAcquire(deadline: number): Promise<boolean> {
    this.#attempt = this.#try(deadline);
    return (await this.#attempt) !== undefined;
  }

  /** Resolves when another attempt may succeed, and when the signal aborts. */
  async waitTurn(signal: Signal): Promise<void> {
    if (this.#isPinnedByOther) return;
    await Promise.race([this.#claim.waitTurn?.(signal) ?? this.#pause(signal), this.#ownPin.next(signal)]);
  }

  /** Gives the claim up when the transaction does not need it any more. */
  async leave(): Promise<void> {
    const isPinned = (await this.#attempt.catch(() => undefined)) === "pinned";
    const { ended } = this.#trx;
    // A commit frees the lock. After a rollback the lease is there again, and nobody renews it.
    if (isPinned) await ended?.catch(() => {});
    const isTold = !isPinned || ended !== undefined;
    if (isTold || (await isRolledBack(this.#leases.provider, this.#wait.key, this.#id, this.#ttl, this.#here)))
    // A lease that cannot be freed now ends by itself.
    {
      await this.#claim.release().catch(() => {});
    }
  }

  get #ttl(): number {
    return this.#here === undefined ? pinTtl : clusterTtl;
  }

  get #isPinnedByOther(): boolean {
    return this.#ownPin.isNewTo(this.#id);
  }

  async #try(deadline: number): Promise<"pinned" | "without lease" | undefined> {
    const ownPin = this.#ownPin;
    // Each time: an earlier look may have failed.
    const mayHold = !this.#hasLookedAtPin || (ownPin.claim !== undefined && ownPin.claim !== this.#id);
    if (mayHold && (await ownPin.holds(deadline))) return "without lease";
    this.#hasLookedAtPin = true;
    const schema = await this.#leases.locate(deadline);
    const token = await this.#takeLease(deadline);
    if (token !== undefined) return (await this.#pinLease(token, schema, deadline)) ? "pinned" : undefined;
    const holds = this.#isPinnedByOther
      ? await ownPin.holds(deadline)
      : this.#rowWait.isDue && (await this.#isRowLocked(deadline)) && (await this.#waitForRow(schema));
    return holds ? "without lease" : undefined;
  }

  /** Waits no longer for the answer than until another call in the same transaction may have taken the lock. */
  #takeLease(deadline: number): Promise<FencingToken | undefined> {
    const answer = this.#claim.tryAcquire(deadline);
    const over = new AbortController();
    const elsewhere = async () => {
      while (!this.#isPinnedByOther && !over.signal.aborted) await this.#ownPin.next(over.signal);
      return undefined;
    };
    // Nobody may be waiting for it any more. The release of the claim undoes what it took.
    answer.catch(() => {});
    return Promise.race([answer, elsewhere()]).finally(() => over.abort());
  }

  /** Pins the lease. If it has ended before, takes it again for as long as it is free. */
  async #pinLease(token: FencingToken, schema: string, deadline: number): Promise<boolean> {
    if (isOver(this.#wait, deadline)) return false;
    const pinning = this.#pinOnce(schema, deadline);
    if (await (this.#trx.family.soleWriter === undefined ? this.#keptAlive(pinning, deadline) : pinning)) return true;
    if (isOver(this.#wait, deadline)) return false;
    this.#ownPin.claim = undefined;
    const next = await this.#claim.tryAcquire(deadline);
    // The row is as it was, and yet the transaction does not find it.
    if (next === token) throw tooLate(this.#wait.key);
    return next !== undefined && this.#pinLease(next, schema, deadline);
  }

  async #pinOnce(schema: string, deadline: number): Promise<boolean> {
    this.#here = await clusterNode(this.#trx);
    if (this.#here !== undefined) await this.#claim.renew(clusterTtl);
    if (isOver(this.#wait, deadline)) return false;
    // Before the statement is sent: if its answer comes too late, the next call must not have the transaction wait for itself.
    this.#ownPin.claim = this.#id;
    // Not before the lease is taken: above READ COMMITTED the transaction goes on seeing what its first statement saw.
    if (!this.#hasRights) await this.#trx.checkRights(schema, this.#wait.table, this.#wait.key);
    this.#hasRights = true;
    return this.#ownPin.pin(schema, this.#id);
  }

  /**
   * Renews the lease until the transaction has pinned it, or until the wait is over. The connection of the transaction may be busy for longer
   * than the lease lasts, and the update would then lock the row of the next holder.
   */
  #keptAlive(pinning: Promise<boolean>, deadline: number): Promise<boolean> {
    const over = new AbortController();
    const renew = async () => {
      while (!isOver(this.#wait, deadline)) {
        await delay(pinTtl / 4, { background: true, signal: over.signal });
        if (over.signal.aborted) return;
        // The next one may succeed; without any, the lease ends as it would without this.
        await this.#claim.renew(this.#ttl).catch(() => {});
      }
    };
    void renew();
    return pinning.finally(() => over.abort());
  }

  /** Resolves with true if a transaction has the lock, and had it at the last look: the lease is over, and its row locked. */
  async #isRowLocked(deadline: number): Promise<boolean> {
    const { provider } = this.#leases;
    const { key } = this.#wait;
    const before = this.#lockedVersion;
    this.#lockedVersion = undefined;
    if ((await provider.inspect(key)).holders.length > 0) return false;
    if ((await provider.last(key, deadline, "1 = 1")) === undefined) {
      this.#lockedVersion = (await provider.last(key, deadline))?.version;
    }
    return before !== undefined && this.#lockedVersion === before && !isOver(this.#wait, deadline);
  }

  async #waitForRow(schema: string): Promise<boolean> {
    const { family } = this.#trx;
    const { key, table } = this.#wait;
    this.#ownPin.claim = waited + this.#id;
    const sql = `UPDATE ${this.#trx.tableIn(schema, table)} SET claim = ${family.empty}, owner = ?, expires = 0
WHERE ${family.quote("key")} = ? AND ${family.rowWait?.hasEnded}`;
    const count = await this.#rowWait.run(sql, [waited + this.#id, family.stored(key)]);
    if (count === 1) return true;
    this.#ownPin.claim = undefined;
    // InnoDB keeps the row locked: its new holder could not renew the lease.
    if (count === 0) throw overtaken(key);
    return false;
  }
}

function overtaken(key: string): LockBackendError {
  const message = `somebody else took "${key}" while this transaction waited for its row: roll it back and repeat it`;
  return new LockBackendError(message, { key });
}
