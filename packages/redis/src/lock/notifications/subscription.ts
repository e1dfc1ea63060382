import { backoff, monotonicNow, delay, withDeadline } from "@dlock/core/adapter";
import type { ServerConnection, Subscriber } from "../../client/driver/driver.js";
import { isErrorReply, isTransient } from "../../client/errors/error-reply.js";

export interface SubscriptionListener {
  messageReceived(message: string): void;
  /** The subscription is active. Earlier messages may have been missed. */
  subscribed(): void;
  /** The connection was lost. */
  interrupted(): void;
  /** Resolves when the command connection is ready. */
  serverReachable(): Promise<void>;
  /** Resolves with the number of subscribers that the command connection's server sees, or rejects with its error. */
  countSubscribers(): Promise<number>;
  /**
   * No messages will arrive for now, because the server refuses the subscription or several attempts in a row have
   * failed.
   */
  refused(reason: unknown): void;
}

/** We warn after this many consecutive failures. One or two are normal when a server restarts. */
const failuresBeforeWarning = 4;
/** Shorter than `replyTimeoutMs`, so that it fires before the connection is closed as unresponsive. */
const subscribeTimeoutMs = 2_000;
/** The error for a server that replies to commands but not to SUBSCRIBE. */
const subscribeIgnoredError = new Error("SUBSCRIBE got no reply, perhaps because a proxy does not forward it");
const pingTimeoutMs = 1_000;
const droppedError = new Error("the Pub/Sub connection was silently dropped by the network");
/**
 * The longest backoff for a server that refuses subscriptions. We keep trying, because an operator may grant the
 * permission or enable the command later.
 */
const maxRefusedBackoffMs = 60_000;

/** Keeps one connection subscribed to one channel on the server that holds the locks, and reconnects automatically. */
export class Subscription {
  readonly #connection: Subscriber;
  readonly #channel: string;
  readonly #listener: SubscriptionListener;
  readonly #closed = new AbortController();
  /** The real cause of a connection failure. The driver itself only rejects with "connection closed". */
  #lastError: unknown;
  /** `Infinity` while we are not subscribed. */
  #subscribedSince = Number.POSITIVE_INFINITY;
  #isVerifying = false;
  /** True if we closed the connection because the server that holds the locks did not count it as a subscriber. */
  #wasNotCounted = false;
  /** Resolves when the first attempt has succeeded or failed. */
  readonly firstAttempt: Promise<void>;

  constructor(server: ServerConnection, channel: string, listener: SubscriptionListener) {
    this.#connection = server.subscriber({
      failed: (error) => {
        this.#lastError = error;
      },
      message: (message) => listener.messageReceived(message),
    });
    this.#channel = channel;
    this.#listener = listener;
    this.firstAttempt = new Promise((resolve) => {
      void this.#keepSubscribed(resolve);
    });
  }

  /** True if the subscription is active, as far as we know. */
  get isSubscribed(): boolean {
    return this.#subscribedSince !== Number.POSITIVE_INFINITY;
  }

  /**
   * Checks a connection that looks open but may be useless. If the server is unresponsive, the reply timeout closes the
   * connection. If the locks have moved to another server, we close it here.
   */
  verify(): void {
    if (!this.#connection.connected || this.#isVerifying) return;
    this.#isVerifying = true;
    // The reply does not matter. The PING only starts the reply timeout.
    this.#connection.ping().catch(() => {});
    void this.#checkServer().finally(() => {
      this.#isVerifying = false;
    });
  }

  /**
   * Closes the connection if it ignores a PING while the server still replies to commands. That means that a proxy or
   * firewall has silently dropped it. Never rejects.
   */
  async checkAlive(): Promise<void> {
    if (!this.isSubscribed) return;
    const since = this.#subscribedSince;
    const ping = withDeadline(
      () => this.#connection.ping(),
      monotonicNow() + pingTimeoutMs,
      () => droppedError,
      background,
    );
    const error = await ping.then(
      () => undefined,
      (reason: unknown) => reason,
    );
    if (error !== droppedError || !(await this.#isResponsive()) || since !== this.#subscribedSince) return;
    this.#listener.refused(droppedError);
    this.#subscribedSince = Number.POSITIVE_INFINITY;
    this.#connection.end();
  }

  /**
   * Handles a request, sent at `sentAt`, for which the server that holds the locks counted no subscriber. If we were
   * already subscribed then, the address may now lead to a different server, so we reconnect.
   */
  handleNotCounted(sentAt: number): void {
    if (sentAt <= this.#subscribedSince) return;
    this.#subscribedSince = Number.POSITIVE_INFINITY;
    this.#wasNotCounted = true;
    this.#connection.end();
  }

  close(): void {
    this.#closed.abort();
    this.#connection.end();
  }

  async #checkServer(): Promise<void> {
    const sentAt = monotonicNow();
    const subscribers = await this.#countSubscribers().catch(() => 0);
    if (subscribers === 0) this.handleNotCounted(sentAt);
  }

  async #keepSubscribed(onAttempted: () => void): Promise<void> {
    const { signal } = this.#closed;
    for (let failures = 0; !signal.aborted;) {
      this.#lastError = undefined;
      let didConnect = false;
      try {
        await this.#listener.serverReachable();
        if (signal.aborted) break;
        const ended = this.#connection.ended();
        await this.#connection.connect();
        didConnect = true;
        await this.#subscribe();
        this.#wasNotCounted = false;
        const since = monotonicNow();
        this.#subscribedSince = since;
        onAttempted();
        this.#listener.subscribed();
        await ended;
        this.#subscribedSince = Number.POSITIVE_INFINITY;
        if (!signal.aborted) this.#listener.interrupted();
        // Some proxies always route scripts and subscriptions to different servers. Treat that as a failure, so that we
        // back off.
        if (this.#wasNotCounted && monotonicNow() - since <= maxRefusedBackoffMs) {
          throw new Error("the server that holds the locks does not see this subscriber");
        }
        failures = 0;
      } catch (error) {
        failures += 1;
        const reason = this.#lastError ?? error;
        const isDenied = isPermanent(reason) || reason === subscribeIgnoredError;
        this.#connection.end();
        const shouldWarn = isDenied || (didConnect && failures >= failuresBeforeWarning);
        if (shouldWarn && !signal.aborted) this.#listener.refused(reason);
        onAttempted();
        // A refusal is unlikely to change soon, so skip the short delays of the backoff.
        const delayMs = backoff(isDenied ? failures + 6 : failures, shouldWarn ? maxRefusedBackoffMs : undefined);
        await delay(delayMs, { ...background, signal });
      }
    }
    this.#connection.end();
  }

  async #subscribe(): Promise<void> {
    const subscribing = () => this.#connection.subscribe(this.#channel);
    await withDeadline(subscribing, monotonicNow() + subscribeTimeoutMs, () => subscribeIgnoredError, background).catch(
      async (error: unknown) => {
        // If commands get no reply either, the server may just be slow, so do not blame a proxy.
        throw error === subscribeIgnoredError && !(await this.#isResponsive())
          ? new Error("the server did not answer in time")
          : error;
      },
    );
    if ((await this.#countSubscribers()) === 0) {
      throw new Error("the server that holds the locks does not see this subscriber");
    }
  }

  /** Resolves with true if the server replies to commands, even with an error. */
  #isResponsive(): Promise<boolean> {
    return this.#listener.countSubscribers().then(
      () => true,
      (error: unknown) => isErrorReply(error),
    );
  }

  /**
   * Resolves with `undefined` if the count is unknown. Rejects if the server refuses the PUBLISH that counts, because
   * it will then refuse notifications too.
   */
  async #countSubscribers(): Promise<number | undefined> {
    try {
      return await this.#listener.countSubscribers();
    } catch (error) {
      if (isPermanent(error)) throw error;
      return undefined;
    }
  }
}

/** True for an error reply that a retry would get again. */
function isPermanent(error: unknown): boolean {
  return isErrorReply(error) && !isTransient(error);
}

const background = { background: true };
