import { DeadlineTimer, messageOf, monotonicNow } from "@dlock/core/adapter";
import type { CallLimits } from "../../families/contract/database.js";
import { hasCode } from "../../families/transport/error-code.js";
import type { Connector, Opened } from "../connector.js";

/** Longer than a statement waits for a locked row. */
const maxPoolerWaitMs = 1_500;
/** The renewal of a short lease is reported sooner, but not within this time. */
const minPoolerWaitMs = 250;
const reportIntervalMs = 60_000;

/** Warns of a full pooler and of a locked table. Both end holds, whose holders would only learn that they were not renewed in time. */
export class StallWarnings {
  readonly #connector: Connector;
  readonly #reportedAt = new Map<string, number>();

  constructor(connector: Connector) {
    this.#connector = connector;
  }

  /** Settles as the statement does. Only a renewal has `slowFrom`. */
  watch<Value>(statement: Promise<Value>, { direct }: Opened, { slowFrom }: CallLimits): Promise<Value> {
    if (slowFrom !== undefined) statement.catch((error: unknown) => this.renewalFailed(error));
    if (direct) return statement;
    const timer = new DeadlineTimer(() => this.#poolerIsSlow(), { background: true });
    const now = monotonicNow();
    timer.set(Math.min(now + maxPoolerWaitMs, Math.max(slowFrom ?? Number.POSITIVE_INFINITY, now + minPoolerWaitMs)));
    return statement.finally(() => timer.clear());
  }

  renewalFailed(error: unknown): void {
    if (!hasCode(error, this.#connector.source.family.codes.lockTimeout)) return;
    const message = `locks cannot be renewed, so held ones are lost at their ttl: ${messageOf(error)}`;
    this.#report({ code: "TABLE_LOCKED", message });
  }

  #poolerIsSlow(): void {
    const message = `statements wait at the connection pooler of ${this.#connector.source.value}: its pool is probably full. Renewals wait there too, so held locks are lost if that lasts for their ttl. Give dlock a pool of its own (in pgbouncer, another database name), or the URL of the server itself`;
    this.#report({ code: "CONNECTIONS_TAKEN", message });
  }

  #report({ code, message }: { readonly code: string; readonly message: string }): void {
    if (monotonicNow() < (this.#reportedAt.get(code) ?? Number.NEGATIVE_INFINITY) + reportIntervalMs) return;
    this.#reportedAt.set(code, monotonicNow());
    this.#connector.emit({ code, message });
  }
}
