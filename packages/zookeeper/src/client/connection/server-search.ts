import { delay } from "@dlock/core/adapter";
import type { SessionTicket } from "../protocol/login.js";
import { failedWith } from "../protocol/zookeeper-error.js";
import { SetupMismatch } from "../transport/connection-error.js";
import type { ConnectionConfig } from "../transport/credentials.js";
import { addressesOf, type Server } from "../transport/server.js";
import { Connection, type ServerListener } from "./connection.js";
import { patienceWith } from "./patience.js";

/** ms for which a server may be silent during the login before another one is asked, if nothing else is known. */
const usualPatience = 3_000;
/** ms between two rounds, at most. */
const longestPause = 1_000;

/** A server has owed an answer for too long. */
class NoAnswer extends Error {
  constructor(ms: number) {
    super(`no answer for ${Math.round(ms)} ms`);
  }
}

/** Hears how a search goes, and what the servers say. */
export interface SearchListener extends ServerListener {
  /** Every server was asked, and none serves the session. `isFinal`: a retry cannot help, as the two sides are configured. */
  refused(fault: Error, isFinal: boolean): void;
}

/** Finds a server that serves a session. */
export class ServerSearch {
  /** The number of addresses at the last look. */
  servers = 1;
  /** ms of the slowest step of the last login. */
  slowestStep = 0;
  /** The reason why the last server did not serve us. */
  lastError: Error | undefined;
  readonly #servers: readonly Server[];
  readonly #config: ConnectionConfig;
  readonly #listener: SearchListener;
  /** The servers that may still come to serve us. */
  readonly #asked = new Set<Connection>();
  #isStopped = false;
  /** The title of the server that served us last. */
  #last: string | undefined;

  constructor(servers: readonly Server[], config: ConnectionConfig, listener: SearchListener) {
    this.#servers = servers;
    this.#config = config;
    this.#listener = listener;
  }

  /**
   * Asks one address after the other, with more patience in each round. Resolves with the first connection that serves the session;
   * with `undefined` after `stop`. Rejects with a `ZooKeeperError` if the session is over.
   */
  async find(session: SessionTicket): Promise<Connection | undefined> {
    // Doubles after each round in which a server was silent.
    let patience = this.#patience(session);
    while (!this.#isStopped) {
      const servers = (await addressesOf(this.#servers)).toSorted((one, other) => this.#rank(one) - this.#rank(other));
      this.servers = servers.length;
      const faults: Error[] = [];
      for (const server of servers) {
        if (this.#isStopped) return undefined;
        const outcome = await this.#ask(server, session, patience);
        if (outcome instanceof Connection) return this.#found(outcome, session);
        if (failedWith(outcome, "SESSION_LOST", "AUTH_FAILED")) throw outcome;
        faults.push((this.lastError = outcome));
      }
      if (faults.some((fault) => fault instanceof NoAnswer)) {
        patience = Math.max(patience, Math.min(2 * patience, (2 / 3) * session.timeout));
      }
      const fault = faults.at(-1);
      // Otherwise one of them may still serve us.
      if (fault !== undefined && this.#asked.size === 0) {
        this.#listener.refused(
          fault,
          faults.every((one) => one instanceof SetupMismatch),
        );
      }
      await this.pause(session);
    }
    return undefined;
  }

  /** The server that served us last comes last: it failed us, and may take the session back from the next one if it is asked again. */
  #rank(server: Server): number {
    return addressOf(server) === this.#last ? 1 : 0;
  }

  /** Resolves after a moment, so that servers are not asked in a busy loop. */
  pause({ timeout }: SessionTicket): Promise<void> {
    return delay(Math.random() * Math.min(longestPause, timeout / 20), { background: true });
  }

  /** Gives up. A server that still gives a session is told to end it. */
  stop(): void {
    this.#isStopped = true;
    for (const connection of this.#asked) void connection.end();
  }

  #patience({ id, timeout }: SessionTicket): number {
    const { servers, slowestStep } = this;
    // Before a server has given a session, nobody knows its timeout.
    return id === 0n ? usualPatience : patienceWith(usualPatience, { timeout, servers, slowestStep });
  }

  /** Resolves with a connection that serves us, or with the reason why this server does not. It may still do so if the reason is `NoAnswer`. */
  async #ask(server: Server, session: SessionTicket, patience: number): Promise<Connection | Error> {
    const connection = new Connection(server, this.#config, session, this.#listener);
    this.#asked.add(connection);
    void connection.closed.then(() => this.#asked.delete(connection));
    // Where nobody else can be asked, ZooKeeper's own client waits as long.
    void connection.limitSilence(Math.max(session.timeout / this.servers, patience));
    const anyServing = Promise.any(Array.from(this.#asked, ({ serving }) => serving)).catch(() => connection.closed);
    const silent = connection.silence(patience).then(() => new NoAnswer(patience));
    const outcome = await Promise.race([anyServing, connection.closed, silent]);
    // A new session is taken from whoever gives it first. One that exists has one connection: two servers would take it from each other.
    const mayWait = session.id === 0n && connection.isAsked;
    if (outcome instanceof NoAnswer && !mayWait) connection.drop(outcome);
    return outcome;
  }

  #found(connection: Connection, { id }: SessionTicket): Connection {
    this.slowestStep = connection.slowestStep;
    this.#last = addressOf(connection.server);
    this.#asked.delete(connection);
    for (const other of this.#asked) {
      if (id === 0n) void other.end();
      else other.drop(new Error("another server was faster"));
    }
    return connection;
  }
}

function addressOf({ host, port, address = host }: Server): string {
  return `${address} ${port}`;
}
