import { monotonicNow } from "@dlock/core/adapter";
import type { ServerConnection, Subscriber } from "../../client/driver/driver.js";

/** Receives the events of a `ChannelConnection`. Its methods must not throw. */
export interface ChannelListener {
  /** The subscription is active. Earlier messages were missed. */
  subscribed(channel: string): void;
  messageReceived(channel: string): void;
  /** The connection closed or the server refused a channel. No more messages will arrive. */
  failed(channels: readonly string[], reason: unknown): void;
}

const minPingIntervalMs = 2_000;

/** One Pub/Sub connection that carries the channels of several locks. It cannot be reused after it closes. */
export class ChannelConnection {
  readonly createdAt: number = monotonicNow();
  readonly #subscriber: Subscriber;
  readonly #sharded: boolean;
  readonly #listener: ChannelListener;
  readonly #connected: Promise<void>;
  readonly #subscriptions = new Map<string, { confirmed: boolean }>();
  #pingedAt = this.createdAt;
  #hasEnded = false;

  constructor(server: ServerConnection, sharded: boolean, listener: ChannelListener) {
    const subscriber = server.subscriber({ message: (_, channel) => listener.messageReceived(channel) });
    this.#subscriber = subscriber;
    this.#sharded = sharded;
    this.#listener = listener;
    this.#connected = subscriber.connect();
    this.#connected
      .then(() => (subscriber.connected ? subscriber.ended() : undefined))
      .then(
        () => this.#fail(new Error("the Pub/Sub connection was closed")),
        (error: unknown) => this.#fail(error),
      );
  }

  /** Returns true if the subscription is already active. Otherwise starts it, if necessary, and returns false. */
  ensureSubscribed(channel: string): boolean {
    const subscription = this.#subscriptions.get(channel);
    if (subscription === undefined) this.#subscribe(channel).catch((error: unknown) => this.#fail(error));
    else if (subscription.confirmed) this.#checkAlive();
    return subscription?.confirmed === true;
  }

  unsubscribe(channel: string): void {
    if (!this.#subscriptions.has(channel)) return;
    this.#subscriptions.delete(channel);
    // Chain on the same promise as `#subscribe`, so that UNSUBSCRIBE is sent after SUBSCRIBE.
    this.#connected
      .then(() => this.#subscriber.unsubscribe(channel, this.#sharded))
      .catch((error: unknown) => this.#fail(error));
  }

  close(): void {
    this.#hasEnded = true;
    this.#subscriptions.clear();
    this.#subscriber.end();
  }

  async #subscribe(channel: string): Promise<void> {
    const subscription = { confirmed: false };
    this.#subscriptions.set(channel, subscription);
    await this.#connected.then(() => this.#subscriber.subscribe(channel, this.#sharded));
    subscription.confirmed = true;
    this.#listener.subscribed(channel);
  }

  /**
   * A proxy or firewall may have silently dropped the connection. If the PING gets no reply, the reply timeout closes
   * it.
   */
  #checkAlive(): void {
    if (monotonicNow() < this.#pingedAt + minPingIntervalMs) return;
    this.#pingedAt = monotonicNow();
    this.#subscriber.ping().catch(() => {});
  }

  #fail(reason: unknown): void {
    if (this.#hasEnded) return;
    const channels = [...this.#subscriptions.keys()];
    this.close();
    this.#listener.failed(channels, reason);
  }
}
