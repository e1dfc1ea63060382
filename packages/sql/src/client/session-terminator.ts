import { LockBackendError } from "@dlock/core";
import { DeadlineTimer, delay, monotonicNow } from "@dlock/core/adapter";
import type { SessionId, SessionStatements } from "../families/contract/session.js";
import { hasCode } from "../families/transport/error-code.js";
import type { Connection } from "./connection.js";

/** The time allowed for terminating one session, and for opening the connection that does it. */
const timeout = 3_000;
/** The connection stays open this long for the next session, because many waiters are often cancelled in a row. */
const linger = 500;

/** Terminates sessions one at a time from a separate connection, which stays open only while it is needed. */
export class SessionTerminator {
  readonly #statements: SessionStatements;
  readonly #open: (deadline: number) => Promise<Connection>;
  readonly #closing = new DeadlineTimer(
    () => {
      void this.#connection?.close();
    },
    { background: true },
  );
  #connection: Connection | undefined;
  #last: Promise<unknown> = Promise.resolve();
  #failure: { readonly at: number; readonly error: unknown } | undefined;

  constructor(statements: SessionStatements, open: (deadline: number) => Promise<Connection>) {
    this.#statements = statements;
    this.#open = open;
  }

  /** Resolves when the server confirms that the session no longer exists, so all of its locks are free. */
  end(id: SessionId): Promise<void> {
    const since = monotonicNow();
    const ended = this.#last.then(async () => {
      this.#closing.clear();
      const connection = this.#connection?.lost.aborted === false ? this.#connection : await this.#connect(since);
      while ((await this.#terminate(connection, id, since)) > 0) await delay(5, { background: true });
    });
    this.#last = ended.catch(() => {}).then(() => this.#closing.set(monotonicNow() + linger));
    return ended;
  }

  /** If connecting fails, every call that was already queued fails with the same error. Their callers retry. */
  async #connect(since: number): Promise<Connection> {
    if (this.#failure !== undefined && this.#failure.at > since) throw this.#failure.error;
    try {
      this.#connection = await this.#open(monotonicNow() + timeout);
      return this.#connection;
    } catch (error) {
      this.#failure = { at: monotonicNow(), error };
      throw error;
    }
  }

  /**
   * Kills the session if it has not ended on its own in time. Resolves with the number of matching sessions before the
   * kill.
   */
  async #terminate(connection: Connection, id: SessionId, since: number): Promise<number> {
    const deadline = since + timeout;
    const [look, kill] = this.#statements.end(id);
    let left: number;
    try {
      left = Number((await connection.ask(look, deadline))[0]?.["left_over"]);
    } catch (error) {
      if (hasCode(error, this.#statements.unlisted)) return 1;
      throw error;
    }
    if (left > 0 && monotonicNow() >= since + this.#statements.endsWithin) {
      // The address may lead to a pooler now, even though it did not when the session was opened.
      if (await this.#statements.hasHiddenPooler?.((sql) => connection.ask(sql, deadline))) {
        const message = "a session that may hold a lock has not ended, and cannot be terminated through a pooler";
        throw new LockBackendError(message, { retryable: true });
      }
      await connection.ask(kill, deadline).catch((error: unknown) => {
        if (!hasCode(error, this.#statements.unknownSession)) throw error;
      });
    }
    return left;
  }
}
