import type { ProviderNotice } from "@dlock/core";
import { DeadlineTimer, messageOf, monotonicNow } from "@dlock/core/adapter";
import type { CallLimits } from "../../families/contract/database.js";
import { hasCode } from "../../families/transport/error-code.js";
import type { Connector, OpenConnection } from "../connector.js";

/**
 * A statement behind a pooler that takes this long causes a warning. It is longer than a statement waits for a row
 * lock, so a locked row is not mistaken for a full pooler.
 */
const maxPoolerWaitMs = 1_500;
/** A slow renewal of a short lease is reported before `maxPoolerWaitMs`, but never sooner than this. */
const minPoolerWaitMs = 250;
const reportIntervalMs = 60_000;
const diagnosisTimeoutMs = 2_000;

type Cause = "pooler" | "table";

/**
 * Warns about a stalled pooler and about a locked table. Both make holders lose their locks, and without a warning the
 * holders would only learn that a renewal was late.
 */
export class StallWarnings {
  readonly #connector: Connector;
  /** When each cause was last reported. */
  readonly #reportedAt = new Map<Cause, number>();
  #isDiagnosing = false;

  constructor(connector: Connector) {
    this.#connector = connector;
  }

  /** Passes on the outcome of the statement, and warns if it stalls. Only a renewal has `slowAt`. */
  watch<Value>(statement: Promise<Value>, { isDirect }: OpenConnection, { slowAt }: CallLimits): Promise<Value> {
    if (slowAt !== undefined) statement.catch((error: unknown) => this.onRenewalError(error));
    if (isDirect) return statement;
    const timer = new DeadlineTimer(() => this.#warnSlowPooler(), { background: true });
    const now = monotonicNow();
    timer.set(Math.min(now + maxPoolerWaitMs, Math.max(slowAt ?? Number.POSITIVE_INFINITY, now + minPoolerWaitMs)));
    return statement.finally(() => timer.clear());
  }

  onRenewalError(error: unknown): void {
    void this.#warnIfLocked(error, "locks cannot be renewed, so held ones are lost at their ttl");
  }

  /** `for-update` and `advisory` write nothing to renew a lock, so their attempts have to report a locked table. */
  onAttemptError(error: unknown): void {
    void this.#warnIfLocked(error, "locks cannot be acquired");
  }

  async #warnIfLocked(error: unknown, effect: string): Promise<void> {
    const { family, label } = this.#connector.source;
    if (!hasCode(error, family.codes.lockTimeout) || this.#isDiagnosing || !this.#isDue("table")) return;
    this.#isDiagnosing = true;
    const isStandbyAway = await this.#isStandbyAway();
    this.#isDiagnosing = false;
    if (isStandbyAway) {
      const message = `${effect}: commits on ${label} are waiting for a synchronous standby, and keep their rows locked. Bring the standby back, or turn synchronous replication off`;
      this.#report("table", { code: "TABLE_LOCKED", severity: "warning", message });
    } else {
      this.#report("table", { code: "TABLE_LOCKED", message: `${effect}: ${messageOf(error)}` });
    }
  }

  /**
   * Checks whether commits are waiting for a synchronous standby, because a lock timeout does not say what it waited
   * for. The check has its own connection, because the pool is stalled.
   */
  async #isStandbyAway(): Promise<boolean> {
    const { findStalledCommit } = this.#connector.source.family.session;
    const deadline = monotonicNow() + diagnosisTimeoutMs;
    try {
      const { connection } = await this.#connector.open(deadline);
      try {
        return (await connection.queryRows(findStalledCommit, deadline)).length > 0;
      } finally {
        void connection.close();
      }
    } catch {
      // If the check fails, the caller gives the general warning, which lists the standby among the possible causes.
      return false;
    }
  }

  #warnSlowPooler(): void {
    const message = `statements are waiting at the connection pooler of ${this.#connector.source.label}: it is paused, cannot reach its server, or has a full pool. Renewals wait there too, so held locks are lost if the delay exceeds their ttl. If it is paused, resume it. If the pool is full, give dlock a pool of its own (in pgbouncer, another database name), or connect directly to the server`;
    this.#report("pooler", { code: "CONNECTIONS_TAKEN", message });
  }

  #isDue(cause: Cause): boolean {
    return monotonicNow() >= (this.#reportedAt.get(cause) ?? Number.NEGATIVE_INFINITY) + reportIntervalMs;
  }

  #report(cause: Cause, notice: ProviderNotice): void {
    if (!this.#isDue(cause)) return;
    this.#reportedAt.set(cause, monotonicNow());
    this.#connector.emit(notice);
  }
}
