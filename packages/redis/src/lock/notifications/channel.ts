import { delay, monotonicNow, type WakeUp, withDeadline } from "@dlock/core/adapter";
import type { CommandConnections } from "../../client/command-connections.js";
import type { ServerConnection } from "../../client/driver/driver.js";
import type { ServerName } from "../../client/driver/server-name.js";
import { isNotPermitted } from "../../client/errors/error-reply.js";
import { toLockError } from "../../client/errors/lock-error.js";
import type { LockKeys } from "../../client/keys/lock-keys.js";
import { releaseScript } from "../scripts/release.js";
import { Subscription } from "./subscription.js";

const watchPause = 2_000;
/** How long a claim waits for the subscription before it falls back to polling. */
const openTimeout = 1_000;
/** We remember this many of the latest claims that left the queue, because they may still be granted the lock. */
const mostAbandoned = 1_000;
/** The length of a message without the claim name and key: the largest delay, two spaces and a tilde. */
const framing = "2147483647".length + 3;

/**
 * This process's Pub/Sub channel, on which scripts notify its claims of a grant. We subscribe when the first claim has
 * to wait. In a cluster we subscribe on every primary, because PUBLISH in a script only counts subscribers on its own
 * server.
 *
 * Any Redis user who may publish can forge a message, so messages are not trusted. One only makes a waiting claim
 * retry, or makes an abandoned claim release a lock that it may have been granted. No text from a message is ever sent
 * to the server.
 */
export class Channel {
  readonly name: string;
  readonly #connections: CommandConnections;
  readonly #warn: (message: string) => void;
  /** The waiting claims, by claim name. */
  readonly #waiting = new Map<string, WakeUp>();
  readonly #subscriptions = new Map<string, Subscription>();
  /** The claims that left the queue, by claim name. */
  readonly #abandoned = new Map<string, LockKeys>();
  /** No message for one of our claims can be longer than this, so longer ones are dropped unparsed. */
  #longest = 0;
  #opening: Promise<void> | undefined;
  #attempted = false;
  #watching = false;

  /** `warn` is called whenever a persistent problem prevents notifications. */
  constructor(name: string, connections: CommandConnections, warn: (message: string) => void) {
    this.name = name;
    this.#connections = connections;
    this.#warn = warn;
  }

  /** True once the first attempt to subscribe has finished, even if it failed. */
  get attempted(): boolean {
    return this.#attempted;
  }

  /** True if we are not subscribed on this server, so claims for its locks must poll. */
  isDeafTo(server: ServerName): boolean {
    for (const [name, { hears }] of this.#subscriptions) {
      if ((server === "" || server === name) && !hears) return true;
    }
    return false;
  }

  /** Routes the claim's notifications to `wakeUp`. Call this before the request that joins the queue. */
  join(claimName: string, { lock }: LockKeys, wakeUp: WakeUp): void {
    this.#waiting.set(claimName, wakeUp);
    if (!this.#watching) void this.#watch();
    this.#longest = Math.max(this.#longest, framing + claimName.length + lock.length);
  }

  /** Unregisters a claim that got the lock with its first request and so never entered the queue. */
  forget(claimName: string): void {
    this.#waiting.delete(claimName);
  }

  /**
   * Unregisters a released claim. If it ever tried to join the queue, it can still be granted the lock, either through
   * a delayed request or by a promoted replica that missed the release.
   */
  leave(claimName: string, keys: LockKeys): void {
    if (!this.#waiting.has(claimName)) return;
    this.#waiting.delete(claimName);
    this.#abandoned.set(claimName, keys);
    const [oldest] = this.#abandoned.keys();
    if (oldest !== undefined && this.#abandoned.size > mostAbandoned) this.#abandoned.delete(oldest);
  }

  /** Resolves when the first attempt to subscribe has finished, or at `deadline`. Never rejects. */
  open(until: number): Promise<void> {
    this.#opening ??= this.#open();
    return settledBy(this.#opening, until);
  }

  /** Updates the subscriptions after the set of primaries may have changed. */
  serversChanged(): void {
    if (this.#opening !== undefined) this.#subscribeToPrimaries();
  }

  /**
   * Checks the subscriptions. Call this when a claim lost its queue entry without a notification, which suggests a
   * half-open connection.
   */
  verify(): void {
    for (const subscription of this.#subscriptions.values()) subscription.verify();
  }

  /** Handles a request, sent at `sentAt`, for which the server counted no subscriber on this channel. */
  notCounted(server: ServerName, askedAt: number): void {
    for (const [name, subscription] of this.#subscriptions) {
      if (server === "" || server === name) subscription.notCounted(askedAt);
    }
  }

  close(): void {
    for (const subscription of this.#subscriptions.values()) subscription.close();
    this.#subscriptions.clear();
  }

  async #open(): Promise<void> {
    this.#subscribeToPrimaries();
    const firstAttempts = Promise.all([...this.#subscriptions.values()].map(({ firstAttempt }) => firstAttempt));
    await settledBy(firstAttempts, monotonicNow() + openTimeout);
    this.#attempted = true;
  }

  /** Checks the subscriptions periodically for as long as any claim is waiting. */
  async #watch(): Promise<void> {
    this.#watching = true;
    while (this.#waiting.size > 0 && !this.#connections.closed) {
      await delay(watchPause, { background: true });
      for (const subscription of this.#subscriptions.values()) void subscription.checkAlive();
    }
    this.#watching = false;
  }

  #refused(reason: unknown): void {
    const channels = this.name.replace(/\..*/, ".*");
    const rights = isNotPermitted(reason)
      ? `; grant them: ACL SETUSER … +subscribe +publish, and &${channels} unless the user has all channels`
      : "";
    const message = `this process cannot be told that a lock is free, so its waiting claims poll: ${toLockError(reason).message}${rights}`;
    this.#warn(message);
  }

  /** Subscribes on every current primary, and closes the subscriptions on other servers. */
  #subscribeToPrimaries(): void {
    if (this.#connections.closed) return;
    const primaries = new Map(this.#connections.primaries().map((node) => [node.address, node]));
    for (const [name, node] of primaries) {
      const subscription = this.#subscriptions.get(name);
      if (subscription === undefined) this.#subscriptions.set(name, this.#subscribe(name, node));
      else subscription.verify();
    }
    for (const [name, subscription] of this.#subscriptions) {
      if (primaries.has(name)) continue;
      this.#subscriptions.delete(name);
      subscription.close();
    }
  }

  #subscribe(name: ServerName, node: ServerConnection): Subscription {
    return new Subscription(node, this.name, {
      messageReceived: (message) => this.#receive(message),
      subscribed: () => this.#wakeAll(),
      interrupted: () => {
        this.#connections.refresh();
        // Waiting claims only discover a connection problem by sending a request.
        this.#wakeAll();
      },
      serverReachable: () =>
        this.#connections.ready(Number.POSITIVE_INFINITY, { toleratesFailure: () => true, background: true }),
      // Look up the node each time, because a cluster client may have replaced its connection.
      countSubscribers: async () => {
        const present = this.#connections.primaryAt(name) ?? node;
        return Number(await present.send("publish", this.name, ""));
      },
      refused: (reason) => this.#refused(reason),
    });
  }

  /** A message has the form `delay claim lock-key`. */
  #receive(message: string): void {
    if (message.length > this.#longest) return;
    const [, delay = "", claimName] = /^(\d{1,10}) (\S+?)~? /.exec(message) ?? [];
    if (claimName === undefined) return;
    const wakeUp = this.#waiting.get(claimName);
    if (wakeUp === undefined) this.#answerAbandoned(claimName);
    else wakeUp.notify(delay === "0" ? 0 : Number(delay) + 1);
  }

  /** Releases at most once per claim, although in a cluster every primary delivers the message. */
  #answerAbandoned(claimName: string): void {
    const keys = this.#abandoned.get(claimName);
    if (keys === undefined) return;
    this.#abandoned.delete(claimName);
    // Otherwise the grant to the abandoned claim would block all other waiters until its confirmation window expires.
    this.#connections.run(releaseScript, keys, { claimName }, monotonicNow() + 1_000).catch(() => {});
  }

  /** Wakes the waiting claims in arrival order. */
  #wakeAll(): void {
    for (const wakeUp of this.#waiting.values()) wakeUp.now();
  }
}

/** Resolves when the promise settles or the deadline passes. */
async function settledBy(promise: Promise<unknown>, until: number): Promise<void> {
  const late = () => new Error("late");
  await withDeadline(() => promise, until, late, { background: false }).catch(() => {});
}
