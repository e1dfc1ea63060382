import { delay } from "@dlock/core/adapter";
import type { SessionCredentials } from "../protocol/login.js";
import { failedWith } from "../protocol/zookeeper-error.js";
import { SetupMismatch } from "../transport/connection-error.js";
import type { ConnectionConfig } from "../transport/credentials.js";
import { ServerAddresses } from "../transport/server-addresses.js";
import type { Server } from "../transport/server.js";
import { Connection, type ServerListener } from "./connection.js";
import { adaptiveReplyTimeoutMs } from "./reply-timeout.js";

/** How long to wait for each login reply before trying the next server. */
const defaultLoginTimeoutMs = 3_000;
/** The maximum delay between two rounds over all servers. */
const maxRetryDelayMs = 1_000;

class ReplyTimeout extends Error {
  constructor(ms: number) {
    super(`no answer for ${Math.round(ms)} ms`);
  }
}

/** Receives failed rounds in addition to the events of the servers. */
export interface SelectorListener extends ServerListener {
  /**
   * Every server was tried, and none accepted the session. `isFinal` means that only a configuration change can help.
   */
  onRoundFailed(failure: Error, isFinal: boolean): void;
}

/** Finds a server that accepts a session. */
export class ServerSelector {
  /** The reason why the last connection failed. `ConnectionManager` also sets it when a connection closes. */
  lastError: Error | undefined;
  /** The number of addresses that the last DNS lookup returned. */
  #addressCount = 1;
  #slowestStepMs = 0;
  readonly #servers: readonly Server[];
  readonly #config: ConnectionConfig;
  readonly #listener: SelectorListener;
  /** The connections that are still logging in. */
  readonly #connecting = new Set<Connection>();
  #isStopped = false;
  /** The address of the server that last served the session. */
  #lastAddress: string | undefined;

  constructor(servers: readonly Server[], config: ConnectionConfig, listener: SelectorListener) {
    this.#servers = servers;
    this.#config = config;
    this.#listener = listener;
  }

  /** Adapts a reply timeout to the session timeout and to what is known about the servers. */
  replyTimeoutMs(defaultMs: number, { timeoutMs }: SessionCredentials): number {
    const inputs = { timeoutMs, addressCount: this.#addressCount, slowestStepMs: this.#slowestStepMs };
    return adaptiveReplyTimeoutMs(defaultMs, inputs);
  }

  /**
   * Tries the addresses one by one, in repeated rounds. Resolves with the first connection that completes the login, or
   * with `undefined` after `stop`. Rejects with a `ZooKeeperError` if the session has expired or authentication fails.
   */
  async find(session: SessionCredentials): Promise<Connection | undefined> {
    // The timeout doubles after each round in which a server timed out.
    let loginTimeoutMs = this.#loginTimeoutMs(session);
    const addresses = new ServerAddresses(this.#servers);
    while (!this.#isStopped) {
      const servers = (await addresses.nextRound()).toSorted((a, b) => this.#rank(a) - this.#rank(b));
      // A name whose lookup is still pending has at least one address.
      this.#addressCount = Math.max(servers.length, this.#servers.length);
      const errors: Error[] = [];
      for (const server of servers) {
        if (this.#isStopped) return undefined;
        const outcome = await this.#tryServer(server, session, loginTimeoutMs);
        if (outcome instanceof Connection) return this.#select(outcome, session);
        if (failedWith(outcome, "SESSION_LOST", "AUTH_FAILED")) throw outcome;
        this.lastError = outcome;
        errors.push(outcome);
      }
      if (errors.some((failure) => failure instanceof ReplyTimeout)) {
        loginTimeoutMs = Math.max(loginTimeoutMs, Math.min(2 * loginTimeoutMs, (2 / 3) * session.timeoutMs));
      }
      const failure = errors.at(-1);
      // The round has not failed while a slow server may still complete the login, or a slow lookup may find one.
      if (failure !== undefined && this.#connecting.size === 0 && addresses.hasTriedAll) {
        const isFinal = addresses.wasRoundComplete && errors.every((error) => error instanceof SetupMismatch);
        this.#listener.onRoundFailed(failure, isFinal);
      }
      await this.backOff(session);
    }
    return undefined;
  }

  /**
   * Sorts the previous server last. It has just failed, and a connect request that it handles late could take the
   * session away from the next server.
   */
  #rank(server: Server): number {
    return addressOf(server) === this.#lastAddress ? 1 : 0;
  }

  /** Waits for a short, random time, so that reconnects do not become a busy loop. */
  backOff({ timeoutMs }: SessionCredentials): Promise<void> {
    return delay(Math.random() * Math.min(maxRetryDelayMs, timeoutMs / 20), { background: true });
  }

  /** Stops the search, and closes any session that a slow server still grants. */
  stop(): void {
    this.#isStopped = true;
    for (const connection of this.#connecting) void connection.end();
  }

  #loginTimeoutMs(session: SessionCredentials): number {
    // The session timeout is unknown until a server has granted the session.
    return session.id === 0n ? defaultLoginTimeoutMs : this.replyTimeoutMs(defaultLoginTimeoutMs, session);
  }

  /**
   * Resolves with a logged-in connection, or with the reason why this server failed. After a `ReplyTimeout`, the server
   * may still complete the login.
   */
  async #tryServer(server: Server, session: SessionCredentials, loginTimeoutMs: number): Promise<Connection | Error> {
    const connection = new Connection(server, this.#config, session, this.#listener);
    this.#connecting.add(connection);
    void connection.closed.then(() => this.#connecting.delete(connection));
    // ZooKeeper's Java client also gives each server an equal share of the session timeout.
    void connection.setReplyTimeout(Math.max(session.timeoutMs / this.#addressCount, loginTimeoutMs));
    const anyServing = Promise.any(Array.from(this.#connecting, ({ serving }) => serving)).catch(
      () => connection.closed,
    );
    const timedOut = connection.untilUnresponsive(loginTimeoutMs).then(() => new ReplyTimeout(loginTimeoutMs));
    const outcome = await Promise.race([anyServing, connection.closed, timedOut]);
    // For a new session, the logins race and the first to finish wins. An existing session must have only one
    // connection, or two servers would keep taking it from each other.
    const mayWait = session.id === 0n && connection.isSessionRequested;
    if (outcome instanceof ReplyTimeout && !mayWait) connection.drop(outcome);
    return outcome;
  }

  #select(connection: Connection, { id }: SessionCredentials): Connection {
    this.#slowestStepMs = connection.slowestStepMs;
    this.#lastAddress = addressOf(connection.server);
    this.#connecting.delete(connection);
    for (const loser of this.#connecting) {
      if (id === 0n) void loser.end();
      else loser.drop(new Error("another server was faster"));
    }
    return connection;
  }
}

function addressOf({ host, port, address = host }: Server): string {
  return `${address} ${port}`;
}
