import { LockBackendError } from "@dlock/core";
import { DeadlineTimer, delay, monotonicNow } from "@dlock/core/adapter";
import type { SessionId, SessionStatements } from "../families/contract/session.js";
import { hasCode } from "../families/transport/error-code.js";
import type { Connection } from "./connection.js";

/** The time allowed for terminating one session, and for opening the connection that does it. */
const timeoutMs = 3_000;
/** The connection stays open this long for the next session, because many waiters are often cancelled in a row. */
const lingerMs = 500;

/** Terminates sessions one at a time from a separate connection, which stays open only while it is needed. */
export class SessionTerminator {
  readonly #statements: SessionStatements;
  readonly #open: (deadline: number) => Promise<Connection>;
  readonly #closeTimer = new DeadlineTimer(
    () => {
      void this.#connection?.close();
    },
    { background: true },
  );
  #connection: Connection | undefined;
  #connectedAt = Number.NEGATIVE_INFINITY;
  #queueTail: Promise<unknown> = Promise.resolve();
  #lastConnectFailure: { readonly at: number; readonly error: unknown } | undefined;

  constructor(statements: SessionStatements, open: (deadline: number) => Promise<Connection>) {
    this.#statements = statements;
    this.#open = open;
  }

  /** Resolves when the server confirms that the session no longer exists, so all of its locks are free. */
  end(id: SessionId): Promise<void> {
    const requestedAt = monotonicNow();
    const ended = this.#queueTail.then(async () => {
      this.#closeTimer.clear();
      const connection = this.#connection?.lost.aborted === false ? this.#connection : await this.#connect(requestedAt);
      while ((await this.#terminate(connection, id, requestedAt)) > 0) await delay(5, { background: true });
    });
    this.#queueTail = ended.catch(() => {}).then(() => this.#closeTimer.set(monotonicNow() + lingerMs));
    return ended;
  }

  /** If connecting fails, every call that was already queued fails with the same error. Their callers retry. */
  async #connect(requestedAt: number): Promise<Connection> {
    if (this.#lastConnectFailure !== undefined && this.#lastConnectFailure.at > requestedAt) {
      throw this.#lastConnectFailure.error;
    }
    try {
      this.#connection = await this.#open(monotonicNow() + timeoutMs);
      this.#connectedAt = monotonicNow();
      return this.#connection;
    } catch (error) {
      this.#lastConnectFailure = { at: monotonicNow(), error };
      throw error;
    }
  }

  /**
   * Kills the session if it has not ended on its own in time. Resolves with the number of matching sessions before the
   * kill.
   */
  async #terminate(connection: Connection, id: SessionId, requestedAt: number): Promise<number> {
    // Connecting may have taken much longer than the timeout, because of a slow DNS lookup.
    const deadline = Math.max(requestedAt, this.#connectedAt) + timeoutMs;
    const [countSql, killSql] = this.#statements.terminate(id);
    let remaining: number;
    try {
      remaining = Number((await connection.queryRows(countSql, deadline))[0]?.["left_over"]);
    } catch (error) {
      if (hasCode(error, this.#statements.processListUnavailable)) return 1;
      throw error;
    }
    if (remaining > 0 && monotonicNow() >= requestedAt + this.#statements.terminateAfterMs) {
      // The address may lead to a pooler now, even though it did not when the session was opened.
      if (await this.#statements.hasHiddenPooler?.((sql) => connection.queryRows(sql, deadline))) {
        const message = "a session that may hold a lock has not ended, and cannot be terminated through a pooler";
        throw new LockBackendError(message, { retryable: true });
      }
      await connection.queryRows(killSql, deadline).catch((error: unknown) => {
        if (!hasCode(error, this.#statements.unknownSession)) throw error;
      });
    }
    return remaining;
  }
}
