import { LockBackendError } from "@dlock/core";
import type { Random } from "@dlock/testbed/random";
import type { Machine } from "../time/scheduler.js";
import type { Server } from "./server.js";

/** The time after which a request without a deadline of its own is given up. */
export const requestTimeoutMs = 4_000;

export type Operation = "acquire" | "renew" | "release" | "raise" | "downgrade" | "heartbeat" | "admin" | "notify";

/** What a fault does to one request. A delay of `Infinity` loses the message. */
export interface Disturbance {
  /** The connection is refused, so the request certainly has no effect. */
  readonly isRefused?: boolean;
  /** The call fails immediately, while its request may still arrive. */
  readonly isReset?: boolean;
  readonly requestDelayMs?: number;
  readonly replyDelayMs?: number;
  /** The server executes the request again this much later. That reply is discarded. */
  readonly copyDelayMs?: number;
}

export type LinkFault = (link: Link, operation: Operation) => Disturbance | undefined;

/**
 * The network between one client and one server. Each message has a latency of its own, so messages overtake each
 * other.
 */
export class Link {
  readonly client: Machine;
  readonly server: Server;
  readonly #random: Random;
  readonly #faults: ReadonlySet<LinkFault>;

  constructor(client: Machine, server: Server, random: Random, faults: ReadonlySet<LinkFault>) {
    this.client = client;
    this.server = server;
    this.#random = random;
    this.#faults = faults;
  }

  /**
   * Runs `execute` on the server, and resolves with its result. Rejects at `deadline`, which is on the client's clock.
   */
  request<Reply>(
    operation: Operation,
    execute: (isCopy: boolean) => Reply,
    deadline: number = this.client.now + requestTimeoutMs,
  ): Promise<Reply> {
    const { isRefused, isReset, requestDelayMs = 0, replyDelayMs = 0, copyDelayMs } = this.#disturbance(operation);
    const [outMs, backMs] = [this.#latencyMs() + requestDelayMs, this.#latencyMs() + replyDelayMs];
    const timeoutMs = Math.max(0, deadline - this.client.now);
    return new Promise((resolve, reject) => {
      const fail = (ms: number, message: string, noEffect = false): void => {
        this.client.after(ms, () => reject(new LockBackendError(message, { retryable: true, noEffect })));
      };
      if (isRefused) return fail(this.#latencyMs(), "connection refused", true);
      // The margin is for the drift between the two clocks that measure the way there and back.
      const isInTime = (outMs + backMs) * 1.02 < timeoutMs;
      if (isReset) fail(this.#latencyMs(), "connection reset");
      else if (!isInTime) fail(timeoutMs, "no reply");
      if (outMs === Infinity) return;
      this.server.machine.after(outMs, () => {
        const reply = execute(false);
        if (copyDelayMs !== undefined) this.server.machine.after(copyDelayMs, () => execute(true));
        if (isInTime && !isReset) this.client.after(backMs, () => resolve(reply));
      });
    });
  }

  /** Sends a message from the server to the client. */
  notify(receive: () => void): void {
    const { isRefused, isReset, replyDelayMs = 0 } = this.#disturbance("notify");
    if (isRefused || isReset || replyDelayMs === Infinity) return;
    this.client.after(this.#latencyMs() + replyDelayMs, receive);
  }

  /** The first fault that hits the message decides. */
  #disturbance(operation: Operation): Disturbance {
    for (const fault of this.#faults) {
      const disturbance = fault(this, operation);
      if (disturbance !== undefined) return disturbance;
    }
    return {};
  }

  #latencyMs(): number {
    return this.#random.between(0.1, 2);
  }
}
