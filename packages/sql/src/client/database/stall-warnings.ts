import { DeadlineTimer, messageOf, monotonicNow } from "@dlock/core/adapter";
import type { CallLimits } from "../../families/contract/database.js";
import { hasCode } from "../../families/transport/error-code.js";
import type { Connector, OpenConnection } from "../connector.js";

/** This is longer than a statement waits for a row lock, so a locked row is not mistaken for a full pooler. */
const maxPoolerWaitMs = 1_500;
/** A slow renewal of a short lease is reported before `maxPoolerWaitMs`, but never sooner than this. */
const minPoolerWaitMs = 250;
const reportIntervalMs = 60_000;

/**
 * Warns about a full pooler and about a locked table. Both make holders lose their locks, and without a warning the
 * holders would only learn that a renewal was late.
 */
export class StallWarnings {
  readonly #connector: Connector;
  readonly #reportedAt = new Map<string, number>();

  constructor(connector: Connector) {
    this.#connector = connector;
  }

  /**
   * Passes on the outcome of the statement, and warns if it stalls. Only renewals set a slow threshold in their limits.
   */
  watch<Value>(statement: Promise<Value>, { isDirect }: OpenConnection, { slowAt }: CallLimits): Promise<Value> {
    if (slowAt !== undefined) statement.catch((error: unknown) => this.onRenewalError(error));
    if (isDirect) return statement;
    const timer = new DeadlineTimer(() => this.#warnSlowPooler(), { background: true });
    const now = monotonicNow();
    timer.set(Math.min(now + maxPoolerWaitMs, Math.max(slowAt ?? Number.POSITIVE_INFINITY, now + minPoolerWaitMs)));
    return statement.finally(() => timer.clear());
  }

  onRenewalError(error: unknown): void {
    if (!hasCode(error, this.#connector.source.family.codes.lockTimeout)) return;
    const message = `locks cannot be renewed, so held ones are lost at their ttl: ${messageOf(error)}`;
    this.#report({ code: "TABLE_LOCKED", message });
  }

  #warnSlowPooler(): void {
    const message = `statements are waiting at the connection pooler of ${this.#connector.source.label}: its pool is probably full. Renewals wait there too, so held locks are lost if the delay exceeds their ttl. Give dlock a pool of its own (in pgbouncer, another database name), or connect directly to the server`;
    this.#report({ code: "CONNECTIONS_TAKEN", message });
  }

  #report({ code, message }: { readonly code: string; readonly message: string }): void {
    if (monotonicNow() < (this.#reportedAt.get(code) ?? Number.NEGATIVE_INFINITY) + reportIntervalMs) return;
    this.#reportedAt.set(code, monotonicNow());
    this.#connector.emit({ code, message });
  }
}
