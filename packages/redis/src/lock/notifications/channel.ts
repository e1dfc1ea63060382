import { delay, monotonicNow, type WakeUp, withDeadline } from "@dlock/core/adapter";
import type { CommandConnections } from "../../client/command-connections.js";
import type { ServerConnection } from "../../client/driver/driver.js";
import type { ServerName } from "../../client/driver/server-name.js";
import { isNotPermitted } from "../../client/errors/error-reply.js";
import { toLockError } from "../../client/errors/lock-error.js";
import type { LockKeys } from "../../client/keys/lock-keys.js";
import { releaseScript } from "../scripts/release.js";
import { Subscription } from "./subscription.js";

/** ms */
const watchPause = 2_000;
/** ms that a claim waits for the channel before it polls. */
const openTimeout = 1_000;
/** Claims that gave up a place in the queue and are remembered, because they may still be granted the lock: the latest ones. */
const mostAbandoned = 1_000;
/** Characters of a message beside the owner and the key: the largest delay, two blanks and a tilde. */
const framing = "2147483647".length + 3;

/**
 * The channel of this process. Messages say that a lock was granted to one of its claims. It is subscribed when the first claim has to wait. In
 * a cluster it is subscribed on every primary: PUBLISH in a script counts only the subscribers of its own server.
 *
 * Anybody with the right to publish can send anything. So a message is a hint about a claim of this process, never an order. A claim that waits
 * asks again; a claim that gave up releases its own lock, which may have been granted to it. No name in a message gets to the server.
 */
export class Channel {
  readonly name: string;
  readonly #connections: CommandConnections;
  readonly #warn: (message: string) => void;
  /** Claims that wait, by name. */
  readonly #waiting = new Map<string, WakeUp>();
  readonly #subscriptions = new Map<string, Subscription>();
  /** Claims that gave up a place in the queue, by name. */
  readonly #abandoned = new Map<string, LockKeys>();
  /** Characters of the longest message that concerns a claim of this process. Longer ones are not read. */
  #longest = 0;
  #opening: Promise<void> | undefined;
  #attempted = false;
  #watching = false;

  /** `warn` is called whenever messages cannot arrive for a lasting reason. */
  constructor(name: string, connections: CommandConnections, warn: (message: string) => void) {
    this.name = name;
    this.#connections = connections;
    this.#warn = warn;
  }

  /** True once the channel was opened, or could not be. */
  get attempted(): boolean {
    return this.#attempted;
  }

  /** True if no message from this server can arrive: claims for its locks have to poll. */
  isDeafTo(server: ServerName): boolean {
    for (const [name, { hears }] of this.#subscriptions) if ((server === "" || server === name) && !hears) return true;
    return false;
  }

  /** A claim is about to ask for a place in the queue: messages for `claimName` go to `wakeUp`. */
  join(claimName: string, { lock }: LockKeys, wakeUp: WakeUp): void {
    this.#waiting.set(claimName, wakeUp);
    if (!this.#watching) void this.#watch();
    this.#longest = Math.max(this.#longest, framing + claimName.length + lock.length);
  }

  /** The claim got the lock by its first request: it was never in the queue. */
  forget(claimName: string): void {
    this.#waiting.delete(claimName);
  }

  /**
   * The claim gave up. If it ever asked for a place in the queue, it can still be granted the lock: by a request that comes late, or by a
   * replica that takes over and does not know of the release.
   */
  leave(claimName: string, keys: LockKeys): void {
    if (!this.#waiting.delete(claimName)) return;
    this.#abandoned.set(claimName, keys);
    const [oldest] = this.#abandoned.keys();
    if (oldest !== undefined && this.#abandoned.size > mostAbandoned) this.#abandoned.delete(oldest);
  }

  /** Resolves when the channel is subscribed, or could not be; at `until` (monotonic ms) in any case. Never rejects. */
  open(until: number): Promise<void> {
    return settledBy((this.#opening ??= this.#open()), until);
  }

  /** The servers may be others than before. */
  serversChanged(): void {
    if (this.#opening !== undefined) this.#subscribeToPrimaries();
  }

  /** Checks the subscriptions. A claim lost its place without a message: a connection may be dead although it is open. */
  verify(): void {
    for (const subscription of this.#subscriptions.values()) subscription.verify();
  }

  /** A server was asked at `askedAt` (monotonic ms) and counts no subscriber of this channel. */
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

  /** While claims wait, checks every now and then that messages can arrive. */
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

  /** Subscribes on every primary there is now, and nowhere else. */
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
        // A waiting claim learns only by asking what is wrong.
        this.#wakeAll();
      },
      serverReachable: () =>
        this.#connections.ready(Number.POSITIVE_INFINITY, { toleratesFailure: () => true, background: true }),
      // The driver makes new clients for the nodes of a cluster as it likes.
      countSubscribers: async () => {
        const present = this.#connections.primaryAt(name) ?? node;
        return Number(await present.send("publish", this.name, ""));
      },
      refused: (reason) => this.#refused(reason),
    });
  }

  /** A message is `delay claim lock-key`. */
  #receive(message: string): void {
    if (message.length > this.#longest) return;
    const [, delay = "", claimName] = /^(\d{1,10}) (\S+?)~? /.exec(message) ?? [];
    if (claimName === undefined) return;
    const wakeUp = this.#waiting.get(claimName);
    if (wakeUp === undefined) this.#answerAbandoned(claimName);
    else wakeUp.notify(delay === "0" ? 0 : Number(delay) + 1);
  }

  /** Answers once: in a cluster every primary passes the message on. */
  #answerAbandoned(claimName: string): void {
    const keys = this.#abandoned.get(claimName);
    if (keys === undefined) return;
    this.#abandoned.delete(claimName);
    // A grant to a claim that gave up would block everybody until its claim window is over.
    this.#connections.run(releaseScript, keys, { claimName }, monotonicNow() + 1_000).catch(() => {});
  }

  /** Wakes the waiting claims in the order in which they came. */
  #wakeAll(): void {
    for (const wakeUp of this.#waiting.values()) wakeUp.now();
  }
}

/** Resolves when the promise has settled, or at `until` (monotonic ms). */
async function settledBy(promise: Promise<unknown>, until: number): Promise<void> {
  const late = () => new Error("late");
  await withDeadline(() => promise, until, late, { background: false }).catch(() => {});
}
