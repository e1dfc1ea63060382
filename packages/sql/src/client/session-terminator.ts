import { LockBackendError } from "@dlock/core";
import { DeadlineTimer, delay, monotonicNow } from "@dlock/core/adapter";
import type { SessionId, SessionStatements } from "../families/contract/session.js";
import { hasCode } from "../families/transport/error-code.js";
import type { Connection } from "./connection.js";

/** ms that ending one session may take, and connecting for it. */
const timeout = 3_000;
/** ms that the connection stays for the next session: a thousand waiters are given up one by one. */
const linger = 500;

/** Ends sessions of a server from the side, one after the other, all on one connection that is there while it is needed. */
export class SessionTerminator {
  readonly #statements: SessionStatements;
  readonly #open: (deadline: number) => Promise<Connection>;
  readonly #closing = new DeadlineTimer(() => void this.#connection?.close(), { background: true });
  #connection: Connection | undefined;
  #last: Promise<unknown> = Promise.resolve();
  /** The last attempt to connect that failed. `at`: monotonic ms. */
  #failure: { readonly at: number; readonly error: unknown } | undefined;

  constructor(statements: SessionStatements, open: (deadline: number) => Promise<Connection>) {
    this.#statements = statements;
    this.#open = open;
  }

  /** Resolves when the server says that there is no such session any more: whatever it held is free. */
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

  /** If the server cannot be reached, the calls of all who wait reject, and they ask again. */
  async #connect(since: number): Promise<Connection> {
    if (this.#failure !== undefined && this.#failure.at > since) throw this.#failure.error;
    try {
      return (this.#connection = await this.#open(monotonicNow() + timeout));
    } catch (error) {
      this.#failure = { at: monotonicNow(), error };
      throw error;
    }
  }

  /** Resolves with the number of sessions of that id that are left. */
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
      // The address may lead to a pooler by now, which it did not when the session was opened.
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
