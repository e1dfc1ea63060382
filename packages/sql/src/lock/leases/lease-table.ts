import { type FencingToken, type HolderStatus, type LockBackendError } from "@dlock/core";
import { type ClaimRequest, delay, keepProcessAlive, monotonicNow, tokenTime } from "@dlock/core/adapter";
import type { Bindings, CallLimits, Database } from "../../families/contract/database.js";
import { type LeaseStatements, type Turn, turns } from "../../families/contract/statements/leases.js";
import { corruptRow, remainingOf, tokenIn } from "../../families/tables/corrupt-row.js";
import { nameOfCut } from "../../families/tables/stored-key.js";
import { textOf } from "./column-text.js";
import { isGroup } from "./holder-group.js";
import { LeaseBatch } from "./lease-batch.js";
import { type Attempt, leaseTaker } from "./lease-taker.js";
import { leaseUpdate, type OwnLease } from "./lease-update.js";
import type { Leases, Taken } from "./leases.js";
import { PreparedTable } from "./prepared-table.js";
import { isRevokedId, revokedId } from "./revoked-claim.js";
import { turnEnd } from "./turn-end.js";

/** Releases between two sweeps. A sweep deletes more rows than that many acquisitions can have added. */
const sweepEvery = 100;
/** Acquisitions without a sweep after which one starts anyway: holds of `once` and `expireIn` end without a release. Fewer than a sweep deletes. */
const maxUnswept = 120;
/** ms that a waiter gives a release of its own process, at most: the answer may never come. */
const releaseTime = 50;

/** The last time that a lease was taken. */
export interface LastAcquisition {
  readonly claim: string;
  readonly version: string;
}

/** The table of leases: one row per key, one statement per step. */
export class LeaseTable implements Leases {
  readonly table: PreparedTable;
  readonly #statements: LeaseStatements;
  readonly #takes: LeaseBatch<Attempt, Taken>;
  readonly #renewals: LeaseBatch<OwnLease, boolean>;
  readonly #releases: LeaseBatch<OwnLease, boolean>;
  /** The last release of each key, while it is under way. Never rejects. */
  readonly #releasing = new Map<string, Promise<unknown>>();
  #released = 0;
  #unswept = 0;

  constructor(database: Database, statements: LeaseStatements, name: string) {
    const { renew, renewAll, giveUp, giveUpAll } = statements;
    this.table = new PreparedTable(database, statements, name);
    this.#statements = statements;
    this.#takes = new LeaseBatch(leaseTaker(this.table));
    this.#renewals = new LeaseBatch(leaseUpdate(this.table, renew, renewAll));
    this.#releases = new LeaseBatch(leaseUpdate(this.table, giveUp, giveUpAll));
  }

  async take(request: ClaimRequest, limits: CallLimits, turn: Turn = turns.alone): Promise<Taken> {
    if (turn === turns.newcomer) {
      // The next waiter of this process asks as soon as the one before it holds. If it overtook that one's release, it would have to queue.
      await turnEnd();
      const releasing = this.#releasing.get(request.key);
      if (releasing) await Promise.race([releasing, timeForRelease(limits)]);
    }
    const taken = await this.#takes.ask({ request, turn }, limits);
    if (taken.token !== undefined) this.acquired();
    return taken;
  }

  renew({ key, id }: ClaimRequest, ttl: number, limits: CallLimits): Promise<boolean> {
    return this.#renewals.add({ key: this.stored(key), claim: id, ttl: Math.ceil(ttl) }, limits);
  }

  raise({ key, id }: ClaimRequest, floor: FencingToken, limits: CallLimits): Promise<boolean> {
    return this.#wrote(this.#statements.raise, { key: this.stored(key), claim: id, floor: String(floor) }, limits);
  }

  async giveUp({ key, id }: ClaimRequest, limits: CallLimits): Promise<void> {
    const lease = { key: this.stored(key), claim: id };
    const releasing = this.#releases.ask(lease, limits);
    const forget = (): boolean => this.#releasing.get(key) === over && this.#releasing.delete(key);
    const over: Promise<unknown> = releasing.then(forget, forget);
    this.#releasing.set(key, over);
    if (!(await releasing)) await this.#wrote(this.#statements.giveUp, { ...lease, claim: revokedId(id) }, limits);
    await this.released();
  }

  /** Counts a release, of whatever kind of lock has its tokens here, and tidies up from time to time. Never rejects. */
  async released(): Promise<void> {
    this.#released += 1;
    if (this.#released % sweepEvery === 0) await this.#sweep();
  }

  /** Counts an acquisition, and tidies up in the background if releases have not done so. Returns true if it does. */
  acquired(): boolean {
    this.#unswept += 1;
    if (this.#unswept < maxUnswept) return false;
    void this.#sweep();
    return true;
  }

  #sweep(): Promise<void> {
    this.#unswept = 0;
    return this.table.sweep();
  }

  /** A key as the table has it. */
  stored(key: string): string {
    return this.#statements.stored(key);
  }

  /**
   * Resolves with the ms until each lease ends unless it is renewed, by stored key; a lease that is left out, or has zero or less, is free.
   */
  async remaining(keys: readonly string[], limits: CallLimits): Promise<ReadonlyMap<string, number>> {
    const { rows } = await this.table.query(this.#statements.remaining, { keys }, limits);
    return new Map(rows.map((row) => [textOf(row["key"]), remainingOf(row["remaining"])]));
  }

  /** Resolves with the holder of the lease, or with the name of the group that shares it. */
  async holder(key: string, limits: CallLimits): Promise<HolderStatus | { readonly group: string } | undefined> {
    const [lease] = (await this.table.query(this.#statements.holder, { key: this.stored(key) }, limits)).rows;
    if (lease === undefined) return undefined;
    const claim = textOf(lease["claim"]);
    if (isGroup(claim)) return { group: claim };
    const fencingToken = this.tokenIn(lease["token"], key);
    const [owner, expiresIn] = [textOf(lease["owner"]), Number(lease["remaining"])];
    return { owner, mode: "exclusive", fencingToken, since: tokenTime(fencingToken), expiresIn };
  }

  /** Revokes or evicts the lease if one claim has it alone, with this token. Resolves with the name of the group if several share it. */
  async end(
    how: "revoke" | "evict",
    key: string,
    token: FencingToken,
    limits: CallLimits,
  ): Promise<string | undefined> {
    const stored = this.stored(key);
    const [lease] = (await this.table.query(this.#statements.holder, { key: stored }, limits)).rows;
    const claim = textOf(lease?.["claim"] ?? "");
    if (isGroup(claim)) return claim;
    if (lease === undefined || (how === "revoke" && isRevokedId(claim))) return undefined;
    const bindings = { key: stored, claim, revoked: revokedId(claim), version: String(token) };
    await this.table.query(this.#statements[how], bindings, limits);
    return undefined;
  }

  /**
   * Finds the keys that have a lease, a part at a time; `all`: also those that had one lately, but none that is stored cut: the server
   * knows the lock of a connection by the hash of its whole key.
   */
  async *keys(limits: () => CallLimits, all: boolean = false): AsyncGenerator<readonly string[], void> {
    for (let after = ""; ;) {
      const { rows } = await keepProcessAlive(
        this.table.query(this.#statements.keys, { after, all: Number(all) }, limits()),
      );
      const last = rows.at(-1);
      const next = last === undefined ? after : textOf(last["position"] ?? last["key"]);
      // Also ends at a key of another program that does not survive as text, and would come again forever.
      if (next === after) return;
      const found = rows.map((row) => textOf(row["key"]));
      yield found.filter((key) => this.stored(key) === key || (!all && nameOfCut(key) !== undefined));
      after = next;
    }
  }

  /**
   * Resolves with the claim and the version of the last acquisition of a key; `unlocked`: unless a transaction has the row locked, or this condition is
   * not met. Servers only.
   */
  async last(key: string, limits: CallLimits, unlocked?: string): Promise<LastAcquisition | undefined> {
    const sql = `${this.#statements.last}${unlocked === undefined ? "" : ` AND ${unlocked} FOR UPDATE SKIP LOCKED`}`;
    const [row] = (await this.table.query(sql, { key: this.stored(key) }, limits)).rows;
    return row && { claim: textOf(row["claim"]), version: textOf(row["token"]) };
  }

  /**
   * Ends the lease that it sees, and no later one, also when a statement is late. Resolves with false if there is none, or none any more.
   */
  async evict(key: string, limits: CallLimits): Promise<boolean> {
    const stored = this.stored(key);
    for (let seen: string | undefined; ;) {
      const [lease] = (await this.table.query(this.#statements.holder, { key: stored }, limits)).rows;
      const claim = lease && textOf(lease["claim"]);
      if (lease === undefined || claim === undefined || (seen !== undefined && claim !== seen)) return false;
      // Without a version, this hold could not be told from a later one.
      if (lease["token"] === null) throw this.corrupt(key, "version");
      const bindings = { key: stored, claim, version: textOf(lease["token"]) };
      if (await this.#wrote(this.#statements.evict, bindings, limits)) return true;
      // Its version was raised, or another reader joined it.
      seen = claim;
    }
  }

  /** Returns the token in a column. Throws `LockBackendError` if it has something else. */
  tokenIn(value: unknown, key: string): FencingToken {
    return tokenIn(textOf(value), this.table.name, key);
  }

  /** The error for a row whose column has a value that dlock never wrote. */
  corrupt(key: string, column: "version" | "expires"): LockBackendError {
    return corruptRow(this.table.name, key, column);
  }

  async #wrote(sql: string, bindings: Bindings, limits: CallLimits): Promise<boolean> {
    return (await this.table.query(sql, bindings, limits)).affected === 1;
  }
}

function timeForRelease({ deadline, signal }: CallLimits): Promise<void> {
  return delay(Math.min(releaseTime, (deadline - monotonicNow()) / 2), { signal, background: true });
}
