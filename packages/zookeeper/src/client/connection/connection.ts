import { delay, Instant, isError, monotonicNow } from "@dlock/core/adapter";
import { currentTls } from "@dlock/core/tls";
import { readAnswer, readWatchedPath, watchXid } from "../protocol/answer.js";
import { authRequest, type Identity, loginRequest, readGreeting, type SessionTicket } from "../protocol/login.js";
import { check, closeSession, exists, type Operation } from "../protocol/operation.js";
import { unavailable, type ZooKeeperError } from "../protocol/zookeeper-error.js";
import { explainHangUp } from "../transport/connection-error.js";
import { type ConnectionConfig, readCredentials } from "../transport/credentials.js";
import type { Server } from "../transport/server.js";
import { Wire } from "../transport/wire.js";
import { PendingCalls } from "./pending-calls.js";
import { logInWithSasl } from "./sasl-login.js";

/** The server's code for a request that needs credentials (`enforce.auth.enabled`, `sessionRequireClientSASLAuth`). */
const unauthenticated = -124;
/** The message for an answer with that code. */
const credentialsDemanded =
  "the server demands credentials that it was not given; there are user:password@ in the URL (digest), the same with sasl=digest-md5 (SASL), and tls: { cert, key } (x509), but no Kerberos";
/** ms */
const secondLook = 20;

/** Hears what a server says without being asked, and of every answer. */
export interface ServerListener {
  /** A watch on the path fired. */
  watchFired(path: string): void;
  /** The server answered a request that was sent then, so it has seen the request. */
  answered(sentAt: Instant): void;
}

/** One connection to one server, from the login until it closes. */
export class Connection {
  readonly server: Server;
  /** Resolves when the server serves the session. Rejects with the reason if the connection closes before. */
  readonly serving: Promise<Connection>;
  /** Resolves with the reason when the connection is closed. If that is `SESSION_LOST` or `AUTH_FAILED`, the session is over as well. */
  readonly closed: Promise<Error>;
  /** The session, as the server knows it. */
  session: SessionTicket;
  /** The time just before the session was asked for. */
  askedAt: Instant = new Instant();
  /** ms of the longest step of the login. */
  slowestStep = 0;
  readonly #listener: ServerListener;
  readonly #calls: PendingCalls;
  #wire: Wire | undefined;
  #stage: "connecting" | "asked" | "greeted" | "closed" = "connecting";
  #settleClosed: (reason: Error) => void = () => {};
  /** Takes the answer to the current step of the login. */
  #takeAnswer: ((frame: Buffer) => void) | undefined;
  /** Monotonic ms at which that step began. */
  #steppedAt: number = monotonicNow();
  /** ms */
  #silenceLimit = 0;

  /** Begins to connect, and asks for the session. */
  constructor(server: Server, config: ConnectionConfig, session: SessionTicket, listener: ServerListener) {
    this.server = server;
    this.#listener = listener;
    this.session = session;
    this.#calls = new PendingCalls(
      (request) => this.#wire?.send(request),
      (sentAt) => listener.answered(sentAt),
    );
    this.closed = new Promise((resolve) => (this.#settleClosed = resolve));
    const refused = this.closed.then((reason) => Promise.reject(reason));
    const loggedIn = this.#logIn(config).catch((error: unknown) => {
      this.drop(isError(error) ? error : new Error(String(error)));
      return refused;
    });
    this.serving = Promise.race([loggedIn, refused]).then(() => this);
    this.serving.catch(() => {});
  }

  /** True if a call would be sent. */
  get isOpen(): boolean {
    return this.#stage === "greeted" && this.#wire?.isOpen === true;
  }

  /** True if the session was asked for. A server that is only slow will give it. */
  get isAsked(): boolean {
    return this.#stage !== "connecting";
  }

  /** The last transaction that the server had seen when it answered last. */
  get lastZxid(): bigint {
    return this.#calls.lastZxid;
  }

  /** See `PendingCalls.send`. */
  call<Result>(operation: Operation<Result>, succeeded?: (sentAt: Instant) => void): Promise<Result> {
    return this.#calls.send(operation, succeeded);
  }

  /** Closes the connection. The server keeps the session until its timeout. */
  drop(reason: Error): void {
    if (this.#stage === "closed") return;
    this.#stage = "closed";
    this.#wire?.close();
    this.#calls.rejectAll(reason);
    this.#settleClosed(reason);
  }

  /** Ends the session at the server, also one that it is still to give, and closes the connection. */
  async end(): Promise<void> {
    const over = new Error("the session was given up");
    if (this.#stage === "greeted") await this.#calls.send(closeSession()).catch(() => {});
    // A server reads this when it has given the session, however long that takes.
    if (this.#stage === "asked") this.#wire?.finish(closeSession().request);
    this.drop(over);
  }

  /** Resolves when the server has owed an answer for so many ms, or the connection is closed. */
  async silence(ms: number): Promise<void> {
    // It takes two looks in a row: after the process stood still, the first one comes before the answers that arrived meanwhile are read.
    for (let wasSilent = false; this.#stage !== "closed";) {
      const left = this.#owedSince + ms - monotonicNow();
      if (left <= 0 && wasSilent) return;
      wasSilent = left <= 0;
      await delay(Math.max(left, secondLook), { background: true });
    }
  }

  /** Closes the connection when the server has owed an answer for so many ms. Replaces an earlier limit. */
  async limitSilence(ms: number): Promise<void> {
    this.#silenceLimit = ms;
    await this.silence(ms);
    if (this.#silenceLimit !== ms) return;
    // It reads this when it has given a new session, which nobody would use.
    if (this.#stage === "asked" && this.session.id === 0n) this.#wire?.finish(closeSession().request);
    this.drop(new Error(`no answer for ${Math.round(ms)} ms`));
  }

  /** Monotonic ms. On a slow link there is always an old call without an answer, but answers to others arrive. */
  get #owedSince(): number {
    const { oldestSentAt, lastAnswerAt } = this.#calls;
    if (this.#takeAnswer !== undefined || this.#stage !== "greeted") return this.#steppedAt;
    return Math.max(oldestSentAt ?? monotonicNow(), lastAnswerAt);
  }

  /**
   * A server greets everybody, also while it is cut off from the others, or about to refuse the first request. So it serves us when it
   * has answered one request that was sent alone: with more behind it, the server would close the connection before it has read
   * them, and its answer would be lost. For a session that exists, that request is a transaction. Its answer proves that a quorum is
   * behind the server, that its leader has just renewed the session, and that the server has seen every earlier transaction. A `sync`
   * proves nothing: a leader without open proposals answers it by itself.
   */
  async #logIn({ auth, sasl, tls }: ConnectionConfig): Promise<void> {
    const identities = await Promise.all(auth.map(readCredentials));
    const options = tls && (await currentTls(tls));
    if (this.#stage === "closed") return;
    const ungreeted = (error?: Error) =>
      explainHangUp(this.server, error, { isAsked: this.isAsked, usesTls: tls !== undefined });
    this.#wire = new Wire(this.server, options, {
      received: (frame) => this.#received(frame),
      closed: (error) =>
        this.drop(this.#stage === "greeted" ? (error ?? new Error("the server hung up")) : ungreeted(error)),
    });
    await this.#wire.opened;
    this.askedAt = new Instant();
    this.#stage = "asked";
    const { id } = this.session;
    this.session = readGreeting(await this.#ask(loginRequest(this.session)));
    if (this.session.timeout <= 0) throw unavailable("SESSION_LOST", "the session expired");
    if (id !== 0n && this.session.id !== id) throw new RangeError("a greeting to another session");
    this.#stage = "greeted";
    for (const identity of identities) {
      if (sasl && identity.scheme === "digest") await this.#logInWithSasl(identity, id === 0n);
      else await this.#addAuth(identity);
    }
    const since = monotonicNow();
    if (id !== 0n) await this.#calls.send(check(["/"]));
    // A refusal is an answer too; a broken connection is none.
    else await this.#calls.send(exists("/")).catch((error: ZooKeeperError) => error.noEffect || Promise.reject(error));
    this.#stepped(since);
  }

  async #addAuth(identity: Identity): Promise<void> {
    const { code } = readAnswer(await this.#ask(authRequest(identity)));
    if (code !== 0) throw unavailable("AUTH_FAILED", "the server refused the credentials");
  }

  async #logInWithSasl(identity: Identity, isNewSession: boolean): Promise<void> {
    const failure = await logInWithSasl(identity, (request) => this.#ask(request));
    if (failure === undefined) return;
    // An existing session outlives the refusal. While a password is being rotated, another server or the next attempt may succeed.
    throw isNewSession ? unavailable("AUTH_FAILED", failure) : new Error(failure);
  }

  async #ask(request: Buffer): Promise<Buffer> {
    const since = (this.#steppedAt = monotonicNow());
    const answer = await new Promise<Buffer>((resolve) => {
      this.#takeAnswer = resolve;
      this.#wire?.send(request);
    });
    this.#stepped(since);
    return answer;
  }

  #stepped(since: number): void {
    this.slowestStep = Math.max(this.slowestStep, monotonicNow() - since);
  }

  /** Throws at an answer that nobody waits for, or that cannot be read. */
  #received(frame: Buffer): void {
    const take = this.#takeAnswer;
    this.#takeAnswer = undefined;
    if (take) return take(frame);
    const answer = readAnswer(frame);
    if (answer.xid === watchXid) this.#listener.watchFired(readWatchedPath(answer));
    // The server is about to end the session, and would end a new one too.
    else if (answer.code === unauthenticated) this.drop(unavailable("AUTH_FAILED", credentialsDemanded));
    else this.#calls.settle(answer);
  }
}
