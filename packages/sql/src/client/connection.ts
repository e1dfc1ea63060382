import { LockBackendError, type Signal } from "@dlock/core";
import { monotonicNow, onAbort, withDeadline } from "@dlock/core/adapter";
import type { BoundStatement, Reply, Row } from "../families/contract/database.js";
import type { DriverConnection } from "../families/contract/driver/driver-connection.js";
import { endsConnection, isReadOnly, statementFailure } from "./server-failure.js";

/** ms after which a connection to a server that takes no writes is given up: a new one may lead to the server that took its place. */
const readOnlyPause = 1_000;

/** Statements that were asked for together. */
interface Call {
  readonly statements: readonly BoundStatement[];
  /** Monotonic ms. */
  readonly deadline: number;
  readonly signal: Signal | undefined;
  resolve(replies: readonly Reply[]): void;
  reject(error: unknown): void;
}

/**
 * One connection to the server. It runs a call at a time, in the order in which they came. A call whose deadline
 * comes or that is aborted is cancelled at the server, and the connection destroyed with it: a cancellation that comes
 * late has nothing else to hit.
 */
export class Connection {
  readonly #driver: DriverConnection;
  readonly #server: string;
  readonly #lost = new AbortController();
  readonly #since = monotonicNow();
  /** The call that was sent and has no answer yet. */
  #running: Call | undefined;
  /** The calls after it, in their order. */
  readonly #waiting = new Set<Call>();
  /** Resolves when the server was told that the connection is given up. */
  #destroyed: Promise<void> | undefined;
  readonly #writeRefused: () => void;
  #acknowledged = Number.NEGATIVE_INFINITY;
  #answered = Number.NEGATIVE_INFINITY;

  /** `server` names the server, for errors. `writeRefused` is called when it takes no writes. */
  constructor(driver: DriverConnection, server: string, writeRefused: () => void) {
    this.#driver = driver;
    this.#server = server;
    this.#writeRefused = writeRefused;
    driver.onEnd((reason) => {
      this.#end(reason);
      // Perhaps only the server said so, over a link on which no end will follow.
      driver.destroy();
    });
  }

  /** Aborts when it has ended, also when it was closed. */
  get lost(): Signal {
    return this.#lost.signal;
  }

  /** Monotonic ms at which the last statement was sent that the server has answered. */
  get acknowledged(): number {
    return this.#acknowledged;
  }

  /** Monotonic ms at which that answer came. */
  get answered(): number {
    return this.#answered;
  }

  /** Calls back once it has ended, also when it has already. */
  onLost(ended: () => void): void {
    onAbort(this.lost, ended);
  }

  /** PostgreSQL: calls back with every notification that LISTEN brings. */
  onNotification(listener: (channel: string, payload: string) => void): void {
    this.#driver.onNotification?.(listener);
  }

  /** Resolves with the answer to one statement. Settles by `deadline` (monotonic ms). Rejects with an error of dlock. */
  async run(text: string, values: readonly unknown[], deadline: number, signal?: Signal): Promise<Reply> {
    const [reply] = await this.runAll([{ text, values }], deadline, signal);
    return reply ?? { rows: [], affected: 0 };
  }

  /** Resolves with the rows of a statement that has no values. Without a `deadline`, the caller has to destroy a connection that is silent. */
  async ask(text: string, deadline: number = Number.POSITIVE_INFINITY): Promise<readonly Row[]> {
    return (await this.run(text, [], deadline)).rows;
  }

  /**
   * Resolves with the answers to statements that are run one after another, in as few round trips as the driver can. None is run after one
   * that fails. They may have to be rolled back and run again. Otherwise as `run`.
   */
  runAll(statements: readonly BoundStatement[], deadline: number, signal?: Signal): Promise<readonly Reply[]> {
    let call: Call | undefined;
    const answer = () =>
      new Promise<readonly Reply[]>((resolve, reject) => {
        call = { statements, deadline, signal, resolve, reject };
        this.#waiting.add(call);
        if (this.#running === undefined) this.#sendNext();
      });
    const late = () => {
      if (call === this.#running) return this.#cutOff("was not answered in time");
      if (call !== undefined) this.#waiting.delete(call);
      return this.#unsent("the statement before it was not answered in time");
    };
    const reply = withDeadline(answer, deadline, late, { background: true });
    if (signal !== undefined) {
      const stop = onAbort(signal, () => {
        if (call !== undefined && call === this.#running) call.reject(this.#cutOff("was given up"));
      });
      reply.then(stop, stop);
    }
    return reply;
  }

  /** Closes it in good order; if a statement runs on it, destroys it. */
  async close(): Promise<void> {
    if (this.lost.aborted) return this.#destroyed;
    if (this.#running !== undefined) return this.destroy(new Error("it was closed"));
    this.#end(new Error("it was closed"));
    // A server that does not answer is not waited for.
    await withDeadline(
      () => this.#driver.end(),
      monotonicNow() + 1_000,
      () => new Error("silent"),
      { background: true },
    ).catch(() => this.#driver.destroy());
  }

  /** Ends it at once, with whatever runs on it at the server. Resolves when the server was told. */
  destroy(reason: unknown = new Error("it was destroyed")): Promise<void> {
    if (this.lost.aborted) return this.#destroyed ?? Promise.resolve();
    // In this order: a pooler forgets whom to cancel as soon as the client is gone.
    this.#destroyed = this.#driver.cancel().finally(() => this.#driver.destroy());
    this.#end(reason);
    return this.#destroyed;
  }

  /** Sends the next statement that is still wanted. */
  #sendNext(): void {
    this.#running = undefined;
    for (const call of this.#waiting) {
      this.#waiting.delete(call);
      const refusal = this.#refusalOf(call);
      if (refusal === undefined) return this.#send(call);
      call.reject(refusal);
    }
  }

  #refusalOf({ deadline, signal }: Call): LockBackendError | undefined {
    if (this.lost.aborted) return this.#unsent("the connection had ended", this.lost.reason);
    if (signal?.aborted) return this.#unsent("the call was given up");
    return monotonicNow() >= deadline ? this.#unsent("the statement came after its deadline") : undefined;
  }

  #send(call: Call): void {
    this.#running = call;
    const sent = monotonicNow();
    this.#driver.query(call.statements).then(
      (replies) => {
        this.#acknowledged = sent;
        this.#answered = monotonicNow();
        call.resolve(replies);
        this.#sendNext();
      },
      (error: unknown) => {
        this.#fail(call, error);
        this.#sendNext();
      },
    );
  }

  #fail(call: Call, error: unknown): void {
    // Told as lost before anybody reads why.
    const takesNoWrites = isReadOnly(error);
    if (takesNoWrites) this.#writeRefused();
    const isStandby = takesNoWrites && monotonicNow() > this.#since + readOnlyPause;
    if (isStandby || endsConnection(error)) void this.destroy(error);
    call.reject(statementFailure(error, this.#server));
  }

  #cutOff(why: string): LockBackendError {
    const error = new LockBackendError(`${this.#server}: a statement ${why}`, { retryable: true });
    void this.destroy(error);
    return error;
  }

  #unsent(why: string, cause?: unknown): LockBackendError {
    return new LockBackendError(`${this.#server}: ${why}`, { retryable: true, noEffect: true, cause });
  }

  #end(reason: unknown): void {
    if (this.lost.aborted) return;
    this.#lost.abort(reason);
    // Drivers forget what was under way when a connection is destroyed.
    if (this.#running !== undefined) this.#fail(this.#running, reason);
    this.#sendNext();
  }
}
