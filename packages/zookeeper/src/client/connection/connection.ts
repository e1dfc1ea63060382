import { delay, Instant, isError, monotonicNow, onExitDuringClose } from "@dlock/core/adapter";
import { currentTls } from "@dlock/core/tls";
import { readReply, readWatchedPath, watchXid } from "../protocol/reply.js";
import {
  authRequest,
  type Identity,
  connectRequest,
  readConnectResponse,
  type SessionCredentials,
} from "../protocol/login.js";
import { check, closeSession, getEphemerals, type Operation } from "../protocol/operation.js";
import { unavailable, type ZooKeeperError } from "../protocol/zookeeper-error.js";
import { explainDisconnect, oldServerError } from "../transport/connection-error.js";
import { type ConnectionConfig, readCredentials } from "../transport/credentials.js";
import type { Server } from "../transport/server.js";
import { FramedSocket } from "../transport/framed-socket.js";
import { PendingCalls } from "./pending-calls.js";
import { logInWithSasl } from "./sasl-login.js";

/** The error code for a request that needs credentials (`enforce.auth.enabled`, `sessionRequireClientSASLAuth`). */
const unauthenticatedCode = -124;
const credentialsRequiredMessage =
  "the server requires credentials. Put user:password@ in the URL (digest), add sasl=digest-md5 to that (SASL), or set tls: { cert, key } (x509). Kerberos is not supported";
const recheckDelayMs = 20;

/** Receives a server's watch events, and the send time of each request that the server replies to. */
export interface ServerListener {
  /** A watch on the path fired. */
  onWatchEvent(path: string): void;
  /** The server replied to the request that was sent at `sentAt`, which proves that the request reached it. */
  onReply(sentAt: Instant): void;
}

/** A connection to one server, from the login until the socket closes. */
export class Connection {
  readonly server: Server;
  /** Resolves when the login is complete. Rejects with the reason if the connection closes first. */
  readonly serving: Promise<Connection>;
  readonly #closed = Promise.withResolvers<Error>();
  /** Resolves with the reason when the connection closes. `SESSION_LOST` and `AUTH_FAILED` also end the session. */
  readonly closed: Promise<Error> = this.#closed.promise;
  #session: SessionCredentials;
  #connectSentAt: Instant = new Instant();
  #slowestStepMs = 0;
  readonly #listener: ServerListener;
  readonly #calls: PendingCalls;
  #socket: FramedSocket | undefined;
  #stage: "connecting" | "requested" | "accepted" | "closed" = "connecting";
  /** Receives the reply to the current login step. */
  #onLoginReply: ((frame: Buffer) => void) | undefined;
  #stepStartedAt: number = monotonicNow();
  #replyTimeoutMs = 0;

  /** Starts to connect and log in. */
  constructor(server: Server, config: ConnectionConfig, session: SessionCredentials, listener: ServerListener) {
    this.server = server;
    this.#listener = listener;
    this.#session = session;
    this.#calls = new PendingCalls(
      (request) => this.#socket?.send(request),
      (sentAt) => listener.onReply(sentAt),
    );
    const failed = this.closed.then((reason) => Promise.reject(reason));
    const loggedIn = this.#logIn(config).catch((error: unknown) => {
      this.drop(isError(error) ? error : new Error(String(error)));
      return failed;
    });
    this.serving = Promise.race([loggedIn, failed]).then(() => this);
    this.serving.catch(() => {});
    // Without this request, the session would keep the caller's lock until it expires.
    void this.closed.then(onExitDuringClose(() => this.#finishSession()));
  }

  /** The requested session or, once the server has accepted it, the session that the server granted. */
  get session(): SessionCredentials {
    return this.#session;
  }

  /** The time just before the connect request was sent. */
  get connectSentAt(): Instant {
    return this.#connectSentAt;
  }

  /** The duration of the slowest login step, which indicates how slow the server is. */
  get slowestStepMs(): number {
    return this.#slowestStepMs;
  }

  /** True if the connection can send requests. */
  get isOpen(): boolean {
    return this.#stage === "accepted" && this.#socket?.isOpen === true;
  }

  /** True once the connect request is sent. From then on, even a slow server may still grant the session. */
  get isSessionRequested(): boolean {
    return this.#stage !== "connecting";
  }

  /** The zxid (transaction id) in the server's most recent reply. */
  get lastZxid(): bigint {
    return this.#calls.lastZxid;
  }

  /** See `PendingCalls.send`. */
  call<Result>(operation: Operation<Result>, onSuccess?: (sentAt: Instant) => void): Promise<Result> {
    return this.#calls.send(operation, onSuccess);
  }

  /** Closes the connection. The server keeps the session until it times out. */
  drop(reason: Error): void {
    if (this.#stage === "closed") return;
    this.#stage = "closed";
    this.#socket?.close();
    this.#calls.rejectAll(reason);
    this.#closed.resolve(reason);
  }

  /** Closes the session on the server, even if the server has not granted it yet, and then closes the connection. */
  async end(): Promise<void> {
    const reason = new Error("the client closed the session");
    if (this.#stage === "accepted") await this.#calls.send(closeSession()).catch(() => {});
    // The server reads this request after it has granted the session, however long that takes.
    if (this.#stage === "requested") this.#finishSession();
    this.drop(reason);
  }

  /** Sends the request that closes the session at once, and does not wait for its reply. */
  #finishSession(): void {
    if (this.isSessionRequested) this.#socket?.finish(closeSession().request);
  }

  /** Resolves when the client has waited `ms` without any reply from the server, or when the connection is closed. */
  async untilUnresponsive(ms: number): Promise<void> {
    // Two consecutive checks must agree. After an event loop stall, the first timer fires before Node has read the
    // replies that arrived during the stall.
    for (let wasOverdue = false; this.#stage !== "closed";) {
      const remainingMs = this.#waitingSince + ms - monotonicNow();
      if (remainingMs <= 0 && wasOverdue) return;
      wasOverdue = remainingMs <= 0;
      await delay(Math.max(remainingMs, recheckDelayMs), { background: true });
    }
  }

  /** Drops the connection when the server has been unresponsive for `ms`. Replaces any earlier timeout. */
  async setReplyTimeout(ms: number): Promise<void> {
    this.#replyTimeoutMs = ms;
    await this.untilUnresponsive(ms);
    if (this.#replyTimeoutMs !== ms) return;
    // The server may still create the new session. Close that too, because this client would never use it.
    if (this.#stage === "requested" && this.#session.id === 0n) this.#finishSession();
    this.drop(new Error(`no answer for ${Math.round(ms)} ms`));
  }

  /** Every reply restarts the wait, because a slow but working link always has some old request pending. */
  get #waitingSince(): number {
    const { oldestSentAt, lastReplyAt } = this.#calls;
    if (this.#onLoginReply !== undefined || this.#stage !== "accepted") return this.#stepStartedAt;
    return Math.max(oldestSentAt ?? monotonicNow(), lastReplyAt);
  }

  /**
   * Connects, authenticates, and verifies that the server processes requests.
   *
   * A server accepts connect requests even when it is partitioned from the ensemble or is about to reject the first
   * request. The login therefore ends with one real request. That request is sent alone: if others followed it, a
   * rejecting server would close the socket with unread data, and its reply would be lost.
   *
   * For a new session, the request is one that an unsupported server lacks.
   *
   * For an existing session, the request is a transaction. Its reply proves that the server is part of a quorum, that
   * the leader has just renewed the session, and that the server has applied every earlier transaction. A `sync` would
   * not prove this, because a leader without pending proposals replies to it without contacting the quorum.
   */
  async #logIn({ auth, sasl, tls }: ConnectionConfig): Promise<void> {
    const identities = await Promise.all(auth.map(readCredentials));
    const options = tls && (await currentTls(tls));
    if (this.#stage === "closed") return;
    const explainEarlyClose = (error?: Error) =>
      explainDisconnect(this.server, error, {
        isSessionRequested: this.isSessionRequested,
        usesTls: tls !== undefined,
      });
    this.#socket = new FramedSocket(this.server, options, {
      onFrame: (frame) => this.#onFrame(frame),
      onClose: (error) =>
        this.drop(
          this.#stage === "accepted"
            ? (error ?? new Error("the server closed the connection"))
            : explainEarlyClose(error),
        ),
    });
    await this.#socket.opened;
    this.#connectSentAt = new Instant();
    this.#stage = "requested";
    const { id } = this.#session;
    this.#session = readConnectResponse(await this.#sendLoginStep(connectRequest(this.#session)));
    if (this.#session.timeoutMs <= 0) throw unavailable("SESSION_LOST", "the session expired");
    if (id !== 0n && this.#session.id !== id) throw new RangeError("the server replied with a different session id");
    this.#stage = "accepted";
    for (const identity of identities) {
      if (sasl && identity.scheme === "digest") await this.#logInWithSasl(identity, id === 0n);
      else await this.#addAuth(identity);
    }
    const since = monotonicNow();
    if (id !== 0n) {
      await this.#calls.send(check(["/"]));
    } else {
      await this.#calls.send(getEphemerals()).catch((error: ZooKeeperError) => {
        if (error.reason === "UNIMPLEMENTED") throw oldServerError(this.server);
        // An error reply also shows that the server processes requests. A broken connection does not.
        if (!error.noEffect) throw error;
      });
    }
    this.#recordStep(since);
  }

  async #addAuth(identity: Identity): Promise<void> {
    const { code } = readReply(await this.#sendLoginStep(authRequest(identity)));
    if (code !== 0) {
      throw unavailable("AUTH_FAILED", "the server refused the credentials. Check their scheme and value");
    }
  }

  async #logInWithSasl(identity: Identity, isNewSession: boolean): Promise<void> {
    const failure = await logInWithSasl(identity, (request) => this.#sendLoginStep(request));
    if (failure === undefined) return;
    // An existing session survives the failure. During a password rotation, another server or the next attempt may
    // succeed.
    throw isNewSession ? unavailable("AUTH_FAILED", failure) : new Error(failure);
  }

  async #sendLoginStep(request: Buffer): Promise<Buffer> {
    const since = monotonicNow();
    this.#stepStartedAt = since;
    const reply = await new Promise<Buffer>((resolve) => {
      this.#onLoginReply = resolve;
      this.#socket?.send(request);
    });
    this.#recordStep(since);
    return reply;
  }

  #recordStep(since: number): void {
    this.#slowestStepMs = Math.max(this.#slowestStepMs, monotonicNow() - since);
  }

  /** Throws if the reply is malformed or matches no pending request. */
  #onFrame(frame: Buffer): void {
    const onLoginReply = this.#onLoginReply;
    this.#onLoginReply = undefined;
    if (onLoginReply) return onLoginReply(frame);
    const reply = readReply(frame);
    if (reply.xid === watchXid) {
      this.#listener.onWatchEvent(readWatchedPath(reply));
    } else if (reply.code === unauthenticatedCode) {
      // The server is about to close the session, and it would close a new session for the same reason.
      this.drop(unavailable("AUTH_FAILED", credentialsRequiredMessage));
    } else {
      this.#calls.settle(reply);
    }
  }
}
