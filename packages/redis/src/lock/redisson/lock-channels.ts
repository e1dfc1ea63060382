import { backoff, monotonicNow, pollDelay, type WakeUp } from "@dlock/core/adapter";
import type { ServerName } from "../../client/driver/server-name.js";
import { errorCodeOf, isErrorReply, isNotPermitted, isTransient } from "../../client/errors/error-reply.js";
import { toLockError } from "../../client/errors/lock-error.js";
import type { Deployment } from "../deployment.js";
import { ChannelConnection } from "./channel-connection.js";
import { headStart } from "./redisson-scripts.js";

/** Failed attempts in a row before they are reported. A server that restarts ends one or two. */
const reportedFailures = 4;
/** ms between attempts at a server that refuses subscriptions, at most. */
const refusedPause = 60_000;

/**
 * The channels of the locks for which claims of this process wait: Redisson has one for each lock. A message is only a hint to ask again. Claims
 * poll while no message can arrive, and each of their waits is the occasion for another attempt to subscribe.
 */
export class LockChannels {
  readonly #deployment: Deployment;
  readonly #waiting = new Map<string, Set<WakeUp>>();
  readonly #connections = new Map<ServerName, ChannelConnection>();
  #failures = 0;
  /** Monotonic ms before which no connection is made. */
  #retryAt = 0;

  constructor(deployment: Deployment) {
    this.#deployment = deployment;
  }

  /** A claim was refused, and is about to wait. */
  join(channel: string, slot: number, wakeUp: WakeUp): void {
    const waiting = this.#waiting.get(channel) ?? new Set();
    const connection = this.#connectionTo(this.#deployment.connections.serverOf(slot));
    // A server ends the subscriptions of a slot that moves away, and the slot may come back.
    for (const other of this.#connections.values()) if (other !== connection) other.unfollow(channel);
    const hears = connection?.follow(channel);
    if (!hears) wakeUp.in(pollDelay(50 * (1 + Math.random())));
    // The lock may have been released since the claim asked.
    else if (!waiting.has(wakeUp)) wakeUp.in(headStart);
    this.#waiting.set(channel, waiting.add(wakeUp));
  }

  /** A claim holds the lock, or has given up. */
  leave(channel: string, wakeUp: WakeUp): void {
    const waiting = this.#waiting.get(channel);
    if (!waiting?.delete(wakeUp) || waiting.size > 0) return;
    this.#waiting.delete(channel);
    for (const connection of this.#connections.values()) connection.unfollow(channel);
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close();
    this.#connections.clear();
    this.#wake([...this.#waiting.keys()]);
  }

  #connectionTo(server: ServerName): ChannelConnection | undefined {
    const { connections } = this.#deployment;
    // Since then, commands may go to another server.
    if ([...this.#connections.values()].some(({ madeAt }) => madeAt < connections.triedAt)) this.close();
    const known = this.#connections.get(server);
    if (known !== undefined || connections.closed || monotonicNow() < this.#retryAt) return known;
    const primary = connections.primaryAt(server);
    if (!primary?.connected) return undefined;
    const connection = new ChannelConnection(primary, connections.isSharded, {
      subscribed: (channel) => {
        this.#failures = 0;
        for (const wakeUp of this.#waiting.get(channel) ?? []) wakeUp.in(headStart);
      },
      messageReceived: (channel) => {
        for (const wakeUp of this.#waiting.get(channel) ?? []) wakeUp.notify(0);
      },
      failed: (channels, reason) => {
        this.#connections.delete(server);
        this.#failed(reason);
        // A waiting claim learns only by asking what is wrong.
        this.#wake(channels);
      },
    });
    this.#connections.set(server, connection);
    return connection;
  }

  #failed(reason: unknown): void {
    const isLasting = isErrorReply(reason) && !isTransient(reason) && errorCodeOf(reason) !== "MOVED";
    this.#failures += isLasting ? reportedFailures : 1;
    this.#retryAt = monotonicNow() + backoff(this.#failures, refusedPause);
    if (this.#failures < reportedFailures) return;
    const commands = this.#deployment.connections.isSharded
      ? "+ssubscribe +sunsubscribe +spublish"
      : "+subscribe +unsubscribe +publish";
    const rights = isNotPermitted(reason) ? `; grant them: ACL SETUSER … ${commands} &redisson_lock__channel:*` : "";
    const message = `this process cannot be told that a lock is free, so its waiting claims poll: ${toLockError(reason).message}${rights}`;
    this.#deployment.notice("NO_CHANNEL", message);
  }

  #wake(channels: readonly string[]): void {
    for (const channel of channels) for (const wakeUp of this.#waiting.get(channel) ?? []) wakeUp.now();
  }
}
