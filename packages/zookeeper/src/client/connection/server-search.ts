import { delay } from "@dlock/core/adapter";
import type { SessionTicket } from "../protocol/login.js";
import { failedWith } from "../protocol/zookeeper-error.js";
import { SetupMismatch } from "../transport/connection-error.js";
import type { ConnectionConfig } from "../transport/credentials.js";
import { addressesOf, type Server } from "../transport/server.js";
import { Connection, type ServerListener } from "./connection.js";
import { patienceWith } from "./patience.js";

/** How long to wait for each login reply before trying the next server. */
const usualPatience = 3_000;
/** The maximum delay between two rounds over all servers. */
const longestPause = 1_000;

class NoAnswer extends Error {
  constructor(ms: number) {
    super(`no answer for ${Math.round(ms)} ms`);
  }
}

/** Receives failed rounds in addition to the events of the servers. */
export interface SearchListener extends ServerListener {
  /**
   * Every server was tried, and none accepted the session. `isFinal` means that only a configuration change can help.
   */
  refused(fault: Error, isFinal: boolean): void;
}

/** Finds a server that accepts a session. */
export class ServerSearch {
  /** The reason why the last connection failed. `ConnectionManager` also sets it when a connection closes. */
  lastError: Error | undefined;
  #addressCount = 1;
  #slowestStep = 0;
  readonly #servers: readonly Server[];
  readonly #config: ConnectionConfig;
  readonly #listener: SearchListener;
  /** The connections that are still logging in. */
  readonly #asked = new Set<Connection>();
  #isStopped = false;
  /** The address of the server that last served the session. */
  #last: string | undefined;

  constructor(servers: readonly Server[], config: ConnectionConfig, listener: SearchListener) {
    this.#servers = servers;
    this.#config = config;
    this.#listener = listener;
  }

  /** The number of addresses that the last DNS lookup returned. */
  get servers(): number {
    return this.#addressCount;
  }

  /** The duration of the slowest step of the last successful login. */
  get slowestStep(): number {
    return this.#slowestStep;
  }

  /**
   * Tries the addresses one by one, in repeated rounds. Resolves with the first connection that completes the login, or
   * with `undefined` after `stop`. Rejects with a `ZooKeeperError` if the session has expired or authentication fails.
   */
  async find(session: SessionTicket): Promise<Connection | undefined> {
    // The timeout doubles after each round in which a server timed out.
    let patience = this.#patience(session);
    while (!this.#isStopped) {
      const servers = (await addressesOf(this.#servers)).toSorted((a, b) => this.#rank(a) - this.#rank(b));
      this.#addressCount = servers.length;
      const faults: Error[] = [];
      for (const server of servers) {
        if (this.#isStopped) return undefined;
        const outcome = await this.#ask(server, session, patience);
        if (outcome instanceof Connection) return this.#found(outcome, session);
        if (failedWith(outcome, "SESSION_LOST", "AUTH_FAILED")) throw outcome;
        this.lastError = outcome;
        faults.push(outcome);
      }
      if (faults.some((fault) => fault instanceof NoAnswer)) {
        patience = Math.max(patience, Math.min(2 * patience, (2 / 3) * session.timeout));
      }
      const fault = faults.at(-1);
      // The round has not failed while a slow server may still complete the login.
      if (fault !== undefined && this.#asked.size === 0) {
        const isFinal = faults.every((error) => error instanceof SetupMismatch);
        this.#listener.refused(fault, isFinal);
      }
      await this.pause(session);
    }
    return undefined;
  }

  /**
   * Sorts the previous server last. It has just failed, and a connect request that it handles late could take the
   * session away from the next server.
   */
  #rank(server: Server): number {
    return addressOf(server) === this.#last ? 1 : 0;
  }

  /** Waits for a short, random time, so that reconnects do not become a busy loop. */
  pause({ timeout }: SessionTicket): Promise<void> {
    return delay(Math.random() * Math.min(longestPause, timeout / 20), { background: true });
  }

  /** Stops the search, and closes any session that a slow server still grants. */
  stop(): void {
    this.#isStopped = true;
    for (const connection of this.#asked) void connection.end();
  }

  #patience({ id, timeout }: SessionTicket): number {
    const { servers, slowestStep } = this;
    // The session timeout is unknown until a server has granted the session.
    return id === 0n ? usualPatience : patienceWith(usualPatience, { timeout, servers, slowestStep });
  }

  /**
   * Resolves with a logged-in connection, or with the reason why this server failed. After a `ReplyTimeout`, the server
   * may still complete the login.
   */
  async #ask(server: Server, session: SessionTicket, patience: number): Promise<Connection | Error> {
    const connection = new Connection(server, this.#config, session, this.#listener);
    this.#asked.add(connection);
    void connection.closed.then(() => this.#asked.delete(connection));
    // ZooKeeper's Java client also gives each server an equal share of the session timeout.
    void connection.limitSilence(Math.max(session.timeout / this.servers, patience));
    const anyServing = Promise.any(Array.from(this.#asked, ({ serving }) => serving)).catch(() => connection.closed);
    const silent = connection.silence(patience).then(() => new NoAnswer(patience));
    const outcome = await Promise.race([anyServing, connection.closed, silent]);
    // For a new session, the logins race and the first to finish wins. An existing session must have only one
    // connection, or two servers would keep taking it from each other.
    const mayWait = session.id === 0n && connection.isAsked;
    if (outcome instanceof NoAnswer && !mayWait) connection.drop(outcome);
    return outcome;
  }

  #found(connection: Connection, { id }: SessionTicket): Connection {
    this.#slowestStep = connection.slowestStep;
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
