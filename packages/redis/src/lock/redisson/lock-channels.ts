import { backoff, monotonicNow, pollDelay, type WakeUp } from "@dlock/core/adapter";
import type { ServerName } from "../../client/driver/server-name.js";
import { errorCodeOf, isErrorReply, isNotPermitted, isTransient } from "../../client/errors/error-reply.js";
import { toLockError } from "../../client/errors/lock-error.js";
import type { Deployment } from "../deployment.js";
import { ChannelConnection } from "./channel-connection.js";
import { headStartMs } from "./redisson-scripts.js";

/** We warn after this many consecutive failures. One or two are normal when a server restarts. */
const failuresBeforeWarning = 4;
/** The longest backoff for a server that refuses subscriptions. */
const maxRefusedBackoffMs = 60_000;

/**
 * Subscribes to Redisson's per-lock channels for the locks that this process is waiting for. A message only triggers
 * another attempt. While a subscription is down, claims poll, and each new wait tries to subscribe again.
 */
export class LockChannels {
  readonly #deployment: Deployment;
  readonly #waiting = new Map<string, Set<WakeUp>>();
  readonly #connections = new Map<ServerName, ChannelConnection>();
  #failures = 0;
  #retryAt = 0;

  constructor(deployment: Deployment) {
    this.#deployment = deployment;
  }

  /** Call this each time that a refused claim starts to wait. */
  join(channel: string, slot: number, wakeUp: WakeUp): void {
    const waiting = this.#waiting.get(channel) ?? new Set();
    const connection = this.#connectionTo(this.#deployment.connections.serverOf(slot));
    // Unsubscribe on other nodes. A server drops the subscriptions of a slot that moves away, and our record would be
    // stale if the slot came back.
    for (const otherConnection of this.#connections.values()) {
      if (otherConnection !== connection) otherConnection.unsubscribe(channel);
    }
    const isSubscribed = connection?.ensureSubscribed(channel);
    if (!isSubscribed) {
      wakeUp.in(pollDelay(50 * (1 + Math.random())));
    } else if (!waiting.has(wakeUp)) {
      // The lock may have been released between the claim's request and now.
      wakeUp.in(headStartMs);
    }
    this.#waiting.set(channel, waiting.add(wakeUp));
  }

  /** Call this when a claim has acquired the lock or stopped waiting. */
  leave(channel: string, wakeUp: WakeUp): void {
    const waiting = this.#waiting.get(channel);
    if (!waiting?.has(wakeUp)) return;
    waiting.delete(wakeUp);
    if (waiting.size > 0) return;
    this.#waiting.delete(channel);
    for (const connection of this.#connections.values()) connection.unsubscribe(channel);
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close();
    this.#connections.clear();
    this.#wake([...this.#waiting.keys()]);
  }

  #connectionTo(server: ServerName): ChannelConnection | undefined {
    const { connections } = this.#deployment;
    // After the command connection has reconnected, it may lead to a different server than our subscriptions do.
    if ([...this.#connections.values()].some(({ createdAt }) => createdAt < connections.triedAt)) this.close();
    const known = this.#connections.get(server);
    if (known !== undefined || connections.closed || monotonicNow() < this.#retryAt) return known;
    const primary = connections.primaryAt(server);
    if (!primary?.connected) return undefined;
    const connection = new ChannelConnection(primary, connections.isSharded, {
      subscribed: (channel) => {
        this.#failures = 0;
        for (const wakeUp of this.#waiting.get(channel) ?? []) wakeUp.in(headStartMs);
      },
      messageReceived: (channel) => {
        for (const wakeUp of this.#waiting.get(channel) ?? []) wakeUp.notify(0);
      },
      failed: (channels, reason) => {
        this.#connections.delete(server);
        this.#recordFailure(reason);
        // Waiting claims only discover a connection problem by sending a request.
        this.#wake(channels);
      },
    });
    this.#connections.set(server, connection);
    return connection;
  }

  #recordFailure(reason: unknown): void {
    const isPermanent = isErrorReply(reason) && !isTransient(reason) && errorCodeOf(reason) !== "MOVED";
    this.#failures += isPermanent ? failuresBeforeWarning : 1;
    this.#retryAt = monotonicNow() + backoff(this.#failures, maxRefusedBackoffMs);
    if (this.#failures < failuresBeforeWarning) return;
    const commands = this.#deployment.connections.isSharded
      ? "+ssubscribe +sunsubscribe +spublish"
      : "+subscribe +unsubscribe +publish";
    const advice = isNotPermitted(reason)
      ? `; grant the permissions: ACL SETUSER … ${commands} &redisson_lock__channel:*`
      : "";
    const message = `this process cannot receive release notifications, so its waiters must poll: ${toLockError(reason).message}${advice}`;
    this.#deployment.warnOnce("NO_CHANNEL", message);
  }

  #wake(channels: readonly string[]): void {
    for (const channel of channels) for (const wakeUp of this.#waiting.get(channel) ?? []) wakeUp.now();
  }
}
